using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>In front of instances of 0.3.0, which have no fences.</summary>
public sealed class OldReleaseTests
{
    [Theory]
    [InlineData(Fault.Kill, "SET a 2 -> +OK")]
    [InlineData(Fault.Freeze, "GET a -> $1 1")]
    [InlineData(Fault.Freeze, "SET a 2 -> -INDOUBT")]
    public void A_write_is_repeated_only_if_its_instance_has_closed_the_connection(Fault fault, string step) =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("SET a 1 -> +OK");
                var suffering = site.SufferAsync(await site.InstanceOfAsync(redis), fault, TimeSpan.FromSeconds(10));

                await redis.ExpectAsync(step);
                await suffering;
            }
        );

    [Fact]
    public void The_proxy_says_which_promises_it_cannot_keep_until_the_upgrade() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("SET a 1 -> +OK");
                Assert.All(proxy.Services.Pool.Describe(), instance =>
                    Assert.Contains("cannot stop a first attempt", instance.Warning)
                );
                Assert.Contains("Warning 10.0.0.1:6379 is Holdfast 0.3.0", site.Log, StringComparison.Ordinal);

                foreach (var instance in site.Instances)
                {
                    var upgrading = site.SufferAsync(instance, Fault.Kill, TimeSpan.FromSeconds(1));
                    instance.IsOldRelease = false;
                    await redis.ExpectAsync("GET a -> $1 1");
                    await upgrading;
                    await site.UntilAllServeAsync(proxy);
                }

                Assert.All(proxy.Services.Pool.Describe(), instance => Assert.Null(instance.Warning));
            }
        );

    private static void Run(Func<ProxySite, SimulatedProxy, Task> test) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            (site.AddInstance().IsOldRelease, site.AddInstance().IsOldRelease) = (true, true);
            await test(site, await site.StartAsync());
        });
}

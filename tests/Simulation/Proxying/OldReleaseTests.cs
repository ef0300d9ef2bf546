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

    [Theory]
    [InlineData(Fault.Freeze, 10, "+OK")]
    [InlineData(Fault.LoseStorage, 10, "+OK")]
    [InlineData(Fault.Freeze, 180, "-")]
    public void A_write_does_not_move_to_an_instance_that_cannot_fence(Fault fault, int seconds, string reply) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var current = site.AddInstance();
            site.AddInstance().IsOldRelease = true;
            var proxy = await site.StartAsync();
            var page = proxy.Connect();
            Assert.Same(current, await site.InstanceOfAsync(page));
            var suffering = site.SufferAsync(current, fault, TimeSpan.FromSeconds(seconds));

            var saved = await page.SayAsync("SET a user");
            await proxy.Connect().ExpectAsync("DEL a -> :");

            await suffering;
            await site.PassAsync(5);
            await page.ExpectAsync("GET a -> $-1");
            Assert.StartsWith(reply, saved, StringComparison.Ordinal);
        });

    [Fact]
    public void A_write_moves_past_the_old_release_to_an_instance_that_can_fence() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var (frozen, old, _) = (site.AddInstance(), site.AddInstance(), site.AddInstance());
            old.IsOldRelease = true;
            var page = (await site.StartAsync()).Connect();
            Assert.Same(frozen, await site.InstanceOfAsync(page));
            frozen.Freeze();

            await page.ExpectAsync("SET a user -> +OK", "DEL a -> :1");

            frozen.Thaw();
            await site.PassAsync(5);
            await page.ExpectAsync("GET a -> $-1");
        });

    [Fact]
    public void On_a_slow_storage_the_old_release_does_not_count_as_quicker() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance().IsOldRelease = true;
            var proxy = await site.StartAsync();

            site.Instances.ForEach(instance => instance.Storage.Delay = TimeSpan.FromMilliseconds(170));

            await site.PassAsync(10);
            Assert.Equal("serving serving", proxy.States);
        });

    private static void Run(Func<ProxySite, SimulatedProxy, Task> test) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            (site.AddInstance().IsOldRelease, site.AddInstance().IsOldRelease) = (true, true);
            await test(site, await site.StartAsync());
        });
}

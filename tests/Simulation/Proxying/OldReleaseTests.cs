using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>In front of instances that are too old, or that have no fences.</summary>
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
    public void The_proxy_says_which_promises_it_cannot_keep_without_fences() =>
        Run(
            async (_, proxy) =>
            {
                await proxy.Connect().ExpectAsync("SET a 1 -> +OK");

                Assert.All(proxy.Services.Pool.Describe(), instance =>
                    Assert.Contains("cannot stop a first attempt", instance.Warning)
                );
            }
        );

    [Theory]
    [InlineData(null, "(it answers 'ERR Protocol version")]
    [InlineData("0.4.0", "(it is Holdfast 0.4.0)")]
    [InlineData("0.6.0", "(it is Holdfast 0.6.0)")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_older_than_0_7_gets_no_command_until_its_upgrade(string? version, string cause) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            (instance.Version, instance.KnowsNoProxies) = (version, version is null);
            instance.Start();
            var proxy = site.StartProxy();

            await proxy.Connect().ExpectAsync("GET a -> -LOADING");
            Assert.Equal(("refused", 0), (proxy.States, instance.Reads));
            Assert.Contains($"Holdfast 0.7 or later {cause}", proxy.Services.Pool.Describe()[0].Reason);

            (instance.Version, instance.KnowsNoProxies) = ("0.7.0", false);
            await site.UntilAllServeAsync(proxy);
            await proxy.Connect().ExpectAsync("GET a -> $-1");
        });

    [Theory]
    [InlineData(Fault.Freeze, 10, "+OK")]
    [InlineData(Fault.LoseStorage, 10, "+OK")]
    [InlineData(Fault.Freeze, 180, "-")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_write_does_not_move_to_an_instance_that_cannot_fence(Fault fault, int seconds, string reply) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var current = site.AddInstance();
            site.AddInstance().HasNoFences = true;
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
    public void A_write_moves_past_an_instance_without_fences_to_one_that_can_fence() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var (frozen, unfenced, _) = (site.AddInstance(), site.AddInstance(), site.AddInstance());
            unfenced.HasNoFences = true;
            var page = (await site.StartAsync()).Connect();
            Assert.Same(frozen, await site.InstanceOfAsync(page));
            frozen.Freeze();

            await page.ExpectAsync("SET a user -> +OK", "DEL a -> :1");

            frozen.Thaw();
            await site.PassAsync(5);
            await page.ExpectAsync("GET a -> $-1");
        });

    private static void Run(Func<ProxySite, SimulatedProxy, Task> test) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            (site.AddInstance().HasNoFences, site.AddInstance().HasNoFences) = (true, true);
            await test(site, await site.StartAsync());
        });
}

using Holdfast.Simulation.Tests.Proxying;
using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Testing.Ordering;
using Xunit;

namespace Holdfast.Simulation.Tests.Ordering;

/// <summary>Clients share a few keys through two proxies and two instances. A serial order must explain all that they see.</summary>
public sealed class OneOrderTests
{
    private const int Clients = 3;
    private const int PipelinesPerClient = 3;
    private const int Rounds = 12;

    public static TheoryData<Fault?, int> Runs { get; } =
        new(
            from fault in new Fault?[] { null, Fault.Freeze, Fault.Kill, Fault.LoseStorage, Fault.LoseNetwork }
            from seed in Enumerable.Range(TestRun.Seed, TestRun.Count(1, whenLong: 4, whenSoak: 60))
            select (fault, seed)
        );

    [Theory]
    [InlineData("HSET :h f 1", "DEL :h; HSET :h f 2; EXPIRE :h 9999", "DEL :h; HSET :h f 3; EXPIRE :h 9999", 0)]
    [InlineData("GET :lock", "IF SET :lock 1 NX, SET :owner 1", "DEL :lock :owner", 1)]
    [InlineData("GET :s", "MULTI SET :s 1 NX, HSET :index s 1", "FLUSHDB", 1)]
    [InlineData("SET :s 1", "SET :s 2", "DEL :s", 0)]
    [InlineData("SET :s 1", "SET :s 2", "FLUSHDB", 0)]
    [InlineData("SET :s 1", "GET :other; SET :s 2", "DEL :s", 0)]
    [InlineData("SET :s 1", "GET :s; SET :s 2", "DEL :s", 1)]
    [InlineData("SET :s 1", "SET :s 2", "GETDEL :s", 1)]
    [InlineData("GET :s", "SET :s 2", "DEL :s", 1)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_request_that_is_overtaken_takes_effect_whole(string before, string held, string quick, int refusals) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            History history = new(site);
            foreach (var instance in site.Instances)
            {
                history.Connect(
                    await site.UntilAllServeAsync(site.StartProxy(options => options.Proxy.To = [$"{instance.Address}"]))
                );
            }

            await history.SendAsync(0, before);
            var suffering = site.SufferAsync(site.Instances[0], Fault.LoseStorage, TimeSpan.FromMilliseconds(400));
            var waiting = history.SendAsync(0, held);
            await site.PassAsync(0.2);
            await Task.WhenAll(history.SendAsync(1, quick), waiting, suffering);

            await history.CheckAsync(proxy);
            Assert.Equal(refusals, history.Exchanges.Count(exchange => !exchange.HasRunWhole));
        });

    [Theory]
    [InlineData("SET :s 2", "DEL :s", 1)]
    [InlineData("SET :s 2", "FLUSHDB", 1)]
    [InlineData("DEL :y; SET :s 2", "DEL :s", 1)]
    [InlineData("SET :s 2", "DEL :y", 0)]
    [InlineData("DEL :s; MULTI SET :s 2, INCR :y", "GET :y", 0)]
    [InlineData("DEL :s; MULTI SET :s 2, INCR :y", "DEL :s", 1)]
    [InlineData("FLUSHDB; SET :s 2", "GET :y", 0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void After_a_pause_a_save_is_refused_if_a_logout_may_have_been_later(string held, string quick, int refusals) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var history = await CheckPauseAsync(site, held, quick);

            Assert.Equal(refusals, history.Exchanges.Count(exchange => !exchange.HasRunWhole));
        });

    [Fact]
    public void The_checker_finds_the_undone_logout_if_a_proxy_misses_its_pause() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.ProxiesMissPauses = true;

            var failure = await Record.ExceptionAsync(() => CheckPauseAsync(site, "SET :s 2", "DEL :s"));

            Assert.StartsWith("No serial order", failure?.Message, StringComparison.Ordinal);
        });

    [Theory]
    [MemberData(nameof(Runs))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Random_requests_have_a_serial_order(Fault? fault, int seed) =>
        ProxySite.Run(StorageKind.Shared, seed, async site =>
        {
            SimulatedProxy[] proxies = [await site.StartAsync(), await site.UntilAllServeAsync(site.StartProxy())];
            for (var round = 0; round < Rounds; round++)
            {
                History history = new(site);
                await history.SendAsync(history.Connect(proxies[0]), "MULTI SET :a 0, HSET :h f 0");
                var pause = TimeSpan.FromMilliseconds(fault is null ? 3 : site.Random.Pick([5, 150]));
                await Task.WhenAll([
                    SufferAsync(site, proxies, fault, pause),
                    .. Enumerable.Range(0, Clients).Select(_ => VisitAsync(site, history, site.Random.Pick(proxies), pause)),
                ]);
                await Task.WhenAll(proxies.Select(site.UntilAllServeAsync));
                await site.PassAsync(0.1);

                await history.CheckAsync(proxies[0]);
                Assert.True(
                    fault is not null
                        || history.Exchanges.TrueForAll(exchange => exchange is { Reply: not null, IsRefused: false }),
                    $"A healthy site has failed a request:\n{history}"
                );
            }
        });

    private static async Task<History> CheckPauseAsync(ProxySite site, string held, string quick)
    {
        var (paused, other) = (await site.StartAsync(), await site.UntilAllServeAsync(site.StartProxy()));
        History history = new(site);
        await history.SendAsync(history.Connect(paused), "SET :s 1");
        var pause = PauseAsync(site, paused, TimeSpan.FromSeconds(1));
        var waiting = history.SendAsync(0, held);
        await site.PassAsync(0.3);
        await history.SendAsync(history.Connect(other), quick);
        await Task.WhenAll(history.SendAsync(0, "GET :y"), waiting, pause);
        await history.CheckAsync(other);
        return history;
    }

    private static async Task SufferAsync(ProxySite site, SimulatedProxy[] proxies, Fault? fault, TimeSpan pause)
    {
        if (fault is not null)
        {
            await site.PassAsync(site.Random.Exponential(pause) + TimeSpan.FromMilliseconds(5));
            var time = TimeSpan.FromSeconds(site.Random.Pick([0.2, 0.4, 1, 3]));
            await (
                fault == Fault.Freeze && site.Random.Chance(0.5)
                    ? PauseAsync(site, site.Random.Pick(proxies), time)
                    : site.SufferAsync(site.Random.Pick(site.Instances), fault.Value, time)
            );
        }
    }

    private static async Task PauseAsync(ProxySite site, SimulatedProxy proxy, TimeSpan time)
    {
        proxy.Process.Freeze();
        await site.PassAsync(time);
        proxy.Process.Thaw();
    }

    private static async Task VisitAsync(ProxySite site, History history, SimulatedProxy proxy, TimeSpan pause)
    {
        var client = history.Connect(proxy);
        List<Task> underWay = [];
        for (var count = 0; count < PipelinesPerClient; count++)
        {
            await site.PassAsync(site.Random.Exponential(pause));
            var pipeline = site
                .Random.Pick(Workload.Pipelines)
                .Replace("#", $"{history.Exchanges.Count}00", StringComparison.Ordinal);
            underWay.Add(history.SendAsync(client, pipeline));
            if (site.Random.Chance(0.7))
            {
                await underWay[^1];
            }
        }

        await Task.WhenAll(underWay);
    }
}

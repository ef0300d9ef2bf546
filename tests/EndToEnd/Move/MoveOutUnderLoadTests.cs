using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Real Express and Django servers leave for Redis under load, and both stores are killed. No page is wrong.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class MoveOutUnderLoadTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly SwitchingSite[] _sites =
    [
        new(ExampleApplication.StartExpressAsync),
        new(ExampleApplication.StartDjangoAsync),
    ];

    private static int Keys => TestRun.IsSoak ? 1_000_000 : 5_000;

    public void Dispose()
    {
        Array.ForEach(_sites, site => site.Dispose());
        _folder.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task From_the_embedded_store(bool lists)
    {
        var settings = Settings(lists ? [MovesOut.Listing(_folder)] : []);
        await using var holdfast = await StartAsync();
        await MoveAsync(holdfast.Redis!, holdfast, StartAsync, Keys, lists);

        Task<HoldfastProcess> StartAsync() => HoldfastProcess.StartAsync(_folder.Combine("data"), environment: settings);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task From_two_instances_behind_a_proxy(bool lists)
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(postgres.Address);
        (string, string)[] listing = lists ? [MovesOut.Listing(_folder)] : [];
        var settings = Settings(listing);
        await using var one = await Moves.StartOnPostgresAsync(url, settings);
        await using var other = await Moves.StartOnPostgresAsync(url, Settings(listing));
        await using var proxy = await ProxyProcess.StartAsync([one.Redis!, other.Redis!]);
        await proxy.UntilAllServeAsync();
        await MoveAsync(proxy.Redis, one, () => Moves.StartOnPostgresAsync(url, settings), Keys, lists);
    }

    [Fact]
    public async Task From_Cassandra()
    {
        await using var cluster = await ClusterOnSockets.StartAsync(16);
        var settings = Settings();
        await using var holdfast = await StartAsync();
        await MoveAsync(holdfast.Redis!, holdfast, StartAsync, keys: 1_000);

        Task<HoldfastProcess> StartAsync() => HoldfastProcess.StartOnClusterAsync(cluster, protection: true, settings);
    }

    [Fact]
    public async Task Two_instances_switch_at_one_moment()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var one = await Moves.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), Settings());
        await using var other = await Moves.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), Settings());
        await Postgres.PeerTests.UntilStatesAsync(one, "Serving", "Serving");
        using var redis = await MovesOut.StartDurableRedisAsync();
        await one.MoveOutAsync(redis);

        var finishing = one.FinishAsync();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(user => CountAsync($"user{user}")));
        await finishing;

        async Task CountAsync(string key)
        {
            await using var first = await RedisSocket.ConnectAsync(one.Redis!);
            await using var second = await RedisSocket.ConnectAsync(other.Redis!);
            var (writer, reader, count) = (first, second, 0);
            do
            {
                Assert.Equal($":{++count}\r\n", await writer.AskAsync("INCR", key));
                Assert.Equal(Moves.Bulk($"{count}"), await reader.AskAsync("GET", key));
                (writer, reader) = (reader, writer);
            } while (!finishing.IsCompleted);
            Assert.Equal(Moves.Bulk($"{count}"), await redis.Address.AskAsync($"GET {key}"));
        }
    }

    private static (string, string)[] Settings(params (string, string)[] more) =>
        [
            .. Moves.Settings(from: null, Ports.Free()),
            HoldfastProcess.LongMoveTimeout,
            ("HOLDFAST__REDIS__DEFAULT_TTL", "0"),
            .. more,
        ];

    private async Task MoveAsync(
        Uri address,
        HoldfastProcess killed,
        Func<Task<HoldfastProcess>> restart,
        int keys,
        bool lists = true
    )
    {
        IdleSessions idle = new(keys);
        await idle.FillAsync(address);
        await Task.WhenAll(_sites.Select(site => site.StartAsync(address)));
        using var redis = await MovesOut.StartDurableRedisAsync();

        await killed.MoveOutAsync(redis);
        await VisitAsync();
        await redis.RestartAsync(); // no page may fail
        await VisitAsync();
        await killed.UntilMoveAsync("problem", null);
        await killed.RunAsync("move", "finish", "--wait", "0s");
        Assert.True((await killed.ReadMoveAsync()).GetProperty("isForwarding").GetBoolean());

        Array.ForEach(_sites, site => site.ToggleOutage());
        await killed.KillAsync();
        await redis.RestartAsync();
        await using var holdfast = await restart();
        await VisitAsync();
        Array.ForEach(_sites, site => site.ToggleOutage());
        if (!lists)
        {
            await holdfast.MoveAsync(75, "finish", "--wait", "0s");
            await idle.CheckAsync(address); // their users come back
        }

        Assert.Contains("is done", await holdfast.FinishAsync());

        await Task.WhenAll(_sites.Select(site => site.SwitchAsync(0, redis.Address)));
        await Task.WhenAll(_sites.Select(site => site.SwitchAsync(1, redis.Address)));
        await holdfast.KillAsync();
        await VisitAsync();
        await Task.WhenAll(_sites.Select(site => site.StopAsync()));
        await idle.CheckAsync(redis.Address);
    }

    private Task VisitAsync() => Task.WhenAll(_sites.Select(site => site.LetUsersVisitAsync()));
}

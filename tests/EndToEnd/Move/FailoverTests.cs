using Holdfast.Acceptance.Crash;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>The old store has a replica, and fails over before <c>move finish</c>. Its snapshot has a session that was logged out since.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class FailoverTests : IAsyncLifetime
{
    private static readonly (string, string) s_longWait = ("HOLDFAST__REDIS__STORAGE_WAIT", "3m");

    private readonly TemporaryFolder _folder = new();
    private RealRedis _first = null!;
    private RealRedis _second = null!;

    public async ValueTask InitializeAsync()
    {
        _first = await RealRedis.StartAsync();
        _second = await _first.AddReplicaAsync();
        await _first.UntilAsync("rdb_bgsave_in_progress:0", "INFO", "persistence");
        await _first.Address.AskAsync("SET alice in", "SAVE", "DEL alice", "SET bob in", "WAIT 1 0");
    }

    public ValueTask DisposeAsync()
    {
        _second.Dispose();
        _first.Dispose();
        _folder.Dispose();
        return default;
    }

    [Fact]
    public async Task It_follows_a_Sentinel_although_another_one_is_dead()
    {
        using var sentinel = await _first.AddSentinelAsync();
        var url = $"redis+sentinel://127.0.0.1:{Ports.Free()},{sentinel.Address.Authority}/sessions";
        await using var holdfast = await StartEmbeddedAsync(_folder, url, s_longWait);
        await AssertSessionsAsync(holdfast);

        await sentinel.UntilAsync("+OK", "SENTINEL", "FAILOVER", "sessions");
        await holdfast.UntilLoggedAsync("has restarted or has a new primary");
        await _first.RestartAsync();

        await AssertSessionsAsync(holdfast);
        await holdfast.Redis!.AskAsync("SET carol in");
        Assert.Equal(Bulk("in"), await _second.Address.AskAsync("GET carol"));
        Assert.Contains("done, with 2 keys", await holdfast.FinishAsync());
    }

    [Fact]
    public async Task A_primary_that_returns_from_its_snapshot_serves_nothing_and_the_promoted_replica_can_be_named()
    {
        await using (var holdfast = await StartEmbeddedAsync(_folder, _first.Address, ("HOLDFAST__REDIS__STORAGE_WAIT", "0s")))
        {
            await AssertSessionsAsync(holdfast);
            await _second.Address.AskAsync("REPLICAOF NO ONE");
            await _first.RestartAsync();

            // A machine that stands still can outlast the time in which Sentinel demotes it.
            var reply = await holdfast.Redis!.AskAsync("GET alice");
            var uptime = (await _first.Address.AskAsync("INFO server")).Split("uptime_in_seconds:")[1].Split('\r')[0];
            Assert.True(
                reply.StartsWith("-LOADING", StringComparison.Ordinal)
                    || int.Parse(uptime, System.Globalization.CultureInfo.InvariantCulture) >= 30,
                reply
            );

            await _first.Address.AskAsync($"REPLICAOF 127.0.0.1 {_second.Address.Port}");
            await holdfast.UntilProblemAsync("is a replica");
            Assert.StartsWith("UNAVAILABLE", (await holdfast.RunAsync("status")).Output);
            Assert.StartsWith("-LOADING", await holdfast.Redis!.AskAsync("GET bob"));
        }

        await using var again = await StartEmbeddedAsync(_folder, _second.Address);
        await AssertSessionsAsync(again);
        Assert.Contains("done, with 1 keys", await again.FinishAsync());
    }

    [Fact]
    public async Task It_leaves_a_demoted_primary_at_once_and_follows_the_name()
    {
        await using Route name = new(_first.Address.Port);
        await using var holdfast = await StartEmbeddedAsync(_folder, $"redis://{name.Address}", s_longWait);
        await AssertSessionsAsync(holdfast);

        // The old primary keeps its connections and its data, because its new primary does not exist.
        await _second.Address.AskAsync("REPLICAOF NO ONE", "DEL bob");
        await _first.Address.AskAsync($"REPLICAOF 127.0.0.1 {Ports.Free()}");
        var read = holdfast.Redis!.AskAsync("GET bob");
        var login = holdfast.Redis!.AskAsync("INCR logins");
        await holdfast.UntilProblemAsync("is a replica");
        name.MoveTo(_second.Address.Port);

        Assert.Equal((Null, ":1\r\n"), (await read, await login));
    }

    [Fact]
    public async Task Once_an_instance_has_found_the_promoted_replica_all_leave_the_former_primary()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using Route name = new(_first.Address.Port);
        (string, string)[] settings = [.. Settings(new Uri($"redis://{name.Address}")), s_longWait];
        await using var early = await StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), settings);
        await AssertSessionsAsync(early);
        await _second.Address.AskAsync("REPLICAOF NO ONE");
        name.MoveTo(_second.Address.Port);
        await using var late = await StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), settings);

        await late.Redis!.AskAsync("DEL bob");

        await Eventually.TrueAsync(
            async () => await early.Redis!.AskAsync("GET bob") == Null,
            "the logout on the other instance"
        );
    }

    [Fact]
    public async Task The_check_names_replicas_and_what_a_Sentinel_is_for()
    {
        using var sentinel = await _first.AddSentinelAsync();

        Assert.Contains(
            "has 1 replica. If Sentinel can promote one",
            (await CheckAsync($"redis://{_first.Address.Authority}")).Output
        );
        Assert.Contains("is a replica", (await CheckAsync($"redis://{_second.Address.Authority}")).Output);
        Assert.Contains("write redis+sentinel://", (await CheckAsync($"redis://{sentinel.Address.Authority}")).Output);
        Assert.Contains(
            "no primary of that name",
            (await CheckAsync($"redis+sentinel://{sentinel.Address.Authority}/other")).Output
        );
        Assert.Contains(
            "follows its Sentinels",
            (await CheckAsync($"redis+sentinel://{sentinel.Address.Authority}/sessions")).Output
        );
    }

    private static async Task AssertSessionsAsync(HoldfastProcess holdfast) =>
        Assert.Equal($"*2\r\n{Null}{Bulk("in")}", await holdfast.Redis!.AskAsync("MGET alice bob"));
}

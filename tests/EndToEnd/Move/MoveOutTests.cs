using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;
using static Holdfast.Acceptance.Move.MovesOut;

namespace Holdfast.Acceptance.Move;

/// <summary>An operator leaves the embedded store for a real Redis.</summary>
public sealed class MoveOutTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private RealRedis _redis = null!;

    private Uri Redis => _redis.Address;

    public async ValueTask InitializeAsync() => _redis = await RealRedis.StartAsync();

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        _folder.Dispose();
        return default;
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_copy_has_all_types_stays_current_and_serves_both_sides_after_the_finish()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        var own = holdfast.Redis!;
        await own.AskAsync(
            "SET ada in EX 50000",
            "SET bob in",
            "HSET h a 1",
            "SADD s a",
            "RPUSH l a b",
            "ZADD z 1.5 a",
            "SELECT 3",
            "SET c 1"
        );

        Assert.Contains("appendonly yes", await holdfast.MoveOutAsync(_redis));
        await holdfast.UntilMoveAsync("left", "0");
        foreach (var read in (string[])["GET ada", "TTL bob", "HGETALL h", "SMEMBERS s", "LRANGE l 0 -1", "ZSCORE z a"])
        {
            Assert.Equal(await own.AskAsync(read), await Redis.AskAsync(read));
        }

        Assert.InRange(await Redis.AskNumberAsync("TTL ada"), 40_000, 50_000);
        Assert.Equal(Bulk("1"), await Redis.AskAsync("SELECT 3", "GET c"));
        await own.AskAsync("DEL bob", "PERSIST ada", "SELECT 3", "FLUSHDB", "SELECT 4", "SET new 1");
        await Redis.UntilReplyAsync(Null, "GET bob");
        await Redis.UntilReplyAsync(":-1\r\n", "TTL ada");
        await Redis.UntilReplyAsync(Null, "SELECT 3", "GET c");
        await Redis.UntilReplyAsync(Bulk("1"), "SELECT 4", "GET new");

        Assert.Contains("Point your servers at Redis", await holdfast.FinishAsync());
        Assert.Equal("*0\r\n", await Redis.AskAsync("KEYS holdfast:*"));
        await Redis.AskAsync("DEL ada", "HSET h a 5");
        await holdfast.KillAsync();
        await using var again = await StartAsync(Listing(_folder));
        Assert.Equal(Null, await again.Redis!.AskAsync("GET ada"));
        Assert.Equal(6, await again.Redis!.AskNumberAsync("HINCRBY h a 1"));
        Assert.Equal(Bulk("6"), await Redis.AskAsync("HGET h a"));
        Assert.Contains("no way back", await again.MoveAsync(1, "abandon", "--yes"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_listing_a_session_is_copied_at_its_next_use_and_its_logout_in_Redis_holds()
    {
        await using var holdfast = await StartAsync();
        var own = holdfast.Redis!;
        await own.AskAsync("SET early in", "SET late in", "SET leaves in", "SET never in EXAT 4102444800");
        await holdfast.MoveOutAsync(_redis);
        await own.AskAsync("GET early");
        await holdfast.UntilMoveAsync("left", "3");
        Assert.Equal(Bulk("in"), await Redis.AskAsync("GET early"));

        var output = await holdfast.MoveAsync(75, "finish");
        Assert.Contains("3 keys are left", output);
        Assert.Contains("Without a TTL: 2. The last of the others expires at 2100-01-01", output);
        Assert.Equal(0, (await holdfast.RunAsync("sessions", "expire-unlisted", "30d", "--yes")).ExitCode);
        await holdfast.UntilMoveAsync("leftWithoutTtl", "0");
        Assert.Equal(Bulk("in"), await own.AskAsync("GET late"));
        Assert.Equal(1, await own.AskNumberAsync("DEL leaves"));
        Assert.Equal(2, await Redis.AskNumberAsync("DEL early late leaves"));
        Assert.Equal(0, await own.AskNumberAsync("EXISTS early late leaves"));
        await holdfast.UntilMoveAsync("left", "1");

        Assert.Contains("will be logged out", await holdfast.MoveAsync(1, "abandon"));
        Assert.Contains("ended early", await holdfast.MoveAsync(0, "abandon", "--yes"));
        Assert.Equal(0, await Redis.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_Redis_that_returns_from_an_old_snapshot_undoes_no_logout()
    {
        await using var killed = await StartAsync();
        await killed.MoveOutAsync(_redis);
        await killed.Redis!.AskAsync("MSET ada in bob in");
        await Redis.UntilReplyAsync(":2\r\n", "EXISTS ada bob");
        await Redis.AskAsync("SAVE");
        await killed.Redis!.AskAsync("DEL ada", "SET bob changed");
        await killed.KillAsync();
        await _redis.RestartAsync();

        await using var holdfast = await StartAsync();
        await holdfast.FinishAsync();

        Assert.Equal($"*2\r\n{Null}{Bulk("changed")}", await Redis.AskAsync("MGET ada bob"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_full_Redis_fails_no_request_and_holds_up_the_finish()
    {
        await using var holdfast = await StartAsync();
        await holdfast.MoveOutAsync(_redis);
        await Redis.AskAsync("CONFIG SET maxmemory 1");
        Assert.Equal(Ok, await holdfast.Redis!.AskAsync("SET ada in"));
        await holdfast.UntilProblemAsync("raise its maxmemory");
        Assert.Contains("nothing was switched", await holdfast.MoveAsync(1, "finish"));

        await Redis.AskAsync("CONFIG SET maxmemory 0");
        await Redis.UntilReplyAsync(Bulk("in"), "GET ada");
        await Redis.AskAsync("CONFIG SET maxmemory 1");
        Assert.Contains("Their copies are deleted", await holdfast.MoveAsync(0, "abandon"));
        Assert.Equal(0, await Redis.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_Redis_with_fewer_databases_serves_its_own_and_a_full_one_degrades_the_state()
    {
        await using var holdfast = await StartAsync(("HOLDFAST__REDIS__DATABASES", "32"));
        await holdfast.Redis!.AskAsync("SELECT 20", "SET ada in");
        Assert.Contains("has no database 20", await holdfast.MoveOutAsync(_redis, exitCode: 1));
        await holdfast.Redis!.AskAsync("SELECT 20", "DEL ada");
        await holdfast.MoveOutAsync(_redis);
        await holdfast.FinishAsync();

        Assert.Contains("lacks this database", await holdfast.Redis!.AskAsync("SELECT 20"));
        await holdfast.Redis!.AskAsync("SET bob in");
        Assert.StartsWith("LIVE", (await holdfast.RunAsync("sessions", "why", "bob")).Output);

        await Redis.AskAsync("CONFIG SET maxmemory 1");
        await Eventually.TrueAsync(
            async () =>
                await holdfast.Redis!.AskAsync("SET kim in") != Ok
                && (await holdfast.RunAsync("status")).Output.StartsWith("DEGRADED", StringComparison.Ordinal),
            "the state"
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_Redis_that_loses_the_hand_over_gets_it_again()
    {
        await using var holdfast = await StartAsync();
        var own = holdfast.Redis!;
        await own.AskAsync("SET idle in");
        await holdfast.MoveOutAsync(_redis);
        await own.AskAsync("MSET ada in bob in kim in");
        await Redis.UntilReplyAsync(":3\r\n", "EXISTS ada bob kim");
        await Redis.AskAsync("SAVE");
        await own.AskAsync("DEL kim");
        await holdfast.MoveAsync(75, "finish");
        await own.AskAsync("DEL ada", "SET bob changed");

        await _redis.RestartAsync();

        Assert.Equal($"*2\r\n{Null}{Bulk("changed")}", await own.AskAsync("MGET ada bob"));
        await Redis.UntilReplyAsync(Null, "GET kim");
    }

    [Theory]
    [InlineData("0")]
    [InlineData("2KiB")]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_second_hand_over_brings_back_no_member_of_a_large_index(string pageBytes)
    {
        await using var holdfast = await StartAsync(("HOLDFAST__REDIS__PAGE_BYTES", pageBytes));
        var own = holdfast.Redis!;
        await own.AskAsync("SET idle in");
        await holdfast.MoveOutAsync(_redis);
        await own.AskAsync($"SADD index {string.Join(' ', Enumerable.Range(0, 2000).Select(number => $"session-{number}"))}");
        await Redis.UntilReplyAsync(":2000\r\n", "SCARD index");
        await Redis.AskAsync("SAVE");
        await holdfast.MoveAsync(75, "finish");
        Assert.Equal(1, await own.AskNumberAsync("SREM index session-7"));

        await _redis.RestartAsync();

        Assert.Equal(0, await own.AskNumberAsync("SISMEMBER index session-7"));
        Assert.Equal(1999, await own.AskNumberAsync("SCARD index"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_keys_of_other_programs_stay_and_an_abandoned_move_can_begin_again()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync("SET ada in");
        await Redis.AskAsync("SET outdated in", "SELECT 5", "RPUSH queue job");
        Assert.Contains("other keys in database 0", await holdfast.MoveOutAsync(_redis, exitCode: 1));
        Assert.Contains("is a Holdfast", await holdfast.MoveAsync(1, "out", $"redis://{holdfast.Redis!.Authority}"));
        await Redis.AskAsync("FLUSHDB");
        await holdfast.MoveOutAsync(_redis);
        await Redis.AskAsync("XADD foreign * a b");
        await Eventually.TrueAsync(
            async () => $"{await holdfast.ReadMoveAsync()}".Contains("1 of its keys", StringComparison.Ordinal),
            "a warning"
        );

        Assert.Contains("another program has written 1 of the keys", await holdfast.MoveAsync(1, "finish"));
        Assert.Contains("Their copies are deleted", await holdfast.MoveAsync(0, "abandon"));
        Assert.Equal($"*1\r\n{Bulk("foreign")}", await Redis.AskAsync("KEYS *"));
        await Redis.AskAsync("FLUSHDB");
        await holdfast.MoveOutAsync(_redis);
        await holdfast.FinishAsync();
        Assert.Equal(Bulk("in"), await Redis.AskAsync("GET ada"));
        Assert.Equal(1, await Redis.AskNumberAsync("SELECT 5", "LLEN queue"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_site_that_has_moved_in_leaves_for_a_Redis_whose_password_changes()
    {
        using var old = await RealRedis.StartAsync();
        await old.Address.AskAsync("SET ada in", "ACL SETUSER default >secret-1 >secret-2");
        await Redis.AskAsync("CONFIG SET requirepass secret-1");
        var password = ("HOLDFAST__MOVE__PASSWORD_FILE", _folder.Write("password", "secret-1"));
        await using var holdfast = await StartEmbeddedAsync(_folder, old.Address, Listing(_folder), password);
        Assert.Contains("has not ended", await holdfast.MoveOutAsync(_redis, exitCode: 1));
        await holdfast.FinishAsync();

        var output = await holdfast.MoveOutAsync(_redis) + await holdfast.FinishAsync();
        _folder.Write("password", "secret-2");
        await Redis.AskAsync("AUTH secret-1", "CONFIG SET requirepass secret-2", "CLIENT KILL TYPE normal");

        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET ada"));
        Assert.Contains("is another Redis", await holdfast.MoveOutAsync(old, exitCode: 1));
        Assert.DoesNotContain("secret-", $"{output}{holdfast.Output}{await holdfast.ReadMoveAsync()}");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task After_the_finish_messages_and_key_events_reach_both_sides()
    {
        await using var holdfast = await StartAsync();
        await holdfast.Redis!.AskAsync("CONFIG SET notify-keyspace-events Eg");
        await using var before = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await before.SubscribeAsync("SUBSCRIBE news");
        await holdfast.MoveOutAsync(_redis);
        await holdfast.FinishAsync();
        Assert.True(await before.IsClosedAsync());
        await _redis.UntilAsync("gE", "CONFIG", "GET", "notify-keyspace-events");

        await using var listener = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await listener.SubscribeAsync("SUBSCRIBE news __keyevent@0__:del");
        await Redis.AskAsync("PUBLISH news there", "SET ada in");
        await holdfast.Redis!.AskAsync("DEL ada", "PUBLISH news here");
        await listener.AssertHearsAsync(["message news there", "message __keyevent@0__:del ada", "message news here"]);
    }

    private Task<HoldfastProcess> StartAsync(params (string, string)[] more) =>
        StartEmbeddedAsync(_folder, from: null, [HoldfastProcess.LongMoveTimeout, .. more]);
}

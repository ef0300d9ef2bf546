using System.Text.RegularExpressions;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Redis.Comparison;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;
using static Holdfast.Acceptance.Move.MovesOut;

namespace Holdfast.Acceptance.Move;

/// <summary>A move out to a Redis that evicts and has no <c>CONFIG</c>, as on ElastiCache. The tests call that command PROVIDER.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EvictingTargetTests : IAsyncLifetime
{
    private static readonly string s_index =
        $"SADD index {string.Join(' ', Enumerable.Range(0, 2000).Select(number => $"session-{number}"))}";

    private readonly TemporaryFolder _folder = new();
    private RealRedis _redis = null!;

    private Uri Redis => _redis.Address;

    public async ValueTask InitializeAsync() =>
        _redis = await RealRedis.StartAsync("--rename-command", "CONFIG", "PROVIDER", "--maxmemory-policy", "volatile-lru");

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        _folder.Dispose();
        return default;
    }

    [Fact]
    public async Task A_Redis_with_room_only_for_the_sessions_is_refused_and_the_advised_memory_takes_all()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await Task.WhenAll(FillAsync(holdfast.Redis!), FillAsync(Redis));
        var used = long.Parse(Regex.Match(await Redis.AskAsync("INFO memory"), @"used_memory:(\d+)").Groups[1].Value, null);
        await Redis.AskAsync("FLUSHALL", $"PROVIDER SET maxmemory {used * 11 / 10}");

        var refusal = await holdfast.MoveOutAsync(_redis, exitCode: 1);

        Assert.Equal(0, await Redis.AskNumberAsync("DBSIZE"));
        Assert.Equal(
            Ok,
            await Redis.AskAsync($"PROVIDER SET maxmemory {Regex.Match(refusal, @"maxmemory to (\d+) MiB").Groups[1]}mb")
        );
        await holdfast.MoveOutAsync(_redis);
        await holdfast.MoveAsync(0, "finish", "--force", "--wait", "1h");
        Assert.Equal(8000, await Redis.AskNumberAsync("DBSIZE"));
        Assert.Contains("evicted_keys:0\r", await Redis.AskAsync("INFO stats"));

        static async Task FillAsync(Uri store)
        {
            await using var client = await RedisSocket.ConnectAsync(store);
            foreach (var users in Enumerable.Range(0, 8000).Chunk(500))
            {
                await client.PipelineAsync([.. users.Select(user => $"SET session:{user:D32} {user:D200} EX 50000")]);
            }
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_Redis_that_fills_up_during_the_copy_is_not_switched_to()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync("SET ada in EX 50000");
        await holdfast.MoveOutAsync(_redis);
        await holdfast.UntilMoveAsync("left", "0");

        await Redis.AskAsync("PROVIDER SET maxmemory 1");

        Assert.Contains("nothing was switched", await holdfast.MoveAsync(1, "finish"));
        await holdfast.UntilProblemAsync("raise its maxmemory");
        Assert.DoesNotContain("a copy of all", $"{await holdfast.ReadMoveAsync()}");
        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET ada"));
    }

    [Theory]
    [InlineData("volatile-lru")]
    [InlineData("allkeys-lru")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Keys_that_are_evicted_after_their_hand_over_come_back_but_no_logout_is_undone(string policy)
    {
        await Redis.AskAsync($"PROVIDER SET maxmemory-policy {policy}");
        await using var holdfast = await StartAsync(Listing(_folder));
        var own = holdfast.Redis!;
        await own.AskAsync(
            "SET active in EX 50000",
            "SET idle in EX 50000",
            "SET leaves in EX 50000",
            s_index,
            "EXPIRE index 50000"
        );
        await own.AskAsync($"SET large {new string('x', 100_000)} EX 50000");
        await SwitchWithoutSweepAsync(holdfast);
        await own.AskAsync("EXISTS active idle leaves index large", "EXPIRE active 60000");
        await own.AskAsync("MULTI", "GET idle", "EXPIRE index 60000", "DEL leaves", "EXEC");

        await EvictAsync();

        Assert.Equal(Bulk("in"), await own.AskAsync("GET active"));
        await AllowSweepAsync();
        Assert.Contains("Redis has evicted", await holdfast.FinishAsync());
        Assert.Equal($"*3\r\n{Bulk("in")}{Bulk("in")}{Null}", await Redis.AskAsync("MGET active idle leaves"));
        Assert.Equal(2000, await Redis.AskNumberAsync("SCARD index"));
        Assert.Equal(100_000, await Redis.AskNumberAsync("STRLEN large"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Evicted_keys_that_have_changed_are_not_restored_and_hold_up_the_end()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync("SET ada in EX 50000", s_index, "EXPIRE index 50000");
        await SwitchWithoutSweepAsync(holdfast);
        await holdfast.Redis!.AskAsync("EXPIRE ada 40000", "SPOP index");
        await EvictAsync();
        await AllowSweepAsync();

        await AssertLostAsync(holdfast, 2);
        Assert.Contains("ended early", await holdfast.MoveAsync(0, "abandon", "--yes"));
        Assert.Equal(0, await Redis.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Without_listing_an_evicted_key_holds_up_the_end_until_its_next_use()
    {
        await using var holdfast = await StartAsync();
        await holdfast.Redis!.AskAsync("SET ada in EX 50000", "SET kept in");
        await SwitchWithoutSweepAsync(holdfast);
        await holdfast.Redis!.AskAsync("MGET ada kept");
        await EvictAsync();
        await AllowSweepAsync();

        await AssertLostAsync(holdfast, 1);
        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET ada"));
        Assert.Contains("is done", await holdfast.FinishAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_loss_while_unlisted_keys_are_left_holds_up_the_end(bool flushes)
    {
        await using var holdfast = await StartAsync();
        await holdfast.Redis!.AskAsync("SET ada in EX 50000", "SET last in");
        await holdfast.MoveOutAsync(_redis);
        await holdfast.MoveAsync(75, "finish");
        await holdfast.Redis!.AskAsync("GET ada");

        await (flushes ? Redis.AskAsync("FLUSHALL") : EvictAsync());

        await holdfast.Redis!.AskAsync("DEL last");
        await AssertLostAsync(holdfast, 1);
        Assert.Equal(Null, await holdfast.Redis!.AskAsync("GET ada"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_flush_behind_the_last_sweep_starts_it_again()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync("SET ada in", "SELECT 1", s_index);
        await SwitchWithoutSweepAsync(holdfast);

        // The sweep copies database 0, and then waits for this claim on the index.
        var ledger = await FindLedgerAsync();
        var name = Convert.ToHexStringLower(SealedEntry.NameOf(Databases.KeyOf(1, "index"u8.ToArray())), 0, 16);
        await Redis.AskAsync("DEL ada", "SELECT 1", "DEL index", $"SET {ledger}:{name}:claim 1 EX 50000");
        await AllowSweepAsync();
        await Redis.UntilReplyAsync(Bulk("in"), "GET ada");
        await Redis.AskAsync("FLUSHALL");

        await holdfast.FinishAsync();
        Assert.Equal(Bulk("in"), await Redis.AskAsync("GET ada"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_move_from_Cassandra_restores_and_counts_evicted_keys_too()
    {
        await using var cluster = await ClusterOnSockets.StartAsync(16);
        await using var holdfast = await HoldfastProcess.StartOnClusterAsync(
            cluster,
            protection: true,
            [.. Settings(from: null), HoldfastProcess.LongMoveTimeout]
        );
        await Redis.AskAsync("PROVIDER SET maxmemory 100mb");
        await holdfast.Redis!.AskAsync("SET ada in EX 3000", "SET bob in EX 3000");
        await SwitchWithoutSweepAsync(holdfast);
        await holdfast.Redis!.AskAsync("GET ada", "SET bob changed EX 3000");
        await EvictAsync();
        await AllowSweepAsync();

        await AssertLostAsync(holdfast, 1);
        Assert.Equal(Bulk("in"), await Redis.AskAsync("GET ada"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_pages_of_a_large_collection_need_room_too()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync([
            .. Enumerable
                .Range(0, 40_000)
                .Chunk(2000)
                .Select(ids => $"SADD index {string.Join(' ', ids.Select(id => $"{id:D40}"))}"),
        ]);
        await Redis.AskAsync("PROVIDER SET maxmemory 4mb");

        Assert.Contains("too little memory", await holdfast.MoveOutAsync(_redis, exitCode: 1));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_loss_of_the_ledger_alone_is_announced()
    {
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.Redis!.AskAsync("SET ada in");
        await SwitchWithoutSweepAsync(holdfast);
        await Redis.AskAsync($"DEL {await FindLedgerAsync()}");
        await AllowSweepAsync();

        Assert.Contains("could not check all copies", await holdfast.FinishAsync());
    }

    private static async Task AssertLostAsync(HoldfastProcess holdfast, int keys)
    {
        await holdfast.RunAsync("move", "finish", "--wait", "0s"); // asks for a sweep
        await Eventually.TrueAsync(
            async () => Regex.IsMatch($"{await holdfast.ReadMoveAsync()}", $"is done|lost {keys} of"),
            "a sweep"
        );
        Assert.Contains($"lost {keys} of", await holdfast.MoveAsync(75, "finish"));
    }

    private async Task SwitchWithoutSweepAsync(HoldfastProcess holdfast)
    {
        await holdfast.MoveOutAsync(_redis);
        await Eventually.TrueAsync(
            async () => $"{await holdfast.ReadMoveAsync()}".Contains("before you switch", StringComparison.Ordinal),
            "the copy"
        );
        await Redis.AskAsync("ACL SETUSER default -scan");
        await holdfast.MoveAsync(75, "finish", "--force");
    }

    private async Task<string> FindLedgerAsync() => (await Redis.AskAsync("KEYS holdfast:*")).Split("\r\n")[2];

    private async Task AllowSweepAsync() => await Redis.AskAsync("ACL SETUSER default +scan");

    /// <summary>With this tenacity, Redis evicts all that it may before the next command.</summary>
    private async Task EvictAsync() =>
        await Redis.AskAsync("PROVIDER SET maxmemory-eviction-tenacity 100 maxmemory 1", "PING", "PROVIDER SET maxmemory 100mb");

    private Task<HoldfastProcess> StartAsync(params (string, string)[] more) =>
        StartEmbeddedAsync(
            _folder,
            from: null,
            [HoldfastProcess.LongMoveTimeout, ("HOLDFAST__REDIS__PAGE_BYTES", "2KiB"), .. more]
        );
}

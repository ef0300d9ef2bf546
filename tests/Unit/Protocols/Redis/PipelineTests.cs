using System.Globalization;
using Holdfast.Configuration;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The commands of a pipeline take effect in their order, share their commits, and keep the replies that each would get alone.</summary>
public sealed class PipelineTests
{
    private readonly StoreRecorder _recorder = new();

    [Theory]
    [InlineData("SET data 1,SET pointer 1", "commit data pointer")]
    [InlineData("HSET data f v,DEL lock", "read data lock,commit data lock")]
    [InlineData("HSET s f v,EXPIRE s 100", "read s,commit s")]
    [InlineData("SADD a 1,SUNIONSTORE to a b", "read a b,commit a b to")]
    [InlineData("GET a,GET b,GET a", "read a b")]
    [InlineData("GET a,SET b 1,GET c,SET d 1,GET e", "read a,read c,commit c b d,read e")]
    [InlineData("SET a 1,SET b 1,SELECT 1,SET c 1,SET d 1", "commit a b,commit c d")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Commands_that_arrive_together_share_their_calls_of_the_store(string commands, string calls)
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync(commands.Split(','));

        Assert.Equal(calls.Split(','), _recorder.TakeCalls());
    }

    [Fact]
    public async Task A_delete_or_a_conditional_write_overlaps_with_no_other_command()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        var (running, mostRunning) = (0, 0);
        server.Store.Intercept = async _ =>
        {
            mostRunning = Math.Max(mostRunning, Interlocked.Increment(ref running));
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, CancellationToken.None);
            Interlocked.Decrement(ref running);
            return WriteResult.Ok;
        };

        const string Pointer = RedisCommandTests.Session;
        var replies = await client.PipelineAsync("SET data 1", $"SET {Pointer} v NX", $"GET {Pointer}", "DEL lock", "GET data");

        Assert.Equal(["+OK", "+OK", "$1\r\nv", ":0", "$1\r\n1"], replies);
        Assert.Equal(1, mostRunning);
    }

    [Fact]
    public async Task An_error_or_a_limit_fails_only_its_own_command()
    {
        await using var server = await StartAsync(options => (options.Limits.MaxKeyBytes, options.Redis.MaxValueBytes) = (8, 32));
        await using var client = await server.ConnectAsync();

        var replies = await client.PipelineAsync(
            "INCR n",
            "SADD n member",
            "MSET fine 1 much-too-long 1",
            "INCR n",
            "SADD s 0123456789",
            "SADD s 01234567890123456789",
            "SET",
            "INCR n",
            "MGET fine n",
            "SCARD s"
        );

        Assert.Equal(
            [":1", "-WRONGTYPE", "-ERR", ":2", ":1", "-ERR", "-ERR", ":3", "*2\r\n$-1\r\n$1\r\n3", ":1"],
            replies.Select(reply => reply.Split(' ')[0])
        );
        var metrics = await server.AdminAsync("/metrics");
        Assert.Contains("holdfast_limit_hits_total{limit=\"max_key_bytes\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("holdfast_limit_hits_total{limit=\"max_value_bytes\"} 1\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_logout_and_a_read_between_writes_work_on_a_full_disk()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET session v", "SET other v");
        _recorder.BeforeCommit = changes =>
            Task.FromResult(
                Array.Exists(changes, change => change.Kind == ChangeKind.Put) ? WriteResult.OutOfSpace("full") : WriteResult.Ok
            );

        var replies = await client.PipelineAsync(
            "SET a 1",
            "DEL session",
            "GET other",
            "INCR n",
            "SET b 1",
            "EXISTS session a n b"
        );

        Assert.Equal(["-OOM", ":1", "$1\r\nv", "-OOM", "-OOM", ":0"], replies.Select(reply => reply.Split(' ')[0]));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_behind_its_logout_in_one_pipeline_is_dropped()
    {
        await using var server = await StartAsync(options =>
            (options.FinalLogout.Time, options.FinalLogout.Prefixes) = (TimeSpan.FromHours(1), ["s:"])
        );
        await using var client = await server.ConnectAsync();

        var replies = await client.PipelineAsync(
            "HSET s:1 f v",
            "DEL s:1",
            "HSET s:1 f v",
            "HGET s:1 f",
            "SET x 1",
            "EXISTS s:1"
        );

        Assert.Equal([":1", ":1", ":1", "$-1", "+OK", ":0"], replies);
    }

    [Fact]
    public async Task Reads_ahead_of_a_write_are_served_while_writes_fail()
    {
        await using var server = await StartAsync(options => options.Redis.StorageWait = TimeSpan.Zero);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SET", "session", "v");
        _recorder.BeforeCommit = _ => Task.FromResult(WriteResult.Unavailable("no standby"));

        var replies = await client.PipelineAsync("GET session", "GETEX session EX 100", "SET a 1", "SET b 1", "GET session");

        Assert.Equal(["$1\r\nv", "$1\r\nv", "-LOADING", "-LOADING", "$1\r\nv"], replies.Select(reply => reply.Split(' ')[0]));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_pipeline_that_keeps_losing_to_another_instance_goes_on_in_parts()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        _recorder.BeforeCommit = changes => Task.FromResult(changes.Length > 2 ? WriteResult.Exists : WriteResult.Ok);

        var replies = await client.PipelineAsync([.. Enumerable.Range(0, 8).Select(number => $"INCR n{number}")]);

        Assert.All(replies, reply => Assert.Equal(":1", reply));
    }

    [Fact]
    public async Task Renewals_between_reads_stay_in_memory()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET a v", "SET b v", "PING", "EXPIRE a 36000", "EXPIRE b 36000");
        var commits = await CountDiskCommitsAsync();

        var replies = await client.PipelineAsync(
            "EXPIRE a 37000",
            "GET b",
            "GET missing",
            "EXPIRE a 38000",
            "PING",
            "EXPIRE a 39000",
            "EXPIRE b 39000"
        );

        Assert.Equal([":1", "$1\r\nv", "$-1", ":1", "+PONG", ":1", ":1"], replies);
        Assert.Matches(@"^:3[89]\d{3}\r", await client.AskAsync("TTL", "b"));

        // The exporter caches its answer, so only a count that has changed is known to be new.
        await client.AskAsync("SET", "c", "v");
        await Eventually.TrueAsync(async () => await CountDiskCommitsAsync() != commits, "the commit of SET");
        Assert.Equal(commits + 1, await CountDiskCommitsAsync());

        async Task<int> CountDiskCommitsAsync()
        {
            var lines = (await server.AdminAsync("/metrics")).Split('\n');
            var count = lines.Single(line => line.StartsWith("holdfast_embedded_batch_size_count", StringComparison.Ordinal));
            return int.Parse(count.Split(' ')[1], CultureInfo.InvariantCulture);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_logout_is_not_undone_by_the_rest_of_a_batch_that_has_waited()
    {
        await using var server = await StartAsync(options => options.Redis.StorageWait = Eventually.Limit);
        await using var page = await server.ConnectAsync();
        await using var logout = await server.ConnectAsync();
        await page.AskAsync("SET", "session", "in");
        var isAway = true;
        _recorder.BeforeCommit = changes =>
            Task.FromResult(
                Volatile.Read(ref isAway) ? WriteResult.Unavailable("away")
                : changes.Count(change => !Tombstone.IsKey(change.Key) && !change.IsRecord) > 1 ? WriteResult.Exists
                : WriteResult.Ok
            );
        var writing = page.PipelineAsync("SET a 1", "SET b 1", "SET c 1", "SET session v");
        await WaitingAsync(4);
        await Task.Delay(2 * Holdfast.Transactions.Logouts.LogoutRule.LateAfter, TimeProvider.System);
        var deleting = logout.AskAsync("DEL", "session");
        await WaitingAsync(5);

        Volatile.Write(ref isAway, false);

        Assert.Equal("+OK", (await writing)[^1]);
        Assert.StartsWith(":", await deleting);
        Assert.Equal(":0\r\n", await page.AskAsync("EXISTS", "session"));

        Task WaitingAsync(int commands) =>
            Eventually.TrueAsync(
                async () =>
                    (await server.AdminAsync("/metrics")).Contains(
                        $"holdfast_redis_waiting_commands{{}} {commands}\n",
                        StringComparison.Ordinal
                    ),
                $"{commands} waiting commands"
            );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_command_is_counted_as_what_it_did()
    {
        await using var server = await StartAsync();
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync("SET a 1", "SET b 1", "GET a", "GET missing", "GET b");

        var info = await client.AskAsync("INFO", "stats");
        Assert.Contains("keyspace_hits:2\r\nkeyspace_misses:1\r\n", info, StringComparison.Ordinal);
    }

    private Task<EmbeddedServer> StartAsync(Action<HoldfastOptions>? change = null) =>
        EmbeddedServer.StartAsync(change, recorder: _recorder);
}

using Holdfast.Storage;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>A page's first commit is held up, and another client overtakes it. Semicolons divide commands.</summary>
public sealed class LogoutOrderTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly StoreRecorder _recorder = new();
    private readonly TaskCompletionSource<WriteResult> _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private EmbeddedServer _server = null!;

    public async ValueTask InitializeAsync() =>
        _server = await EmbeddedServer.StartAsync(
            options => (options.FinalLogout.Time, options.FinalLogout.Prefixes) = (TimeSpan.FromMinutes(1), ["final:"]),
            _time,
            _recorder
        );

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData("SET s late", "DEL s")]
    [InlineData("SETEX s 60 late", "UNLINK other s")]
    [InlineData("SET other 1; SET s late; EXPIRE s 60", "MULTI; DEL s; EXEC")]
    [InlineData("MULTI; SET s late; EXPIRE s 60; EXEC", "DEL s; DEL s")]
    [InlineData("EVAL redis.call('SET',KEYS[1],'late') 1 s", "DEL s")]
    [InlineData("SET s late", "FLUSHDB")]
    [InlineData("DEL other; PING; SET s late", "FLUSHDB")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_that_arrived_before_a_logout_does_not_undo_it(string page, string logout)
    {
        await AskAsync("SET s in");

        Assert.DoesNotMatch("-[A-Z]", await RaceAsync(() => AskAsync(page), () => AskAsync(logout)));

        Assert.Equal(":0", await AskAsync("EXISTS s"));
        Assert.Contains("holdfast_logout_overtaken_writes_total{} 1\n", await _server.AdminAsync("/metrics"));
        Assert.Equal("+OK; $3 new", await AskAsync("SET s new; GET s"));
    }

    [Theory]
    [InlineData("token", ":1")]
    [InlineData("other", ":0")]
    public async Task A_script_that_deletes_its_own_token_releases_a_lock_and_is_no_logout(string argument, string exists)
    {
        await AskAsync("SET s token");

        await RaceAsync(
            () => AskAsync("SET s late"),
            () => AskAsync($"EVAL redis.call('GET',KEYS[1])redis.call('DEL',KEYS[1]) 1 s {argument}")
        );

        Assert.Equal(exists, await AskAsync("EXISTS s"));
    }

    [Theory]
    [InlineData("MSET other 1 s late", "DEL s", "-")]
    [InlineData("MSET other 1 s late", "GETDEL s", "-")]
    [InlineData("MSET other 1 s late", "FLUSHDB", "-")]
    [InlineData("MULTI; FLUSHDB; SET s late; EXEC", "FLUSHDB", "+++-")]
    [InlineData("SET s late KEEPTTL", "RENAME s new", "-")]
    [InlineData("SET x 1; GET s; SET s late", "MULTI; DEL s; EXEC", "+$-")]
    [InlineData("DEL s; HSET s f v; EXPIRE s 60; INCR x", "DEL s; DEL s", "--::")]
    [InlineData("DEL s; PING; SET s late", "EVAL redis.call('DEL',KEYS[1]) 1 s", ":+-")]
    [InlineData("MULTI; DEL s; HMSET s f v g w; HDEL s g; EXPIRE s 60; HSET s h x; EXEC", "DEL s", "++++++-")]
    [InlineData("MULTI; SET s late; SADD other s; EXEC; PING", "DEL s", "+++-+")]
    [InlineData("MULTI; SET s late; APPEND s r; EXEC", "GETDEL s", "+++-")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_save_that_does_not_fit_before_the_logout_is_refused_whole(
        string page,
        string logout,
        string kindsOfReplies
    )
    {
        await AskAsync("SET s in");

        var replies = await RaceAsync(() => AskAsync(page), () => AskAsync(logout));

        Assert.Equal(kindsOfReplies, string.Concat(replies.Split("; ").Select(reply => reply[0])));
        Assert.Contains("-ERR the write was held up", replies);
        Assert.Equal(":0", await AskAsync("EXISTS s other"));
        Assert.Contains(
            $"holdfast_logout_refused_writes_total{{}} {kindsOfReplies.Count('-')}\n",
            await _server.AdminAsync("/metrics")
        );
        Assert.Equal("+OK; $3 new", await AskAsync("SET s new; GET s"));
    }

    [Theory]
    [InlineData("DEL s; HSET s f quick; EXPIRE s 60", "$4 late")]
    [InlineData("MULTI; DEL s; HSET s f quick; EXEC", "$4 late")]
    [InlineData("DEL s; MGET a b c d e f g h i j k l m n o p q; HSET s f quick", "$4 late")] // three batches
    [InlineData("DEL s; PING; HSET s f quick", "$5 quick")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Two_pages_that_delete_a_session_to_save_it_do_not_lose_it(string other, string value)
    {
        await AskAsync("HSET s f in");

        await RaceAsync(() => AskAsync("DEL s; HSET s f late; EXPIRE s 60"), () => AskAsync(other));

        Assert.Equal(value, await AskAsync("HGET s f"));
    }

    [Theory]
    [InlineData("SET s in", "SET s late", "DEL s", 1, "EXISTS s", ":0")]
    [InlineData("HSET s f v", "HSET s g w", "DEL s", 50, "EXISTS s", ":0")]
    [InlineData("HSET s f v", "HSET s g w", "DEL s", 49, "HKEYS s", "*1 $1 g")]
    [InlineData("SET s in", "SET s late", "DEL s; PING; SET s new", 1, "GET s", "$3 new")]
    [InlineData("PING", "SET s late", "DEL s", 50, "EXISTS s", ":0")]
    [InlineData("PING", "SET s late", "DEL s", 49, "EXISTS s", ":1")]
    [InlineData("SET s in", "SET s late", "GETDEL s", 49, "EXISTS s", ":1")]
    [InlineData("SET s in", "MSET s late other 1", "DEL s", 49, "EXISTS s other", ":2")]
    [InlineData("SET s in", "SET s late", "SELECT 1; DEL s; FLUSHDB", 900, "GET s", "$4 late")]
    [InlineData("SET s in", "SET x 1; PING; SET s mine NX", "DEL s", 900, "GET s", "$4 mine")]
    [InlineData(
        "SET s in",
        "SET x 1; EVAL return(redis.call('GET','s')or(redis.call('SET','s','mine'))) 0",
        "DEL s",
        900,
        "GET s",
        "$4 mine"
    )]
    [InlineData("PING", "SET s late", "GETDEL s", 900, "EXISTS s", ":0")]
    [InlineData("HSET s f v g w", "MULTI; EXPIRE s 60; HDEL s f; HSET s user alice; EXEC", "DEL s", 900, "EXISTS s", ":0")]
    [InlineData("HSET s f v", "HSET s user alice; HINCRBY s hits 1", "DEL s", 900, "HKEYS s", "*0")]
    [InlineData("SET s in", "SET s late; EXPIRE s 3600", "DEL s; PING; SET s new EX 10", 900, "GET s; TTL s", "$3 new; :3600")]
    [InlineData("SET s in", "SET x 1; WATCH s; MULTI; SET s mine; EXEC", "DEL s", 900, "GET s", "$4 mine")]
    [InlineData("PING", "SET s late", "DEL s; SET s in; PING; DEL s", 1, "EXISTS s", ":0")]
    [InlineData("SET s 5", "INCR s", "DEL s", 900, "GET s", "$1 1")]
    [InlineData("HSET s f v", "HSET s g w", "MULTI; HGETALL s; DEL s; EXEC", 900, "HGET s g", "$1 w")]
    [InlineData("SET s in", "DEL s; PING; SET s again", "PING", 900, "GET s", "$5 again")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_saves_are_stopped_and_only_by_a_later_logout(
        string before,
        string page,
        string other,
        int gapMs,
        string question,
        string answer
    )
    {
        await AskAsync(before);

        await RaceAsync(() => AskAsync(page), () => AskAsync(other), gapMs);

        Assert.Equal(answer, await AskAsync(question));
    }

    [Theory]
    [InlineData("DEL s", 1)]
    [InlineData("DEL s", 3)]
    [InlineData("GETDEL s", 1)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_repeated_logout_that_finds_no_key_still_drops_a_quick_write_from_before_the_first(string again, int times)
    {
        await AskAsync("SET s in");

        await RaceAsync(() => AskAsync("SET s late"), LogOutAgainAndAgainAsync, gapMs: 5);

        Assert.Equal(":0", await AskAsync("EXISTS s"));
        Assert.Equal("+OK; $3 new", await AskAsync("SET s new; GET s"));

        async Task LogOutAgainAndAgainAsync()
        {
            Assert.Equal(":1", await AskAsync("DEL s"));
            for (var time = 0; time < times; time++)
            {
                _time.Advance(TimeSpan.FromMilliseconds(7));
                await AskAsync(again);
            }
        }
    }

    [Fact]
    public async Task A_quick_write_between_a_logout_and_one_that_finds_no_key_is_stored()
    {
        await AskAsync("SET s in; PING; DEL s");
        _time.Advance(TimeSpan.FromMilliseconds(5));

        await RaceAsync(() => AskAsync("SET s new"), async () => Assert.Equal(":0", await AskAsync("DEL s")), gapMs: 5);

        Assert.Equal("$3 new", await AskAsync("GET s"));
    }

    [Fact]
    public async Task A_batch_that_is_split_after_its_wait_counts_as_served()
    {
        await AskAsync("SET s in");
        var puts = 0;
        _recorder.BeforeCommit = changes =>
            changes[0].Kind != ChangeKind.Put ? Task.FromResult(WriteResult.Ok)
            : Interlocked.Increment(ref puts) == 1 ? Task.FromResult(WriteResult.Unavailable("away"))
            : _held.Task;
        var page = AskAsync("SET s late; SET t 1");
        await Eventually.TrueAsync(() => puts == 2, "the retry");
        _time.Advance(TimeSpan.FromSeconds(1));
        await AskAsync("DEL s");
        _held.SetResult(WriteResult.Ok);

        Assert.Equal("+OK; +OK", await page);
        Assert.Equal(":0; :1", await AskAsync("EXISTS s; EXISTS t"));
        var metrics = await _server.AdminAsync("/metrics");
        Assert.Contains("holdfast_redis_waits_total{result=\"served\"} 2\n", metrics);
        Assert.Contains("holdfast_redis_waits_total{result=\"failed\"} 0\n", metrics);
    }

    [Fact]
    public async Task A_logout_removes_a_damaged_entry()
    {
        await AskAsync("SET s in");
        _recorder.DamagedKey = "s";
        Assert.Contains("damaged", await AskAsync("GET s"));

        Assert.Equal(":1", await AskAsync("DEL s"));

        _recorder.DamagedKey = null;
        Assert.Equal(":0", await AskAsync("EXISTS s"));
    }

    [Fact]
    public async Task HTTP_has_the_same_rule()
    {
        var written = await RaceAsync(
            () => _server.SendAsync("POST", "s", [1]),
            () => _server.SendAsync("DELETE", "s"),
            gapMs: 1
        );

        Assert.Equal((201, ":0"), (written.Status, await AskAsync("EXISTS s")));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task HTTP_refuses_a_held_write_if_the_logout_has_shown_that_there_was_none()
    {
        var written = await RaceAsync(() => _server.SendAsync("POST", "s", [1]), () => AskAsync("DEL s"));

        Assert.Equal((409, ":0"), (written.Status, await AskAsync("EXISTS s")));
    }

    [Fact]
    public async Task A_write_after_a_logout_is_one_call_of_the_store()
    {
        await AskAsync("SET s in; PING; DEL s");
        _recorder.TakeCalls();

        await AskAsync("SET s new");

        Assert.Equal(["commit s"], _recorder.TakeCalls());
        Assert.Equal(":1", await AskAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_that_is_older_than_any_tombstone_fails()
    {
        var replies = await RaceAsync(() => AskAsync("SET x 1; PING; SET s late"), () => AskAsync("PING"), gapMs: 301_000);

        Assert.StartsWith("+OK; +PONG; -LOADING", replies);
        Assert.Equal(":0", await AskAsync("EXISTS s"));
    }

    [Fact]
    public async Task A_rename_runs_again_and_fails_if_its_new_key_gets_a_final_logout_before_the_commit()
    {
        await AskAsync("SET s in");

        Assert.StartsWith("-ERR", await RaceAsync(() => AskAsync("RENAME s final:s"), () => AskAsync("DEL final:s")));

        Assert.Equal(":1; :0", await AskAsync("EXISTS s; EXISTS final:s"));
    }

    [Fact]
    public async Task In_an_outage_later_writes_queue_up_and_a_logout_does_not()
    {
        var puts = 0;
        _recorder.BeforeCommit = changes =>
            changes[0].Kind != ChangeKind.Put ? Task.FromResult(WriteResult.Ok)
            : Interlocked.Increment(ref puts) == 1 ? Task.FromResult(WriteResult.Unavailable("away"))
            : _held.Task;
        var first = AskAsync("MSET s first t first");
        await Eventually.TrueAsync(() => puts == 2, "the retry");
        _time.Advance(TimeSpan.FromSeconds(1));
        var second = AskAsync("SET t second");
        await Eventually.TrueAsync(
            async () =>
                (await _server.AdminAsync("/metrics")).Contains(
                    "holdfast_redis_waiting_commands{} 2\n",
                    StringComparison.Ordinal
                ),
            "both writes to wait"
        );

        Assert.Equal(":0", await AskAsync("DEL s"));
        _held.SetResult(WriteResult.Ok);

        Assert.StartsWith("-ERR the write was held up", await first);
        Assert.Equal("+OK", await second);
        Assert.Equal("$-1; $6 second", await AskAsync("GET s; GET t"));
    }

    private async Task<T> RaceAsync<T>(Func<Task<T>> page, Func<Task> other, int gapMs = 900)
    {
        var commits = 0;
        _recorder.BeforeCommit = _ => Interlocked.Increment(ref commits) == 1 ? _held.Task : Task.FromResult(WriteResult.Ok);
        var paging = page();
        await Eventually.TrueAsync(() => commits == 1, "the page's commit");
        _time.Advance(TimeSpan.FromMilliseconds(gapMs));
        await other();
        _held.SetResult(WriteResult.Ok);
        return await paging;
    }

    private async Task<string> AskAsync(string commands)
    {
        await using var client = await _server.ConnectAsync();
        return string.Join("; ", await client.PipelineAsync(commands.Split("; "))).ReplaceLineEndings(" ");
    }
}

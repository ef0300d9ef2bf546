using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Holdfast.Transactions.Requests;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Commands while the storage is away. No test here reaches the end of a wait unless it moves the clock.</summary>
public sealed class StorageWaitTests
{
    private const string Ok = "+OK\r\n";
    private const string Loading = "-LOADING storage unavailable, try again\r\n";

    private static readonly WriteResult s_away = WriteResult.Unavailable("no quorum");

    [Fact]
    public async Task A_pipeline_waits_and_is_then_served_in_its_order()
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        string[][] commands =
        [
            ["SET", "k", "1"],
            ["GET", "k"],
            ["DEL", "k"],
            ["PING"],
            ["SET", "k", "2"],
            ["GET", "k"],
        ];
        await client.SendAsync(string.Concat(commands.Select(command => RedisSocket.Encode(command))));
        await WaitingAsync(server, 1);

        server.Store.Intercept = null;

        foreach (var reply in (string[])[Ok, "$1\r\n1\r\n", ":1\r\n", "+PONG\r\n", Ok, "$1\r\n2\r\n"])
        {
            Assert.Equal(reply, await client.ReadReplyAsync());
        }
    }

    [Fact]
    public async Task No_command_begins_behind_a_delete_that_waits()
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        ConcurrentQueue<string> asked = [];
        server.Store.Asked = key => asked.Enqueue(Encoding.UTF8.GetString(key.Utf8.Span));
        string[] keys = [.. "jihgfedcba".Select(letter => $"{letter}")];
        await client.SendAsync(string.Concat(keys.Select(key => RedisSocket.Encode(key == keys[0] ? "DEL" : "GET", key))));
        await WaitingAsync(server, 1);
        Assert.DoesNotContain(asked, keys[1..].Contains);

        server.Store.Intercept = null;
        foreach (var _ in keys)
        {
            await client.ReadReplyAsync();
        }

        Assert.Equal(keys[1..], asked.Where(keys[1..].Contains));
    }

    [Fact]
    public async Task A_logout_on_another_connection_is_not_undone_by_a_write_that_waits()
    {
        FakeTimeProvider time = new();
        await using var server = await StartAwayAsync(time: time);
        await using var page = await ConnectAsync(server);
        await using var logout = await ConnectAsync(server);
        var written = page.AskAsync("SET", "session", "in");
        await WaitingAsync(server, 1);
        time.Advance(TimeSpan.FromMilliseconds(1)); // the write still pauses after its first retry
        server.Store.Intercept = null;

        var deleted = logout.AskAsync("DEL", "session");
        await deleted;
        await Eventually.TrueAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(10));
                return written.IsCompleted && deleted.IsCompleted;
            },
            "both replies"
        );

        Assert.Equal((Ok, ":0\r\n"), (await written, await deleted));
        Assert.Empty(server.Store.Keys);
    }

    [Fact]
    public async Task The_outage_shows_at_the_first_failure_and_HTTP_does_not_wait()
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        var reply = client.AskAsync("SET", "k", "v");
        await WaitingAsync(server, 1);

        Assert.Equal(503, (await server.SendAsync("GET", TestServer.Base + "k")).Status);
        using HttpClient admin = new();
        Assert.Contains("\"waitingCommands\": 1", await admin.GetStringAsync(new Uri(server.AdminAddress, "/admin/status")));
        string[] counted =
        [
            "http_requests_total{code=\"503\",method=\"POST\"} 1\n",
            "http_requests_total{code=\"201\",method=\"POST\"} 0\n",
            "holdfast_storage_failures_total{operation=\"write\",reason=\"unavailable\"} 1\n",
        ];
        await UntilMetricsAsync(server, counted);
        server.Store.Intercept = null;
        Assert.Equal(Ok, await reply);

        await UntilMetricsAsync(server, [.. counted, "holdfast_redis_waits_total{result=\"served\"} 1\n"]);
        await WaitingAsync(server, 0);
    }

    [Fact]
    public async Task After_150_seconds_all_commands_that_arrived_together_get_LOADING()
    {
        FakeTimeProvider time = new();
        await using var server = await StartAwayAsync(time: time, options: RedisCommandTests.Options());
        await using var client = await ConnectAsync(server);
        await client.SendAsync(string.Concat(Enumerable.Repeat(RedisSocket.Encode("SET", "k", "v"), 3)));
        await WaitingAsync(server, 1);

        time.Advance(TimeSpan.FromSeconds(149));
        await WaitingAsync(server, 1);
        time.Advance(TimeSpan.FromSeconds(1));

        for (var command = 0; command < 3; command++)
        {
            Assert.Equal(Loading, await client.ReadReplyAsync());
        }

        server.Store.Intercept = null;
        Assert.Equal(Ok, await client.AskAsync("SET", "k", "v"));
    }

    [Fact]
    public async Task A_first_attempt_keeps_the_time_of_the_engine()
    {
        FakeTimeProvider time = new();
        await using var server = await StartAwayAsync(time: time, options: RedisCommandTests.Options());
        await using var client = await ConnectAsync(server);
        TaskCompletionSource<WriteResult> slow = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var isAsked = false;
        server.Store.Asked = key => isAsked |= key.Utf8.Length == 1;
        server.Store.Intercept = token => new(slow.Task.WaitAsync(token));
        var reply = client.AskAsync("GET", "k");
        await Eventually.TrueAsync(() => isAsked, "the read");

        time.Advance(TimeSpan.FromMinutes(4));
        slow.SetResult(WriteResult.Ok);

        Assert.Equal("$-1\r\n", await reply);
    }

    [Fact]
    public async Task A_TTL_begins_when_the_command_is_served()
    {
        FakeTimeProvider time = new();
        await using var server = await StartAwayAsync(time: time);
        await using var client = await ConnectAsync(server);
        var reply = client.AskAsync("SET", "lock", "v", "EX", "1000");
        await WaitingAsync(server, 1);
        time.Advance(TimeSpan.FromSeconds(20));

        server.Store.Intercept = null;
        await Eventually.TrueAsync(
            () =>
            {
                time.Advance(reply.IsCompleted ? TimeSpan.Zero : TimeSpan.FromMilliseconds(10));
                return reply.IsCompleted;
            },
            "the reply"
        );

        Assert.InRange(int.Parse((await client.AskAsync("TTL", "lock"))[1..^2], null), 990, 1000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_command_of_a_client_that_has_closed_begins_later(bool hangs)
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        server.Store.Readiness = StoreHealth.Unhealthy("no quorum");
        server.Store.Intercept = async token =>
        {
            await Task.Delay(hangs && token.CanBeCanceled ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, TimeProvider.System, token);
            return s_away;
        };
        await client.SendAsync(RedisSocket.Encode("SET", "first", "v"));
        await (hangs ? Task.CompletedTask : WaitingAsync(server, 1));
        await client.SendAsync(RedisSocket.Encode("SET", "unread", "v"));

        client.FinishSending();

        Assert.Equal(Loading, await client.ReadReplyAsync());
        server.Store.Intercept = null;
        Assert.Equal(Loading, await client.ReadReplyAsync());
        Assert.True(await client.IsClosedAsync());
        Assert.Empty(server.Store.Keys);
    }

    [Fact]
    public async Task The_logouts_of_clients_that_have_closed_go_on_without_their_connections()
    {
        await using var server = await TestServer.StartAsync(Patient());
        await using var first = await ConnectAsync(server);
        await using var second = await ConnectAsync(server);
        await first.AskAsync("MSET", "a", "in", "b", "in");
        server.Store.Intercept = _ => new(s_away);
        await first.SendAsync(RedisSocket.Encode("DEL", "a"));
        await second.SendAsync(RedisSocket.Encode("DEL", "b"));
        await WaitingAsync(server, 2);

        first.FinishSending();
        second.FinishSending();

        foreach (var client in (RedisSocket[])[first, second])
        {
            Assert.Equal(Loading, await client.ReadReplyAsync());
            Assert.True(await client.IsClosedAsync());
        }

        server.Store.Intercept = null;
        await using var later = await ConnectAsync(server);
        await Eventually.TrueAsync(async () => await later.AskAsync("EXISTS", "a", "b") == ":0\r\n", "both logouts");
    }

    [Fact]
    public async Task A_commit_in_doubt_is_resolved_and_not_sent_again()
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        var questions = 0;
        ValueTask<WriteResult> Resolve(CancellationToken token) =>
            new(++questions < 3 ? s_away.InDoubt(Resolve) : WriteResult.Ok);
        var isRead = false; // a write that a slow machine has held up first looks for a logout
        server.Store.Asked = _ => isRead = true;
        server.Store.Intercept = _ =>
            new(!Interlocked.Exchange(ref isRead, false) && questions == 0 ? s_away.InDoubt(Resolve) : WriteResult.Ok);

        Assert.Equal(Ok, await client.AskAsync("SET", "k", "v"));

        Assert.Equal(3, questions);
        Assert.Empty(server.Store.Keys);
    }

    [Fact]
    public async Task A_failure_that_is_no_outage_is_answered_at_once()
    {
        await using var server = await StartAwayAsync();
        await using var client = await ConnectAsync(server);
        server.Store.Intercept = _ => new(WriteResult.Permanent("the value is too large for the cluster"));

        Assert.Equal(
            "-LOADING storage unavailable for this command, see the log of Holdfast\r\n",
            await client.AskAsync("SET", "k", "v")
        );
    }

    [Fact]
    public async Task A_storage_that_returns_gets_few_retries_at_once()
    {
        const int Clients = 3 * StorageWaits.ConcurrentRetries;
        await using var server = await StartAwayAsync();
        var clients = await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => ConnectAsync(server)));
        var replies = Task.WhenAll(clients.Select((client, number) => client.AskAsync("SET", $"{number}", "v")));
        await WaitingAsync(server, Clients);
        TaskCompletionSource<WriteResult> slow = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = 0;

        server.Store.Intercept = _ =>
        {
            Interlocked.Increment(ref running);
            return new(slow.Task);
        };
        await Eventually.TrueAsync(() => running >= StorageWaits.ConcurrentRetries, "the retries");
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);

        Assert.InRange(running, StorageWaits.ConcurrentRetries, StorageWaits.ConcurrentRetries + 1); // with the instance's look at a move
        slow.SetResult(WriteResult.Ok);
        Assert.All(await replies, reply => Assert.Equal(Ok, reply));
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task Without_room_in_the_budget_one_session_of_each_connection_still_waits()
    {
        StoreRecorder recorder = new() { BeforeCommit = _ => Task.FromResult(s_away) };
        await using var server = await EmbeddedServer.StartAsync(
            options => (options.Limits.MaxBufferedBytes, options.Redis.StorageWait) = (1, Eventually.Limit),
            recorder: recorder
        );
        await using var client = await server.ConnectAsync();

        var replies = client.PipelineAsync([.. Enumerable.Range(0, 20).Select(key => $"SET {key} v")]);
        await Eventually.TrueAsync(
            async () =>
                (await server.AdminAsync("/metrics")).Contains("holdfast_redis_waiting_commands{} 1\n", StringComparison.Ordinal),
            "one waiting command"
        );
        recorder.BeforeCommit = _ => Task.FromResult(WriteResult.Ok);

        Assert.All(await replies, reply => Assert.Equal("+OK", reply));
        await Eventually.TrueAsync(
            async () => Regex.IsMatch(await server.AdminAsync("/metrics"), """limit="max_buffered_bytes"\} [1-9]"""),
            "the hit of the limit"
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_redis_py_8_gets_pushes_while_it_waits_and_only_without_subscriptions()
    {
        await using var server = await StartAwayAsync();
        (string Protocol, string Name, string Version)[] others =
        [
            ("3", "go-redis(,go1.22)", "9.7.0"),
            ("3", "redis-py", "5.0.1"),
            ("2", "redis-py", "8.0.0"),
        ];
        var clients = await Task.WhenAll([
            .. others.Select(library => GreetAsync(library)),
            GreetAsync(("3", "redis-py", "8.0.0"), subscribes: true),
        ]);
        await WaitingAsync(server, clients.Length);
        await using var python = await GreetAsync(("3", "redis-py(django-redis_v6.0.0)", "8.1.0"));

        for (var push = 0; push < 2; push++)
        {
            Assert.Equal(">1\r\n$16\r\nholdfast-waiting\r\n", await python.ReadReplyAsync());
        }

        server.Store.Intercept = null;
        foreach (var client in clients)
        {
            Assert.Equal(Ok, await client.ReadReplyAsync());
            await client.DisposeAsync();
        }

        async Task<RedisSocket> GreetAsync((string Protocol, string Name, string Version) library, bool subscribes = false)
        {
            var client = await ConnectAsync(server);
            await client.AskAsync("HELLO", library.Protocol);
            await client.AskAsync("CLIENT", "SETINFO", "LIB-NAME", library.Name);
            await client.AskAsync("CLIENT", "SETINFO", "LIB-VER", library.Version);
            if (subscribes)
            {
                await client.AskAsync("SUBSCRIBE", "news");
            }

            await client.SendAsync(RedisSocket.Encode("SET", "k", "v"));
            return client;
        }
    }

    [Fact]
    public async Task PING_answers_LOADING_only_until_the_storage_has_answered_once()
    {
        await using var server = await TestServer.StartAsync(Patient(), storageReady: false);
        await using var client = await ConnectAsync(server);
        Assert.StartsWith("-LOADING ", await client.AskAsync("PING"));

        server.Store.Readiness = StoreHealth.Healthy;
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));

        server.Store.Readiness = StoreHealth.Unhealthy("no quorum");
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));
    }

    private static HoldfastOptions Patient()
    {
        var options = RedisCommandTests.Options();
        options.Redis.StorageWait = TimeSpan.FromHours(1);
        return options;
    }

    private static async Task<TestServer> StartAwayAsync(HoldfastOptions? options = null, TimeProvider? time = null)
    {
        var server = await TestServer.StartAsync(options ?? Patient(), time);
        server.Store.Intercept = _ => new(s_away);
        return server;
    }

    private static Task<RedisSocket> ConnectAsync(TestServer server) => RedisSocket.ConnectAsync(server.Server.RedisAddress!);

    private static Task WaitingAsync(TestServer server, int commands) =>
        UntilMetricsAsync(server, $"holdfast_redis_waiting_commands{{}} {commands}\n");

    private static Task UntilMetricsAsync(TestServer server, params string[] lines) =>
        Eventually.TrueAsync(async () => lines.All((await server.AdminAsync("/metrics")).Text.Contains), string.Concat(lines));
}

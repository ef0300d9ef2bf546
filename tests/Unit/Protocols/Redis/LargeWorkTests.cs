using System.Globalization;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Long transactions and hot keys stay within the budget, and leave other clients their threads.</summary>
public sealed class LargeWorkTests
{
    private const int Budget = 24 * 1024 * 1024;

    private readonly StoreRecorder _recorder = new();

    /// <summary>A copy of the value for each command would be a thousand times its 4 MB.</summary>
    [Theory]
    [InlineData("RPUSH k {0}", "LPOP k", "LLEN k", ":1")]
    [InlineData("HSET k large {0}", "HINCRBY k n 1", "HGET k n", "$4\r\n1000")]
    [InlineData("SADD k {0}", "SADD k {1}", "SCARD k", ":1001")]
    [InlineData("ZADD k 5 {0}", "ZADD k {1} {1}", "ZCARD k", ":1001")]
    [InlineData("SET k {0}", "APPEND k x", "STRLEN k", ":4001000")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Many_edits_of_a_large_value_fit_into_a_small_budget(string create, string edit, string check, string result)
    {
        await using var server = await EmbeddedServer.StartAsync(
            options => options.Limits.MaxBufferedBytes = Budget,
            recorder: _recorder
        );
        await using var client = await server.ConnectAsync();
        var small = create.StartsWith("RPUSH", StringComparison.Ordinal) ? string.Concat(Enumerable.Repeat("v ", 1000)) : "";
        await client.PipelineAsync(Format(create, small + new string('x', 4_000_000), 0));
        _recorder.TakeCalls();

        var replies = await client.PipelineAsync([
            "MULTI",
            .. Enumerable.Range(0, 1000).Select(number => Format(edit, "", number)),
            "EXEC",
        ]);

        Assert.StartsWith("*1000\r\n", replies[^1], StringComparison.Ordinal);
        Assert.Equal(["read k", "commit k"], _recorder.TakeCalls());
        Assert.Equal([result], await client.PipelineAsync(check));

        static string Format(string command, string value, int number) =>
            string.Format(CultureInfo.InvariantCulture, command, value, number);
    }

    [Fact]
    public async Task A_script_that_keeps_copies_of_a_value_ends_at_the_budget()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = Budget);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("RPUSH", "k", new string('x', 4_000_000));

        var reply = await client.AskAsync(
            "EVAL",
            "for i = 1, 1000 do redis.call('LPUSH', 'k', i) redis.call('COPY', 'k', 'c', 'REPLACE') end",
            "0"
        );

        Assert.StartsWith("-OOM the command needs more bytes than fit", reply, StringComparison.Ordinal);
        Assert.Equal(":1\r\n", await client.AskAsync("LLEN", "k"));
    }

    [Theory]
    [InlineData("SADD hot {0}", true)]
    [InlineData("SET session{0} v,SADD hot {0},EXPIRE hot 36000", true)]
    [InlineData("MULTI,SADD hot {0},EXEC", false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_hot_set_refuses_no_login(string login, bool isShared)
    {
        const int Logins = 40;
        await using var server = await EmbeddedServer.StartAsync(
            options => options.Limits.MaxBufferedBytes = Budget,
            recorder: _recorder
        );
        await using var admin = await server.ConnectAsync();
        for (var part = 0; part < 100; part++)
        {
            await admin.PipelineAsync(
                part == 0 ? "MULTI" : "PING",
                $"SADD hot {string.Join(' ', Enumerable.Range(part * 1000, 1000).Select(number => $"member-of-a-hot-set-{number}"))}"
            );
        }

        await admin.AskAsync("EXEC");
        _recorder.TakeCalls();
        var clients = await Task.WhenAll(Enumerable.Range(0, Logins).Select(_ => server.ConnectAsync()));
        TaskCompletionSource allSent = new();
        _recorder.BeforeCommit = async _ =>
        {
            await allSent.Task;
            return WriteResult.Ok;
        };

        var logins = clients
            .Select(
                (client, number) => client.PipelineAsync(login.Replace("{0}", $"{number}", StringComparison.Ordinal).Split(','))
            )
            .ToList();
        await admin.AskAsync("PING");
        allSent.SetResult();

        Assert.DoesNotContain((await Task.WhenAll(logins)).SelectMany(replies => replies), reply => reply.StartsWith('-'));
        Assert.Equal($":{100_000 + Logins}\r\n", await admin.AskAsync("SCARD", "hot"));
        var commits = _recorder.TakeCalls().Count(call => call.StartsWith("commit", StringComparison.Ordinal));
        Assert.InRange(commits, 1, isShared ? Logins - 1 : Logins);
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task The_confirmations_of_many_subscriptions_count_in_the_budget()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = 1);
        await using var client = await server.ConnectAsync();
        for (var channel = 0; channel < 200; channel++)
        {
            await client.AskAsync("SUBSCRIBE", $"{channel:D200}");
        }

        Assert.StartsWith("-LOADING limits.max_buffered_bytes", await client.AskAsync("UNSUBSCRIBE"));
        Assert.EndsWith(":201\r\n", await client.AskAsync("SUBSCRIBE", "one-more"));
    }

    [Fact]
    public async Task Commands_that_shared_a_rewrite_wait_each_for_itself_when_the_storage_goes_away()
    {
        await using var server = await EmbeddedServer.StartAsync(
            options => options.Redis.StorageWait = Eventually.Limit,
            recorder: _recorder
        );
        await using var admin = await server.ConnectAsync();
        await admin.AskAsync("HSET", "hot", "large", new string('x', 100_000));
        var clients = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => server.ConnectAsync()));
        var isAway = true;
        _recorder.BeforeCommit = async _ =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            return Volatile.Read(ref isAway) ? WriteResult.Unavailable("away") : WriteResult.Ok;
        };

        var counting = clients.Select(client => client.AskAsync("HINCRBY", "hot", "n", "1")).ToList();
        await Eventually.TrueAsync(
            async () =>
                (await server.AdminAsync("/metrics")).Contains("holdfast_redis_waiting_commands{} 8\n", StringComparison.Ordinal),
            "all commands waiting"
        );
        Volatile.Write(ref isAway, false);

        Assert.Equal(
            Enumerable.Range(1, 8).Select(number => $":{number}\r\n"),
            (await Task.WhenAll(counting)).Order(StringComparer.Ordinal)
        );
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    /// <summary>PostgreSQL's store completes the reads of all clients on the thread that receives their rows.</summary>
    [Theory]
    [InlineData(100, 1)]
    [InlineData(1, 100_000)]
    public async Task Long_work_leaves_the_thread_that_has_delivered_its_read(int commands, int valueBytes)
    {
        await using var server = await EmbeddedServer.StartAsync(recorder: _recorder);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SADD", "k", new string('x', valueBytes));
        TaskCompletionSource delivery = new();
        Thread delivering = new(delivery.SetResult);
        Thread? committing = null;
        _recorder.TakeCalls();
        _recorder.AfterRead = () => delivery.Task;
        _recorder.BeforeCommit = _ =>
        {
            committing = Thread.CurrentThread;
            return Task.FromResult(WriteResult.Ok);
        };

        var running = client.PipelineAsync([
            "MULTI",
            .. Enumerable.Range(0, commands).Select(number => $"SADD k {number}"),
            "EXEC",
        ]);
        await Eventually.TrueAsync(() => _recorder.TakeCalls().Count > 0, "the read");
        await server.AdminAsync("/healthz"); // meanwhile the command begins to wait
        delivering.Start();

        Assert.StartsWith($"*{commands}\r\n:1", (await running)[^1], StringComparison.Ordinal);
        Assert.NotSame(delivering, committing);
    }
}

using Holdfast.Configuration;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The listener beside the one for HTTP: the same sessions, limits and metrics.</summary>
public sealed class RedisListenerTests
{
    private const string Ok = "+OK\r\n";

    [Fact]
    public async Task It_is_off_unless_a_port_is_given()
    {
        await using var server = await TestServer.StartAsync();

        Assert.Null(server.Server.RedisAddress);
        Assert.Equal("localhost", new HoldfastOptions().Redis.ListenAddress);
    }

    [Fact]
    public async Task HTTP_and_Redis_have_the_same_sessions_and_metrics()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(201, (await server.SendAsync("POST", TestServer.Base + "from%20http", [0, 1, 255], "Holdfast-TTL: 50")).Status);
        Assert.Equal("$3\r\n\0\u0001\u00ff\r\n", await client.AskAsync("GET", "from http"));
        Assert.Equal(":50\r\n", await client.AskAsync("TTL", "from http"));
        Assert.Equal(Ok, await client.AskAsync("SETEX", "from redis", "60", "\u00fe"));
        var read = await server.SendAsync("GET", TestServer.Base + "from%20redis");
        Assert.Equal([0xFE], read.Body);
        Assert.Equal("60", read["Holdfast-TTL"]);
        Assert.Equal(Ok, await client.AskAsync("SET", "empty", ""));
        Assert.Equal("$0\r\n\r\n", await client.AskAsync("GET", "empty"));
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "missing"));
        Assert.Equal(":1\r\n", await client.AskAsync("EXPIRE", "empty", "5"));
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "from http"));
        Assert.Equal(404, (await server.SendAsync("GET", TestServer.Base + "from%20http")).Status);

        var metrics = (await server.AdminAsync("/metrics")).Text;
        Assert.All(
            (string[])[
                "http_requests_total{code=\"200\",method=\"GET\"} 4", "http_requests_total{code=\"404\",method=\"GET\"} 2",
                "http_requests_total{code=\"201\",method=\"POST\"} 3", "http_requests_total{code=\"204\",method=\"DELETE\"} 1",
                "http_requests_total{code=\"200\",method=\"PATCH\"} 1"],
            line => Assert.Contains(line, metrics));
    }

    [Fact]
    public async Task A_storage_that_fails_never_looks_like_a_missing_session()
    {
        var options = RedisCommandTests.Options();
        options.Service.LogLevel = LogLevel.Trace;
        options.Redis.StorageWait = TimeSpan.Zero;
        await using var server = await RedisCommandTests.StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        string[][] commands =
        [
            ["GET", "MARKER"], ["EXISTS", "MARKER"], ["TTL", "MARKER"], ["HMGET", "MARKER", "data"], ["SET", "MARKER", "MARKER"], ["SETNX", "MARKER2", "MARKER"],
            ["EXPIRE", "MARKER", "5"], ["GETEX", "MARKER", "EX", "5"], ["DEL", "MARKER"], ["DEL", "MARKER", "MARKER2"],
        ];
        Assert.Equal(Ok, await client.AskAsync("SET", "MARKER", "MARKER"));
        server.Store.Intercept = _ => new(WriteResult.Unavailable("no quorum"));
        foreach (var command in commands)
        {
            Assert.Equal("-LOADING storage unavailable, try again\r\n", await client.AskAsync(command));
        }

        server.Store.Intercept = _ => throw new InvalidOperationException("MARKER");
        foreach (var command in commands)
        {
            Assert.Equal("-LOADING internal error, see the log of Holdfast\r\n", await client.AskAsync(command));
        }

        server.Store.Intercept = _ => new(WriteResult.OutOfSpace("1 MiB left"));
        Assert.Equal("-OOM the storage has no room for more values\r\n", await client.AskAsync("SET", "MARKER", "MARKER"));
        await client.AskAsync("MARKER", "MARKER");
        await client.SendAsync("*MARKER\r\n");
        Assert.StartsWith("-ERR Protocol error", await client.ReadReplyAsync());
        await Eventually.TrueAsync(() => server.Log.Contains("The store failed in an operation", StringComparison.Ordinal), "the line in the log");
        var metrics = (await server.AdminAsync("/metrics")).Text;
        Assert.DoesNotContain("MARKER", server.Log + metrics);
        Assert.Contains("http_requests_total{code=\"507\",method=\"POST\"} 1", metrics);
    }

    [Fact]
    public async Task A_value_that_breaks_off_never_looks_whole()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(Ok, await client.AskAsync("SET", "k", "value"));
        server.Store.FailsCopying = true;

        Assert.Equal("-LOADING internal error, see the log of Holdfast\r\n", await client.AskAsync("GET", "k"));
    }

    [Fact]
    public async Task Commands_in_one_packet_wait_for_a_slow_conditional_write_before_them()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        var calls = 0;
        TaskCompletionSource<WriteResult> first = new(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Store.Intercept = _ => Interlocked.Increment(ref calls) == 1 ? new(first.Task) : new(WriteResult.Ok);

        const string Session = RedisCommandTests.Session;
        await client.SendAsync(RedisSocket.Encode("SET", Session, "v", "NX") + RedisSocket.Encode("SET", "b", "2") + RedisSocket.Encode("GET", "c")
            + RedisSocket.Encode("PING") + RedisSocket.Encode("GET", Session) + RedisSocket.Encode("DEL", Session, "b") + RedisSocket.Encode("GET", "b"));

        await Eventually.TrueAsync(() => Volatile.Read(ref calls) > 0, "the first command");
        await server.AdminAsync("/healthz"); // time for the others to begin, if they could
        Assert.Equal(0, server.Store.Count);
        first.SetResult(WriteResult.Ok);
        foreach (var reply in (string[])[Ok, Ok, "$-1\r\n", "+PONG\r\n", "$1\r\nv\r\n", ":2\r\n", "$-1\r\n"])
        {
            Assert.Equal(reply, await client.ReadReplyAsync());
        }
    }

    [Fact]
    public async Task A_client_that_closes_its_sending_side_gets_every_reply()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        server.Store.Intercept = async cancellationToken =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, cancellationToken); // lets the end of the input arrive
            return WriteResult.Ok;
        };

        await client.SendAsync(
            RedisSocket.Encode("SET", "k", "v") + RedisSocket.Encode("GET", "k") + RedisSocket.Encode("GET", "k") + RedisSocket.Encode("DEL", "k"));
        client.FinishSending();

        foreach (var reply in (string[])[Ok, "$1\r\nv\r\n", "$1\r\nv\r\n", ":1\r\n"])
        {
            Assert.Equal(reply, await client.ReadReplyAsync());
        }

        Assert.True(await client.IsClosedAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task GETEX_returns_the_value_when_only_its_renewal_fails(bool throws)
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(Ok, await client.AskAsync("SET", "k", "v"));
        server.Store.OnTouch = () => throws ? throw new InvalidOperationException() : new(WriteResult.OutOfSpace("full"));

        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GETEX", "k", "EX", "60"));

        await server.LogLineAsync(throws ? "The store failed" : "Error writing to storage (full)");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_large_value_that_does_not_arrive_gives_its_memory_back()
    {
        FakeTimeProvider time = new();
        await using var server = await TestServer.StartAsync(RedisCommandTests.Options(), time);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.SendAsync(RedisSocket.Encode("SET", "k", new string('x', 100_000))[..^1]);

        var closed = client.IsClosedAsync();

        await Eventually.TrueAsync(
            () =>
            {
                time.Advance(TimeSpan.FromSeconds(5));
                return closed.IsCompleted;
            },
            "a closed connection");
        Assert.True(await closed);
    }

    [Fact]
    public async Task Its_connections_count_with_those_of_HTTP()
    {
        var options = RedisCommandTests.Options();
        options.Limits.MaxConnections = 1;
        await using var server = await RedisCommandTests.StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));

        foreach (var address in (Uri[])[server.Server.RedisAddress!, server.Address])
        {
            await using var second = await RedisSocket.ConnectAsync(address);
            Assert.True(await second.IsClosedAsync());
        }
    }
}

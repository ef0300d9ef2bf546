using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Storage;
using Holdfast.Telemetry.Writers;
using Holdfast.Tests.Access;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Telemetry;

/// <summary>Which writes a server counts, and for whom. Its clock stands still, so that they stay in the last minute.</summary>
public sealed class WriterTests
{
    private const string Local = "127.0.0.1";

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("SET a 123", 1, 0, 1)]
    [InlineData("MSET a 1 b 2 c 3", 3, 0, 3)]
    [InlineData("SET a 1 NX|SET a 2 NX|SET a 3 XX|SET b 4 XX", 2, 1, 0)]
    [InlineData("HSET h f 1|HSET h g 2|INCR n", 3, 2, 0)]
    [InlineData("MULTI|SADD s m|RPUSH l m|EXEC|MULTI|SET a 1|DISCARD", 2, 2, 0)]
    [InlineData("EVAL redis.call('incr','a');redis.call('incr','a');redis.call('set','b',1) 0", 3, 1, 1)]
    [InlineData("EVAL redis.call('incr','a');error('late') 0", 1, 1, 0)]
    [InlineData("INCR a|GET a|EXPIRE a 100|HSET a f 1|DEL a|SET b 1 PXAT 1", 1, 1, 0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_value_that_Redis_commands_store_counts_once(string commands, int writes, int newKeys, int unknownKeys)
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync(commands.Split('|'));

        var row = Assert.Single((await ReadAsync(server)).Top);
        Assert.Equal(new(null, Local, "redis", writes, row.Bytes, newKeys, unknownKeys), row);
    }

    [Fact]
    public async Task Writes_count_for_their_caller_on_both_listeners_and_no_key_or_value_is_shown()
    {
        const string Wiki = "Authorization: Bearer wiki-token";
        using Callers callers = new(("wiki", "write", []), ("shop", "write", []), ("reader", "read", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options), _time);
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync("SET a 1", "AUTH reader-token", "SET a 1", "AUTH shop-token", "SET secret-key secret");
        await server.SendAsync("POST", "secret-key", new byte[100], Wiki);
        await server.SendAsync("POST", "b", new byte[20], Wiki, "If-None-Match: *");
        await server.SendAsync("POST", "b", new byte[3], Wiki, "If-Match: *");
        Assert.Equal(412, (await server.SendAsync("POST", "b", [1], Wiki, "If-None-Match: *")).Status);

        var report = await ReadAsync(server);
        Assert.Equal([new("wiki", Local, "http", 3, 123, 1, 1), new("shop", Local, "redis", 1, 6, 0, 1)], report.Top);
        Assert.Empty(report.Hints);
        Assert.DoesNotMatch("secret|token", await server.AdminAsync(AdminApi.Requests.Path));
    }

    [Fact]
    public async Task A_flood_stays_visible_on_a_full_disk()
    {
        StoreRecorder recorder = new();
        await using var server = await EmbeddedServer.StartAsync(time: _time, recorder: recorder);
        await using var client = await server.ConnectAsync();
        recorder.BeforeCommit = _ => Task.FromResult(WriteResult.OutOfSpace("full"));

        Assert.All(await client.PipelineAsync("SET a 1", "SET b 1", "INCR c"), reply => Assert.Equal('-', reply[0]));
        Assert.Equal(507, (await server.SendAsync("POST", "a", [1])).Status);

        Assert.Equal([("redis", 3L), ("http", 1L)], (await ReadAsync(server)).Top.Select(row => (row.Via, row.Writes)));
    }

    [Fact]
    public async Task A_client_on_the_Unix_socket_is_named_by_its_user()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux tells the user");
        using TemporaryFolder folder = new();
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.Socket = folder.Combine("s"), _time);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddresses[1]);
        var user = File.ReadLines("/proc/self/status").Single(line => line.StartsWith("Uid:", StringComparison.Ordinal));

        await client.AskAsync("SET", "a", "1");

        var report = await ReadAsync(server);
        Assert.Equal($"Unix socket, uid {user.Split('\t')[2]}", Assert.Single(report.Top).Client);
        Assert.Contains("ps -f -u", Assert.Single(report.Hints), StringComparison.Ordinal);
    }

    private static async Task<WriterReport> ReadAsync(EmbeddedServer server)
    {
        using HttpClient admin = new();
        var json = await admin.GetStringAsync(new Uri(server.Server.AdminAddress!, AdminApi.Requests.Path));
        return JsonSerializer.Deserialize(json, AdminJson.Default.RequestReport)!.Writers!;
    }
}

using System.Net;
using System.Net.Sockets;
using Holdfast.Hosting;
using Holdfast.Protocols.Redis;
using Holdfast.Protocols.Resp.Commands;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>A client that goes on after a refused SELECT must not reach the database that it had.</summary>
public sealed class RefusedSelectTests
{
    [Fact]
    public async Task No_command_behind_it_reaches_a_key_until_a_database_is_selected()
    {
        string[][] pipelines =
        [
            ["SELECT 16", "GET a"],
            ["SELECT -1", "SET a other"],
            ["SELECT shop", "DEL a"],
            ["SELECT 4294967296", "FLUSHDB"],
            ["SELECT 16", "SELECT -1", "SINTERCARD 1 a"],
            ["SELECT 16", "EXPORTSEALED 0"],
            ["SELECT 16", "EVAL_RO return(redis.call([[GET]],[[a]])) 0"],
            ["SELECT 16", "ECHO alive"],
            ["MULTI", "SELECT 16", "DEL a", "EXEC"],
            ["MULTI", "SELECT 16", "EXEC", "DEL a"],
            ["EVAL redis.pcall([[SELECT]],16);return(redis.call([[DEL]],[[a]])) 0"],
        ];
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SET", "a", "alice");

        foreach (var pipeline in pipelines)
        {
            var replies = await client.PipelineAsync([.. pipeline, "SELECT 0", "GET a"]);

            Assert.Contains("-NODB", replies[^3], StringComparison.Ordinal);
            Assert.Contains("alice", replies[^1], StringComparison.Ordinal);
        }

        Assert.Contains("its SELECT was refused", await server.ReadStatusAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SELECT 16", "RESET")]
    [InlineData("MULTI", "SELECT 16", "DISCARD")]
    [InlineData("EVAL redis.call([[SELECT]],16) 0")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_refusal_lasts_no_longer_than_the_selection_would(params string[] commands)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        await client.PipelineAsync(commands);

        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "a", "alice"));
    }

    [Fact]
    public async Task A_refusal_while_the_store_opens_keeps_the_connection_without_a_database()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{listener.LocalEndpoint}"));
        await using BareConnection connection = new(await listener.AcceptSocketAsync());
        TaskCompletionSource<ServeClient> opened = new();
        var (time, passedOn) = (TimeProvider.System, 0);
        var serving = BareConnection.OpenStream(
            early => new EarlyConnection(early, opened.Task, limit: TimeSpan.Zero, time).ServeAsync(),
            certificate: null,
            time
        )(connection);

        Assert.StartsWith("-LOADING", await client.AskAsync("SELECT", "1"), StringComparison.Ordinal);
        await client.SendAsync(RedisSocket.Encode("GET", "a"));
        await Task.Delay(TimeSpan.FromMilliseconds(200), time);
        opened.SetResult((_, early) => Task.FromResult(passedOn = early!.Database));
        await serving;

        Assert.Equal(RefusedSelect.NoDatabase, passedOn);
    }
}

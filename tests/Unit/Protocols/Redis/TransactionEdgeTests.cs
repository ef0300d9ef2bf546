using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Rules of Redis's transactions that random commands seldom meet.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class TransactionEdgeTests
{
    [Theory]
    [InlineData("GET k", "*0\r\n")]
    [InlineData("SET k v", "*-1\r\n")]
    public async Task A_flush_breaks_the_watch_of_a_missing_key_only_if_that_was_written(string beforeFlush, string reply)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var watcher = await server.ConnectAsync();
        await using var other = await server.ConnectAsync();
        await AskAllAsync(watcher, "WATCH k");

        await AskAllAsync(other, "MULTI", beforeFlush, "FLUSHDB", "EXEC");

        Assert.Equal(reply, await AskAllAsync(watcher, "MULTI", "EXEC"));
    }

    [Theory]
    [InlineData("EXEC now")]
    [InlineData("CLIENT SETNAME", "EXEC")]
    [InlineData("CONFIG REWRITE", "EXEC")]
    public async Task A_refused_command_discards_the_transaction(params string[] commands)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.StartsWith("-EXECABORT", await AskAllAsync(client, ["MULTI", "SET k v", .. commands]), StringComparison.Ordinal);

        Assert.Equal(":0\r\n", await AskAllAsync(client, "EXISTS k"));
    }

    /// <summary>Returns the last reply.</summary>
    private static async Task<string> AskAllAsync(RedisSocket client, params string[] commands)
    {
        var reply = "";
        foreach (var command in commands)
        {
            reply = await client.AskAsync(command.Split(' '));
        }

        return reply;
    }
}

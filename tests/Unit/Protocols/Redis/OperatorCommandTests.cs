using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What an operator of Redis sends from habit either works, or names Holdfast's way.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class OperatorCommandTests
{
    [Theory]
    [InlineData("SET key value", "MEMORY USAGE key", ":8")]
    [InlineData("HSET key f v", "memory usage key samples 0 SAMPLES 5", ":17")]
    [InlineData("ZADD key 1 a 2 b", "MEMORY USAGE key", ":33")]
    [InlineData("SET other value", "MEMORY USAGE key", "$-1")]
    [InlineData("SET key value", "MEMORY USAGE", "-ERR wrong number of arguments for 'memory|usage' command")]
    [InlineData("SET key value", "MEMORY USAGE key SAMPLES", "-ERR syntax error")]
    [InlineData("SET key value", "MEMORY USAGE key SAMPLES -1", "-ERR syntax error")]
    [InlineData("SET key value", "MEMORY USAGE key EXACT 1", "-ERR syntax error")]
    [InlineData("SET other value", "MEMORY USAGE key SAMPLES x", "-ERR value is not an integer or out of range")]
    [InlineData("SET key value", "MEMORY STATS", "-ERR unknown subcommand 'STATS': Holdfast has no MEMORY STATS")]
    [InlineData("SET key value", "MEMORY HELP", "*2\r\n+Holdfast has these subcommands of MEMORY:\r\n+USAGE")]
    public async Task Memory_usage_counts_the_name_and_the_stored_value(string write, string command, string reply)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.Equal(reply, (await client.PipelineAsync(write, command))[1]);
    }

    [Theory]
    [InlineData("read", "own:a", "$-1")]
    [InlineData("read", "other", "-NOPERM")]
    [InlineData("write", "own:a", "-NOPERM")]
    public async Task Memory_usage_needs_the_right_to_read_its_key(string rights, string key, string reply)
    {
        using Callers callers = new(("site", rights, ["own:"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();

        Assert.Equal(reply, (await client.PipelineAsync("AUTH site-token", $"MEMORY USAGE {key}"))[1].Split(' ')[0]);
    }

    [Theory]
    [InlineData("SAVE", "'holdfast backup'")]
    [InlineData("BGREWRITEAOF", "docs/storage/embedded.md")]
    [InlineData("SYNC", "'holdfast backup'")]
    [InlineData("SHUTDOWN", "SIGTERM")]
    [InlineData("MONITOR", "'holdfast top'")]
    [InlineData("ACL", "the access file")]
    public async Task A_command_to_manage_Redis_is_refused_with_what_to_do_instead(string command, string advice)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        var reply = await client.AskAsync(command);

        Assert.StartsWith($"-ERR unknown command '{command}': ", reply, StringComparison.Ordinal);
        Assert.Contains(advice, reply, StringComparison.Ordinal);
    }
}

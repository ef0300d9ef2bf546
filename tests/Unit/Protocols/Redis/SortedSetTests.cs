using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What the comparison with Redis cannot show of sorted sets: rights, HTTP and limits.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SortedSetTests
{
    [Fact]
    public async Task A_sorted_set_is_a_type_of_its_own_for_the_commands_on_keys_and_for_HTTP()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync(
            "ZADD first 1.5 a",
            "RPUSH list a",
            "RENAME first second",
            "COPY second copy DB 1",
            "ZADD second 2 a"
        );

        Assert.Equal(
            ["+zset", "*2\r\n$1\r\n0\r\n*1\r\n$6\r\nsecond", "+OK", "$3\r\n1.5"],
            await client.PipelineAsync("TYPE second", "SCAN 0 TYPE zset", "SELECT 1", "ZSCORE copy a")
        );
        Assert.Equal(409, (await server.SendAsync("GET", "second")).Status);
    }

    [Theory]
    [InlineData("ZADD own:a CH 1 m", ":1")]
    [InlineData("ZREMRANGEBYSCORE own:a 0 1", ":0")]
    [InlineData("ZADD own:a CH INCR 0 m", "-NOPERM")]
    [InlineData("ZINCRBY own:a 0 m", "-NOPERM")]
    [InlineData("ZPOPMIN own:a", "-NOPERM")]
    [InlineData("ZUNIONSTORE own:a 1 own:b", "-NOPERM")]
    public Task A_command_that_shows_members_or_scores_needs_the_right_to_read(string command, string reply) =>
        AssertReplyAsync("write", command, reply);

    [Theory]
    [InlineData("ZUNIONSTORE own:a 2 own:b own:c WEIGHTS 1 2", ":0")]
    [InlineData("ZUNIONSTORE other 2 own:b own:c", "-NOPERM")]
    [InlineData("ZINTERSTORE own:a 2 other own:c", "-NOPERM")]
    [InlineData("ZDIFFSTORE own:a 2 own:b other", "-NOPERM")]
    [InlineData("ZRANGESTORE own:a other 0 -1", "-NOPERM")]
    public Task The_destination_and_each_source_must_have_a_prefix_of_the_caller(string command, string reply) =>
        AssertReplyAsync("read,write", command, reply);

    [Fact]
    public async Task A_script_that_keeps_uniting_a_large_set_ends_at_the_budget()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = 24 * 1024 * 1024);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("ZADD", "k", "1", new string('x', 4_000_000));

        var reply = await client.AskAsync("EVAL", "for i = 1, 1000 do redis.call('ZUNIONSTORE', 'k', 2, 'k', 'k') end", "0");

        Assert.StartsWith("-OOM the command needs more bytes than fit", reply, StringComparison.Ordinal);
        Assert.Equal([":1"], await client.PipelineAsync("ZCOUNT k 1 1"));
    }

    private static async Task AssertReplyAsync(string rights, string command, string reply)
    {
        using Callers callers = new(("site", rights, ["own:"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();

        Assert.Equal(reply, (await client.PipelineAsync("AUTH site-token", command))[1].Split(' ')[0]);
    }
}

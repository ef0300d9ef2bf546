using Holdfast.Protocols.Redis.Clients;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Past a limit or a right, a client gets an error and nothing is written.</summary>
public sealed class CommandLimitTests
{
    private const int MaxValueBytes = 1000;
    private const string Ok = "+OK\r\n";
    private const string Queued = "+QUEUED\r\n";
    private const string TooLong = "-ERR the value is longer than limits.max_value_bytes (1000)\r\n";

    /// <summary>In a command, HALF stands for more than half of the largest value.</summary>
    [Theory]
    [InlineData("HSET k a HALF", "HSET k b v c HALF", "HGETALL k")]
    [InlineData("HSET k a HALF", "HSETNX k b HALF", "HGETALL k")]
    [InlineData("HSET k a HALF", "HINCRBY k HALF 1", "HGETALL k")]
    [InlineData("SADD k aHALF", "SADD k b cHALF", "SMEMBERS k")]
    [InlineData("ZADD k 1 aHALF", "ZADD k 2 b 3 cHALF", "ZRANGE k 0 -1")]
    [InlineData("ZADD k 1 aHALF", "ZINCRBY k 1 bHALF", "ZRANGE k 0 -1")]
    [InlineData("RPUSH k HALF", "LPUSH k b HALF", "LRANGE k 0 -1")]
    [InlineData("RPUSH k HALF b", "LSET k 1 HALF", "LRANGE k 0 -1")]
    [InlineData("RPUSH k HALF b", "LINSERT k AFTER b HALF", "LRANGE k 0 -1")]
    [InlineData("SET k HALF", "APPEND k HALF", "GET k")]
    [InlineData("SET k v", "SETRANGE k 1000 v", "GET k")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_entry_that_would_grow_past_the_limit_stays_as_it_was(string create, string grow, string read)
    {
        await using var server = await StartWithSmallValuesAsync();
        await using var client = await server.ConnectAsync();
        await AskAsync(client, create);
        var before = await AskAsync(client, read);

        Assert.Equal(TooLong, await AskAsync(client, grow));

        Assert.Equal(before, await AskAsync(client, read));
        Assert.Equal(":1\r\n", await AskAsync(client, "EXISTS k"));
        await Eventually.TrueAsync(
            () => server.Log.Contains("limits.max_value_bytes", StringComparison.Ordinal),
            "the line in the log"
        );
    }

    [Theory]
    [InlineData("SADD", "SMOVE from to aHALF", "SCARD")]
    [InlineData("SADD", "SUNIONSTORE to from to", "SCARD")]
    [InlineData("RPUSH", "RPOPLPUSH from to", "LLEN")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_member_stays_where_it_was_if_its_target_is_full(string add, string move, string count)
    {
        await using var server = await StartWithSmallValuesAsync();
        await using var client = await server.ConnectAsync();
        await AskAsync(client, $"{add} from aHALF");
        await AskAsync(client, $"{add} to bHALF");

        Assert.Equal(TooLong, await AskAsync(client, move));

        Assert.Equal(":1\r\n", await AskAsync(client, $"{count} from"));
        Assert.Equal(":1\r\n", await AskAsync(client, $"{count} to"));
    }

    [Theory]
    [InlineData("RPUSH list HALF HALF", Queued, TooLong)]
    [InlineData("SET large HALFHALF", TooLong, "-EXECABORT Transaction discarded because of previous errors.\r\n")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_limit_within_a_transaction_leaves_nothing_half_written(string command, string reply, string ofExec)
    {
        await using var server = await StartWithSmallValuesAsync();
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "SET old v");
        foreach (var earlier in (string[])["MULTI", "DEL old", "SET new v", "SELECT 1"])
        {
            await AskAsync(client, earlier);
        }

        Assert.Equal(reply, await AskAsync(client, command));
        Assert.Equal(Queued, await AskAsync(client, "FLUSHALL"));
        Assert.Equal(ofExec, await AskAsync(client, "EXEC"));

        Assert.Equal("*1\r\n$3\r\nold\r\n", await AskAsync(client, "KEYS *"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_queue_past_its_limit_is_refused_whole_and_gives_its_memory_back()
    {
        const int Values = 16;
        await using var server = await EmbeddedServer.StartAsync(options =>
            options.Limits.MaxBufferedBytes = PendingTransaction.MaxBytes * 3 / 2
        );
        await using var client = await server.ConnectAsync();
        var command = RedisSocket.Encode("SET", "k", new string('x', (int)(PendingTransaction.MaxBytes / Values)));

        // The budget has no room for two such queues.
        for (var round = 0; round < 2; round++)
        {
            await AskAsync(client, "MULTI");
            for (var value = 1; value <= Values; value++)
            {
                await client.SendAsync(command);
                var expected = value < Values ? Queued : "-ERR a transaction may queue and watch at most 64 MiB\r\n";
                Assert.Equal(expected, await client.ReadReplyAsync());
            }

            Assert.StartsWith("-EXECABORT", await AskAsync(client, "EXEC"), StringComparison.Ordinal);
        }

        Assert.Equal(":0\r\n", await AskAsync(client, "DBSIZE"));
        await Eventually.TrueAsync(
            () => server.Log.Contains("Split it into several", StringComparison.Ordinal),
            "the line in the log"
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Thousands_of_keys_are_counted_and_deleted_with_one_command()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        string[] keys = [.. Enumerable.Range(0, 5_000).Select(number => $"session:{number}")];
        Assert.Equal(Ok, await client.AskAsync(["MSET", .. keys[..3_000].SelectMany(key => new[] { key, "v" })]));

        Assert.Equal(":3010\r\n", await client.AskAsync(["EXISTS", .. keys, .. keys[..10]]));
        Assert.Equal(":2999\r\n", await client.AskAsync(["DEL", .. keys[1..], .. keys[1..10]]));

        Assert.Equal(":1\r\n", await client.AskAsync(["EXISTS", .. keys]));
        Assert.Equal(":1\r\n", await AskAsync(client, "DBSIZE"));
    }

    [Fact]
    public async Task A_list_needs_its_right_and_shows_only_the_prefixes_of_its_caller()
    {
        using Callers callers = new(("old", "read,write,delete", []), ("wiki", "list", ["wiki:"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "AUTH old-token");
        Assert.Equal(Ok, await AskAsync(client, "MSET wiki:1 v shop:1 v"));
        Assert.StartsWith("-NOPERM", await AskAsync(client, "KEYS *"), StringComparison.Ordinal);
        await using (var closed = await server.ConnectAsync())
        {
            await AskAsync(closed, "AUTH old-token");
            Assert.StartsWith("-NOPERM", await AskAsync(closed, "SCAN 0"), StringComparison.Ordinal);
            await Assert.ThrowsAnyAsync<Exception>(() => AskAsync(closed, "PING"));
        }

        await AskAsync(client, "AUTH wiki-token");

        Assert.Equal("*1\r\n$6\r\nwiki:1\r\n", await AskAsync(client, "KEYS *"));
        Assert.Equal("*2\r\n$1\r\n0\r\n*1\r\n$6\r\nwiki:1\r\n", await AskAsync(client, "SCAN 0 TYPE string"));
        Assert.Equal("*0\r\n", await AskAsync(client, "KEYS shop:*"));
    }

    [Theory]
    [InlineData("FLUSHDB")]
    [InlineData("FLUSHALL")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flush_needs_its_right_and_a_caller_with_all_keys(string flush)
    {
        using Callers callers = new(("old", "read,write,delete", []), ("wiki", "flush", ["wiki:"]), ("admin", "flush", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "AUTH old-token");
        await AskAsync(client, "MSET wiki:1 v shop:1 v");

        foreach (var caller in (string[])["old", "wiki"])
        {
            await AskAsync(client, $"AUTH {caller}-token");
            Assert.StartsWith("-NOPERM", await AskAsync(client, flush), StringComparison.Ordinal);
            await AskAsync(client, "MULTI");
            Assert.StartsWith("-NOPERM", await AskAsync(client, flush), StringComparison.Ordinal);
            Assert.StartsWith("-EXECABORT", await AskAsync(client, "EXEC"), StringComparison.Ordinal);
        }

        await AskAsync(client, "AUTH admin-token");
        Assert.Equal(":2\r\n", await AskAsync(client, "DBSIZE"));
        Assert.Equal(Ok, await AskAsync(client, flush));
        Assert.Equal(":0\r\n", await AskAsync(client, "DBSIZE"));
    }

    private static Task<EmbeddedServer> StartWithSmallValuesAsync() =>
        EmbeddedServer.StartAsync(options => options.Redis.MaxCollectionBytes = options.Redis.MaxValueBytes = MaxValueBytes);

    private static Task<string> AskAsync(RedisSocket client, string command) =>
        client.AskAsync(command.Replace("HALF", new string('x', MaxValueBytes * 6 / 10), StringComparison.Ordinal).Split(' '));
}

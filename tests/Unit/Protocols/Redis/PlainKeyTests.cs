using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What scripts, queues and the further commands do with the keys of a plain store, such as Kask's table.</summary>
public sealed class PlainKeyTests
{
    [Fact]
    public async Task What_needs_no_version_is_answered()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        Assert.Equal("+OK\r\n", await client.AskAsync("MSET", "a", "1", "b", "22"));
        Assert.Equal("+OK\r\n", await client.AskAsync("RENAME", "b", "c"));
        Assert.Equal("*3\r\n$1\r\n1\r\n$-1\r\n$2\r\n22\r\n", await client.AskAsync("MGET", "a", "b", "c"));
        Assert.Equal((":2\r\n", "+string\r\n"), (await client.AskAsync("STRLEN", "c"), await client.AskAsync("TYPE", "c")));
        Assert.Equal(":1\r\n", await client.AskAsync("EXPIRE", "c", "60"));
        Assert.Equal((":1\r\n", ":-1\r\n"), (await client.AskAsync("PERSIST", "c"), await client.AskAsync("PTTL", "c")));
    }

    [Fact]
    public async Task A_script_may_write_a_session_of_ASPNET_Core_with_its_life()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        const string Script =
            "local added = redis.call('HSET', KEYS[1], 'absexp', -1, 'sldexp', -1, 'data', 'v') redis.call('EXPIRE', KEYS[1], 5000) return added";

        Assert.Equal(
            (":3\r\n", ":0\r\n"),
            (await client.AskAsync("EVAL", Script, "1", "k"), await client.AskAsync("EVAL", Script, "1", "k"))
        );
        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("HGET", "k", "data"));
    }

    [Fact]
    public async Task A_script_that_releases_a_lock_is_refused_with_the_setting()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.AskAsync("SET", "lock", "mine");

        var reply = await client.AskAsync(
            "EVAL",
            "if redis.call('GET', KEYS[1]) == 'mine' then return redis.call('DEL', KEYS[1]) end",
            "1",
            "lock"
        );

        Assert.Contains("changes a key which it has read. Add a pattern for the key to cassandra.atomic_keys", reply);
        Assert.Equal(1, server.Store.Count);
    }

    [Fact]
    public async Task A_rename_whose_write_fails_keeps_the_old_key()
    {
        var options = RedisCommandTests.Options();
        options.Redis.StorageWait = TimeSpan.Zero;
        await using var server = await RedisCommandTests.StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.AskAsync("SET", "old", "v");
        var calls = 0;
        server.Store.Intercept = _ => ++calls == 3 ? new(Storage.WriteResult.Unavailable("away")) : default; // after the read and the tombstone

        Assert.StartsWith("-LOADING storage unavailable", await client.AskAsync("RENAME", "old", "new"));

        server.Store.Intercept = null;
        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GET", "old"));
    }

    [Fact]
    public async Task A_rename_whose_delete_fails_goes_on_with_the_delete()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.AskAsync("SET", "old", "v");
        var reads = 0;
        var hasFailed = false;
        server.Store.Asked = key => reads += key.Utf8.Span.SequenceEqual("old"u8) ? 1 : 0;
        server.Store.Intercept = _ =>
            server.Store.Count == 2 && !Interlocked.Exchange(ref hasFailed, true)
                ? new(Storage.WriteResult.Unavailable("away"))
                : default;

        Assert.Equal("+OK\r\n", await client.AskAsync("RENAME", "old", "new"));

        Assert.Equal((true, 1), (hasFailed, reads));
        Assert.Equal(["new"], server.Store.Keys);
    }
}

using Holdfast.Tests.Access;
using Holdfast.Values;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The rules of scripts that a comparison with Redis cannot show.</summary>
public sealed class ScriptCommandTests
{
    private const string Null = "$-1\r\n";
    private const string Unlock = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])";

    [Fact]
    public async Task A_digest_works_from_the_first_use_of_its_script_until_a_flush()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        var digest = ScriptDigest.Of(System.Text.Encoding.ASCII.GetBytes(Unlock));
        await client.AskAsync("SET", "lock", "mine");

        Assert.StartsWith("-NOSCRIPT", await client.AskAsync("EVALSHA", digest, "1", "lock", "mine"), StringComparison.Ordinal);
        Assert.Equal(":0\r\n", await client.AskAsync("EVAL", Unlock, "1", "lock", "other"));
        Assert.Equal(":1\r\n", await client.AskAsync("EVALSHA", digest.ToUpperInvariant(), "1", "lock", "mine"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SCRIPT", "FLUSH"));
        Assert.Equal("*1\r\n:0\r\n", await client.AskAsync("SCRIPT", "EXISTS", digest));
    }

    [Theory]
    [InlineData("pcall(string.rep, 'x', 2^30)", "allocated more than 128 MiB")]
    [InlineData("local t = {} t[1] = t return t", "nest too deeply")]
    [InlineData("redis.pcall('set', 'large', ('x'):rep(9e6))", "limits.max_value_bytes")]
    [InlineData("pcall(coroutine.create, type)", "cannot use coroutine.create")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_refusal_discards_all_writes_and_reaches_the_operator(string script, string cause)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        var reply = await client.AskAsync("EVAL", $"redis.call('set', 'secret', 'v') {script}", "0");

        Assert.Matches($"^-ERR .*{cause}", reply);
        Assert.Equal(Null, await client.AskAsync("GET", "secret"));
        await Eventually.TrueAsync(() => server.Log.Contains(cause, StringComparison.Ordinal), "the line in the log");
        Assert.DoesNotContain("secret", server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_text_of_redis_log_is_dropped_and_the_operator_is_told()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.Equal(":1\r\n", await client.AskAsync("EVAL", "redis.log(redis.LOG_WARNING, KEYS[1]) return 1", "1", "secret"));

        await Eventually.TrueAsync(() => server.Log.Contains("redis.log", StringComparison.Ordinal), "the line in the log");
        Assert.DoesNotContain("secret", server.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("string.len = nil")]
    [InlineData("rawset(string, 'len', 1)")]
    [InlineData("table.insert(math, 1)")]
    [InlineData("setmetatable(cjson, nil)")]
    [InlineData("getmetatable('').__index = {}")]
    [InlineData("getmetatable('').__index.len = nil")]
    [InlineData("select(2, pairs(string)).len = nil")]
    [InlineData("select(2, next(getmetatable(''))).len = nil")]
    [InlineData("setmetatable({}, {__newindex = string}).len = 1")]
    [InlineData("loadstring('string = 1')()")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_script_cannot_change_what_others_see(string script)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.Contains("readonly table", await client.AskAsync("EVAL", script, "0"), StringComparison.Ordinal);
        Assert.Equal(":3\r\n", await client.AskAsync("EVAL", "return ('a'):len() + string.len('bc') + #math", "0"));
    }

    [Fact]
    public async Task The_rights_of_the_caller_hold_for_every_command()
    {
        using Callers callers = new(("wiki", "read,write", ["wiki:"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await server.ConnectAsync();
        await client.AskAsync("AUTH", "wiki-token");

        Assert.Equal("+OK\r\n", await client.AskAsync("EVAL", "return redis.call('set', 'wiki:a', 1)", "0"));
        foreach (var command in (string[])["'get', 'shop:a'", "'del', 'wiki:a'", "'flushall'"])
        {
            Assert.StartsWith("-NOPERM", await client.AskAsync("EVAL", $"redis.call({command})", "0"), StringComparison.Ordinal);
        }

        Assert.Contains(
            "not allowed",
            await client.AskAsync("EVAL", "redis.call('auth', 'wiki-token')", "0"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("EVAL_RO", "redis.call('del', 'a')")]
    [InlineData("EVAL_RO", "redis.call('expire', 'a', 5)")]
    [InlineData("EVAL_RO", "redis.call('flushdb')")]
    [InlineData("EVAL", "#!lua flags=no-writes\nredis.call('set', 'a', 1)")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_read_only_script_cannot_write(string command, string script)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.StartsWith(
            "-ERR Write commands are not allowed",
            await client.AskAsync(command, script, "0"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Scripts_of_many_clients_lose_no_change()
    {
        await using var server = await EmbeddedServer.StartAsync();
        const string Add = "local n = (redis.call('get', KEYS[1]) or 0) + 1 redis.call('set', KEYS[1], n) return n";

        var replies = await Task.WhenAll(
            Enumerable
                .Range(0, 32)
                .Select(async _ =>
                {
                    await using var client = await server.ConnectAsync();
                    return await client.AskAsync("EVAL", Add, "1", "count");
                })
        );

        Assert.Equal(Enumerable.Range(1, 32).Select(number => $":{number}\r\n").Order(), replies.Order());
    }
}

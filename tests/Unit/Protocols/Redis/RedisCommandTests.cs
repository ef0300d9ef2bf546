using Holdfast.Configuration;
using Holdfast.Storage;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Each command of a plain store, such as Kask's table, with its reply, byte for byte.</summary>
public sealed class RedisCommandTests
{
    /// <summary>Kask's table serves <c>SET NX</c> only for the key of a session.</summary>
    internal const string Session = "wiki:MWSession:4nhq0li165ve593kl0f2k3dkh9b7c1aa";

    private const string OtherSession = "wiki:MWSession:8gp77ugtra2gpb93rl810namo0d5e2bb";
    private const string Ok = "+OK\r\n";
    private const string Missing = "$-1\r\n";

    private static string NotOnKask(string what) =>
        $"-ERR Kask's table on Cassandra cannot serve {what}. Add a pattern for the key to cassandra.atomic_keys; "
        + "'holdfast status' says when one is not in force yet.\r\n";

    [Fact]
    public async Task Sessions_are_written_read_renewed_and_deleted()
    {
        await using var server = await StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await AssertAsync(client,
            ("GET k", Missing), ("EXISTS k", ":0\r\n"), ("TTL k", ":-2\r\n"), ("EXPIRE k 60", ":0\r\n"), ("GETEX k EX 60", Missing),
            ("SET k v", Ok), ("GET k", "$1\r\nv\r\n"), ("TTL k", ":-1\r\n"), ("exists k", ":1\r\n"),
            ("set k w ex 100", Ok), ("TTL k", ":100\r\n"), ("SET k w PX 1001", Ok), ("TTL k", ":2\r\n"),
            ("SETEX k 50 x", Ok), ("TTL k", ":50\r\n"), ("PSETEX k 49001 x", Ok), ("TTL k", ":50\r\n"),
            ("EXPIRE k 70", ":1\r\n"), ("TTL k", ":77\r\n"), ("PEXPIRE k 80000", ":1\r\n"), ("TTL k", ":88\r\n"),
            ("GETEX k EX 100", "$1\r\nx\r\n"), ("TTL k", ":110\r\n"), ("GETEX k", "$1\r\nx\r\n"),
            ("SETNX k y", ":0\r\n"), ("SET k y NX EX 5", Missing),
            ($"SET {Session} y ex 5 nx", Ok), ($"GET {Session}", "$1\r\ny\r\n"), ($"SETNX {OtherSession} z", ":1\r\n"),
            ("DEL k", ":1\r\n"), ("GET k", Missing), ($"UNLINK {OtherSession} {Session}", ":2\r\n"), ($"GET {Session}", Missing),
            ("SET k v", Ok), ("EXPIRE k 0", ":1\r\n"), ("GET k", Missing), ("SET k v", Ok), ("EXPIRE k -1", ":1\r\n"), ("GET k", Missing));
        Assert.Equal(2, server.Store.Count);
        Assert.All(server.Store.Keys, key => Assert.StartsWith("\0holdfast-logout/", key, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Handshakes_of_clients_are_answered()
    {
        await using var server = await StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await AssertAsync(client,
            ("PING", "+PONG\r\n"), ("PING x", "$1\r\nx\r\n"), ("ECHO x", "$1\r\nx\r\n"), ("SELECT 0", Ok),
            ("SELECT 1", "-ERR Kask's table on Cassandra has only database 0. "
                + "Run 'holdfast schema apply': it creates the table for the others, and for cassandra.atomic_keys.\r\n"),
            ("GET k", "-NODB this connection has no database, because its last SELECT was refused\r\n"), ("SELECT 0", Ok),
            ("CLIENT SETINFO LIB-NAME x", Ok), ("client setname x", Ok), ("HELLO 4", "-NOPROTO unsupported protocol version\r\n"),
            ("AUTH x", "-ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?\r\n"),
            ("AUTH default x", "+OK\r\n"),
            ("AUTH default x y", "-ERR syntax error\r\n"),
            ("AUTH DEFAULT x", "-WRONGPASS invalid username-password pair or user is disabled.\r\n"),
            ("HELLO 3 AUTH shop x", "-WRONGPASS invalid username-password pair or user is disabled.\r\n"));
        Assert.StartsWith("$", await client.AskAsync("INFO"));
        Assert.StartsWith("*14\r\n", await client.AskAsync("HELLO"));
        Assert.StartsWith("%7\r\n", await client.AskAsync("HELLO", "3", "SETNAME", "x"));
        await AssertAsync(client, ("GET k", "_\r\n"), ("HMGET k data", "*1\r\n_\r\n"), ("SET k v", Ok), ("SET k v NX", "_\r\n"));
        Assert.StartsWith("*14\r\n", await client.AskAsync("HELLO", "2"));
        await AssertAsync(client, ("GET x", Missing), ("QUIT", Ok));
        Assert.True(await client.IsClosedAsync());
    }

    [Fact]
    public async Task The_fields_of_NETs_cache_are_one_value()
    {
        await using var server = await StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        const string WrongType = "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
        await AssertAsync(client,
            ("HMGET k absexp sldexp data", "*3\r\n$-1\r\n$-1\r\n$-1\r\n"),
            ("HMSET k absexp -1 sldexp 6000000000 data v", Ok), ("TTL k", ":600\r\n"), ("EXPIRE k 600", ":1\r\n"), ("TTL k", ":660\r\n"),
            ("HMGET k absexp sldexp data", "*3\r\n$2\r\n-1\r\n$10\r\n6000000000\r\n$1\r\nv\r\n"),
            ("HMGET k sldexp other absexp", "*3\r\n$10\r\n6000000000\r\n$-1\r\n$2\r\n-1\r\n"),
            ("SET s v", Ok), ("HMGET s data", WrongType), ("SET s $6", Ok), ("HMGET s data", WrongType), ("DEL k s", ":2\r\n"),
            ("HMSET k a b", NotOnKask("other fields than absexp, sldexp and data of .NET's distributed cache, in this order")));
        Assert.Equal(Ok, await client.AskAsync("HMSET", "k", "absexp", "-1", "sldexp", "1", "data", ""));
        Assert.Equal("*1\r\n$0\r\n\r\n", await client.AskAsync("HMGET", "k", "data"));
        Assert.Equal("$6\r\nabsexp\r\n$2\r\n-1\r\n$6\r\nsldexp\r\n$1\r\n1\r\n$4\r\ndata\r\n$0\r\n\r\n", (await server.SendAsync("GET", TestServer.Base + "k")).Text);
    }

    [Fact]
    public async Task Refused_commands_say_why()
    {
        var options = Options();
        options.Limits.MaxKeyBytes = 5;
        options.Redis.MaxTtl = new SessionTtl(100_000);
        await using var server = await StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        const string NoNumber = "-ERR value is not an integer or out of range\r\n";
        const string LongTime = "-ERR the expire time is longer than limits.max_ttl (100000 seconds): raise that setting of Holdfast\r\n";
        const string Syntax = "-ERR syntax error\r\n";
        const string Arity = "-ERR wrong number of arguments for 'get' command\r\n";
        var otherOption = NotOnKask("the options XX, GET and KEEPTTL");
        await AssertAsync(client,
            ("GET", Arity), ("GET a b", Arity),
            ("WATCH k", NotOnKask("WATCH")), ("GETDEL k", NotOnKask("GETDEL")), ("INCR k", NotOnKask("INCR")),
            ("geopos k a", "-ERR unknown command 'geopos': Holdfast does not support GEOPOS\r\n"),
            ($"{new string('x', 99)}\r\n\u00ff k", $"-ERR unknown command '{new string('x', 32)}': Holdfast has only the commands for sessions\r\n"),
            ("a\r\n+OK k", "-ERR unknown command 'a__+OK': Holdfast has only the commands for sessions\r\n"),
            ("SET k v EX 0", "-ERR invalid expire time in 'set' command\r\n"), ("SETEX k -1 v", "-ERR invalid expire time in 'setex' command\r\n"),
            ("SET k v EX x", NoNumber), ("EXPIRE k 1.5", NoNumber), ("SET k v PX 99999999999999999999999", NoNumber),
            ("SET k v EX 100001", LongTime), ("EXPIRE k 100001", LongTime), ("PSETEX k 100000001 v", LongTime),
            ("SET k v EX", Syntax), ("GETEX k NX", Syntax), ("EXPIRE k 5 NX", NotOnKask("the options of EXPIRE")),
            ("SET k v XX", otherOption), ("SET k v KEEPTTL", otherOption), ("SET k v GET", otherOption),
            ("GET longer", Missing), ("SET longer v", "-ERR the key is longer than limits.max_key_bytes (5)\r\n"),
            ("scan 0", "-ERR Cassandra cannot serve SCAN in database 0, or during a move. Give that part of the application another database.\r\n"));
        Assert.Equal(0, server.Store.Count);
        await Eventually.TrueAsync(() => server.Log.Contains("cannot serve WATCH", StringComparison.Ordinal), "the refusal in the log");
        var metrics = (await server.AdminAsync("/metrics")).Text;
        Assert.Contains("holdfast_limit_hits_total{limit=\"max_ttl\"} 3", metrics);
        Assert.Contains("holdfast_limit_hits_total{limit=\"max_key_bytes\"} 1", metrics);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0holdfast-canary/x/y")]
    [InlineData("a\0")]
    [InlineData("\u00ff")]
    [InlineData("\u00c0\u0080")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_command_names_a_key_with_a_NUL_or_without_valid_UTF8(string key)
    {
        await using var server = await StartAsync();
        List<SessionKey> asked = [];
        server.Store.Asked = asked.Add;
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        foreach (var command in (string[][])[
            ["GET", key], ["GETEX", key], ["TTL", key], ["EXISTS", key], ["SET", key, "v"], ["SETNX", key, "v"], ["SETEX", key, "5", "v"], ["PSETEX", key, "5", "v"],
            ["EXPIRE", key, "5"], ["PEXPIRE", key, "5"], ["EXPIRE", key, "0"], ["DEL", key], ["DEL", "k", key], ["UNLINK", key], ["HMGET", key, "data"],
            ["HMSET", key, "absexp", "-1", "sldexp", "-1", "data", "v"]])
        {
            Assert.Equal(NotOnKask("a key that is empty, has a NUL or is not UTF-8"), await client.AskAsync(command));
        }

        Assert.Empty(asked);
        Assert.Equal(0, server.Store.Count);
    }

    internal static HoldfastOptions Options()
    {
        var options = TestServer.Options();
        options.Redis.ListenPort = 0;
        return options;
    }

    /// <summary>With a clock that stands still.</summary>
    internal static Task<TestServer> StartAsync(HoldfastOptions? options = null) => TestServer.StartAsync(options ?? Options(), new FakeTimeProvider());

    private static async Task AssertAsync(RedisSocket client, params (string Command, string Reply)[] expected)
    {
        foreach (var (command, reply) in expected)
        {
            Assert.Equal((command, reply), (command, await client.AskAsync(command.Split(' '))));
        }
    }
}

using Holdfast.Storage;
using Holdfast.Tests.Access;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What a client without the right token cannot do over Redis.</summary>
public sealed class RedisAccessTests
{
    private const string NoLogin = "-NOAUTH Authentication required\r\n";
    private const string Refused = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";
    private const string Ok = "+OK\r\n";

    [Fact]
    public async Task Before_the_login_every_command_is_refused()
    {
        using Callers callers = new(("wiki", "read,write,delete", []));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        List<SessionKey> asked = [];
        server.Store.Asked = asked.Add;

        foreach (var command in (string[])["GET k", "SET k v", "SETNX k v", "DEL k", "EXPIRE k 5", "EXPIRE k 0", "GETEX k", "HMGET k data", "TTL k", "PING", "ECHO x", "INFO", "HELLO 3", "EVAL x", "GET"])
        {
            Assert.Equal((command, NoLogin), (command, await client.AskAsync(command.Split(' '))));
        }

        foreach (var login in (string[])["AUTH guess", "AUTH wiki guess", "AUTH wiki-token wiki", "AUTH WIKI-TOKEN", "HELLO 3 AUTH wiki guess"])
        {
            Assert.Equal((login, Refused), (login, await client.AskAsync(login.Split(' '))));
        }

        Assert.Equal(NoLogin, await client.AskAsync("SET", "k", new string('x', 1_000_000)));
        Assert.Equal(NoLogin, await client.AskAsync("GET", "k"));
        Assert.Empty(asked);
        Assert.Equal(0, server.Store.Count);
        var metrics = (await server.AdminAsync("/metrics")).Text;
        Assert.Contains("code=\"401\",method=\"_OTHER\"} 22", metrics, StringComparison.Ordinal);
        Assert.DoesNotMatch("(?i)wiki-token|guess", server.Log);
        Assert.Equal(Ok, await client.AskAsync("QUIT"));
    }

    [Theory]
    [InlineData("AUTH wiki-token")]
    [InlineData("AUTH default wiki-token")]
    [InlineData("HELLO 2 AUTH default wiki-token SETNAME x")]
    public async Task A_login_counts_from_the_next_command_on(string login)
    {
        using Callers callers = new(("wiki", "read,write", []));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        await client.SendAsync(RedisSocket.Encode("SET", "k", "v") + RedisSocket.Encode(login.Split(' ')) + RedisSocket.Encode("SET", "k", "w") + RedisSocket.Encode("GET", "k"));

        Assert.Equal(NoLogin, await client.ReadReplyAsync());
        Assert.StartsWith(login[0] == 'A' ? Ok : "*14", await client.ReadReplyAsync(), StringComparison.Ordinal);
        Assert.Equal(Ok, await client.ReadReplyAsync());
        Assert.Equal("$1\r\nw\r\n", await client.ReadReplyAsync());
        Assert.Equal(Refused, await client.AskAsync("AUTH", "guess"));
        Assert.Equal(Ok, await client.AskAsync("SET", "large", new string('x', 500_000)));
    }

    [Theory]
    [InlineData("read", "GET k", "TTL k", "EXISTS k", "HMGET k data")]
    [InlineData("write", "SET k v", "SETEX k 5 v", "SETNX k v", "EXPIRE k 5", "SET k v NX", "HMSET k absexp -1 sldexp -1 data v")]
    [InlineData("delete", "DEL k", "UNLINK k", "EXPIRE k 0", "PEXPIRE k -1", "DEL k k2")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_command_needs_its_right_and_the_prefix_of_every_key(string right, params string[] commands)
    {
        string[] rights = ["read", "write", "delete"];
        using Callers callers = new(
            ("own", right, ["k"]), ("others", string.Join(',', rights.Where(one => one != right)), ["k"]), ("elsewhere", "read,write,delete", ["k2", "x"]));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        foreach (var command in commands)
        {
            foreach (var name in (string[])["others", "elsewhere"])
            {
                Assert.Equal(Ok, await client.AskAsync("AUTH", $"{name}-token"));
                Assert.Equal((command, $"-NOPERM this caller does not have the right to {right} this session\r\n"), (command, await client.AskAsync(command.Split(' '))));
            }

            Assert.Equal(Ok, await client.AskAsync("AUTH", "own-token"));
            Assert.DoesNotContain("NOPERM", await client.AskAsync(command.Split(' ')), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task GETEX_needs_the_rights_to_read_and_to_write()
    {
        using Callers callers = new(("reader", "read", []), ("writer", "write", []));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        foreach (var name in (string[])["reader", "writer"])
        {
            await client.AskAsync("AUTH", $"{name}-token");
            Assert.StartsWith("-NOPERM", await client.AskAsync("GETEX", "k", "EX", "5"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_client_that_does_not_log_in_within_ten_seconds_is_disconnected()
    {
        FakeTimeProvider time = new();
        using Callers callers = new(("wiki", "read", []));
        await using var server = await TestServer.StartAsync(callers.ApplyTo(RedisCommandTests.Options()), time);
        await using var stranger = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(NoLogin, await stranger.AskAsync("PING"));
        Assert.Equal(Ok, await client.AskAsync("AUTH", "wiki-token"));

        time.Advance(TimeSpan.FromSeconds(10));

        Assert.True(await stranger.IsClosedAsync());
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));
    }

    [Fact]
    public async Task A_removed_token_ends_on_open_connections()
    {
        using Callers callers = new(("old", "read", []));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(Ok, await client.AskAsync("AUTH", "old-token"));

        callers.Write(("new", "read", []));
        server.Server.Reload();

        Assert.Equal(NoLogin, await client.AskAsync("GET", "k"));
        Assert.Equal(Ok, await client.AskAsync("AUTH", "new-token"));
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "k"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_hundred_thousand_guesses_lock_nobody_out_and_do_not_fill_the_log()
    {
        const int Rounds = 100;
        const int GuessesPerRound = 1000;
        using Callers callers = new(("wiki", "read,write", []));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var attacker = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        Assert.Equal(Ok, await client.AskAsync("AUTH", "wiki-token"));
        Assert.Equal(Ok, await client.AskAsync("SET", "k", "v"));
        var logged = server.Log.Length;

        for (var round = 0; round < Rounds; round++)
        {
            await attacker.SendAsync(string.Concat(Enumerable.Range(round * GuessesPerRound, GuessesPerRound).Select(guess => RedisSocket.Encode("AUTH", $"wiki-{guess}"))));
            Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GET", "k"));
            for (var guess = 0; guess < GuessesPerRound; guess++)
            {
                Assert.Equal(Refused, await attacker.ReadReplyAsync());
            }
        }

        Assert.Equal(Ok, await attacker.AskAsync("AUTH", "wiki-token"));
        Assert.InRange(server.Log.Length - logged, 0, 10_000);
    }
}

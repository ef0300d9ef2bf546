using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Tests.Access;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The commands for tools and handshakes. Most tests use a plain store, because all of these commands work there.</summary>
public sealed class ToolCommandTests
{
    [Theory]
    [InlineData("ROLE", "*3 $6 master :0 *0")]
    [InlineData("CLIENT ID", ":1")]
    [InlineData("CLIENT GETNAME", "$-1")]
    [InlineData("CLIENT ID 1", "-ERR wrong number of arguments for 'client|id' command")]
    [InlineData("CLIENT SETNAME a\nb", "-ERR Client names cannot contain spaces, newlines or special characters.")]
    [InlineData("HELLO x", "-ERR Protocol version is not an integer or out of range")]
    [InlineData("HELLO 3 SETNAME", "-ERR Syntax error in HELLO option 'SETNAME'")]
    [InlineData("CONFIG GET MAXMEMORY* maxmemory", "*4 $9 maxmemory $1 0 $16 maxmemory-policy $10 noeviction")]
    [InlineData("CONFIG GET slowlog*", "*4 $23 slowlog-log-slower-than $2 -1 $15 slowlog-max-len $1 0")]
    [InlineData("SLOWLOG GET 0", "*0")]
    [InlineData("CONFIG GET databases", "*2 $9 databases $1 1")]
    [InlineData("COMMAND LIST FILTERBY PATTERN ECH?", "*1 $4 echo")]
    [InlineData("COMMAND LIST x", "-ERR syntax error")]
    [InlineData("COMMAND INFO madeup ping", "*2 $-1 *10 $4 ping :-1 *0 :0 :0 :0 *0 *0 *0 *0")]
    [InlineData("COMMAND GETKEYS MSET a 1 b 2", "*2 $1 a $1 b")]
    [InlineData("COMMAND GETKEYS LMPOP 1 a LEFT", "*1 $1 a")]
    [InlineData("COMMAND GETKEYS PING a", "-ERR The command has no key arguments")]
    [InlineData("COMMAND GETKEYS GET a b", "-ERR Invalid number of arguments specified for command")]
    [InlineData("COMMAND DOCS get madeup", "*2 $3 get *4 $7 summary $33 See https://redis.io/commands/get $5 group $7 strings")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_command_for_tools_is_answered(string command, string reply)
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        Assert.Equal(reply, await AskAsync(client, command));
    }

    [Fact]
    public async Task The_descriptions_of_commands_follow_from_the_rows()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        Assert.Equal($":{CommandTable.All.Count}", await AskAsync(client, "COMMAND COUNT"));
        Assert.StartsWith($"*{CommandTable.All.Count} *10 ", await AskAsync(client, "COMMAND"));
        Assert.StartsWith("*1 *10 $3 get :2 *1 +readonly :1 :1 :1 *1 +@read ", await AskAsync(client, "COMMAND INFO get"));
        Assert.StartsWith("*1 *10 $4 mset :-3 *1 +write :1 :-1 :2 *1 +@write ", await AskAsync(client, "COMMAND INFO mset"));
        Assert.StartsWith("*1 *10 $5 lmpop :-4 *2 +write +movablekeys :0 :0 :0 ", await AskAsync(client, "COMMAND INFO lmpop"));
    }

    [Fact]
    public async Task A_connection_keeps_its_names_and_knows_the_time()
    {
        FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_250));
        await using var server = await TestServer.StartAsync(RedisCommandTests.Options(), time);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await AskAsync(client, "HELLO 2 SETNAME shop");
        await AskAsync(client, "CLIENT SETINFO lib-name predis");

        Assert.Equal("$4 shop", await AskAsync(client, "CLIENT GETNAME"));
        Assert.Matches(@"id=1 addr=127\.0\.0\.1:\d+ .*name=shop .* lib-name=predis ", await AskAsync(client, "CLIENT INFO"));
        Assert.StartsWith("-ERR the name of a client", await AskAsync(client, $"CLIENT SETNAME {new string('n', 1025)}"));
        Assert.StartsWith("-ERR Syntax error", await AskAsync(client, "HELLO 2 SETNAME wiki x"));
        Assert.Equal("$4 wiki", await AskAsync(client, "CLIENT GETNAME"));
        Assert.Equal("+OK", await AskAsync(client, "CLIENT SETNAME "));
        Assert.Equal("$-1", await AskAsync(client, "CLIENT GETNAME"));
        Assert.Equal("*2 $10 1800000000 $6 250000", await AskAsync(client, "TIME"));
    }

    [Fact]
    public async Task Info_counts_clients_commands_hits_and_keys()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await using (var other = await server.ConnectAsync())
        {
            foreach (
                var command in (string[])
                    ["SET a 1", "SETEX b 9000 1", "INCR a", "GET a", "GET x", "MGET a b y", "SELECT 3", "SET c 1"]
            )
            {
                await AskAsync(other, command);
            }

            var info = await client.AskAsync("INFO", "all");

            Assert.Contains("\nredis_version:7.0.15\r\n", info);
            Assert.Contains("\nconnected_clients:2\r\n", info);
            Assert.Contains("\nnumber_of_cached_scripts:0\r\n", info);
            Assert.Contains("\ntotal_connections_received:2\r\ntotal_commands_processed:8\r\n", info);
            Assert.Contains("\nkeyspace_hits:3\r\nkeyspace_misses:2\r\n", info);
            Assert.Contains("\ncmdstat_get:calls=2,usec=", info);
            Assert.Contains("\n# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=0\r\ndb3:keys=1,expires=0,avg_ttl=0\r\n", info);
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("INFO", "clients")).Contains("connected_clients:1\r"),
            "one client"
        );
    }

    [Fact]
    public async Task Info_has_the_subscriptions_errors_and_memory_that_agents_chart()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await using var subscriber = await server.ConnectAsync();
        foreach (var command in (string[])["SUBSCRIBE a", "SUBSCRIBE b", "PSUBSCRIBE c*"])
        {
            await AskAsync(subscriber, command);
        }

        foreach (var command in (string[])["INCR a", "SET a text", "INCR a"])
        {
            await AskAsync(client, command);
        }

        var info = await client.AskAsync("INFO", "all");

        Assert.Contains("\npubsub_channels:2\r\npubsub_patterns:1\r\n", info);
        Assert.Matches(@"\ncmdstat_incr:calls=2,.*,rejected_calls=0,failed_calls=1\r", info);
        Assert.Matches(@"\nused_memory_peak:[1-9]\d+\r\nused_memory_peak_human:[\d.]+M\r", info);
        Assert.Matches(@"\ninstantaneous_ops_per_sec:\d+\r", info);
        Assert.Contains("\nrejected_connections:0\r", info);
    }

    [Fact]
    public async Task Info_counts_the_bytes_and_the_errors_of_all_clients_also_after_they_have_left()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await using (var other = await server.ConnectAsync())
        {
            await other.AskAsync("ECHO", new string('x', 10_000));
            await other.AskAsync("MADEUP");
            await other.AskAsync("GET");
            await other.AskAsync("EVAL", "return redis.error_reply('hunter2 is no code')", "0");
            foreach (var command in (string[])["MULTI", "SET text a", "HSET text a 1", "EXEC"])
            {
                await AskAsync(other, command);
            }
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("INFO", "clients")).Contains("connected_clients:1\r"),
            "one client"
        );
        var before = await client.AskAsync("INFO", "stats");
        var after = await client.AskAsync("INFO", "stats");

        Assert.True(Field(before, "total_net_input_bytes") > 10_000 && Field(before, "total_net_output_bytes") > 10_000, before);
        Assert.Equal("*2\r\n$4\r\nINFO\r\n$5\r\nstats\r\n".Length, Growth("total_net_input_bytes"));
        Assert.Equal(before.Length, Growth("total_net_output_bytes"));
        Assert.Equal(4, Field(after, "total_error_replies"));
        Assert.Contains("\nerrorstat_ERR:count=3\r\nerrorstat_WRONGTYPE:count=1\r\n", await client.AskAsync("INFO"));

        long Growth(string name) => Field(after, name) - Field(before, name);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Ex")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Info_counts_each_expired_key_once_and_no_key_that_was_renewed_or_deleted(string? keyEvents)
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.NotifyKeyspaceEvents = keyEvents, time);
        await using var client = await server.ConnectAsync();
        string[] commands =
        [
            "SETEX a 5 1",
            "SETEX b 5 1",
            "SETEX c 5 1",
            "SETEX d 5 1",
            "EXPIRE b 9000",
            "SETEX c 9000 2",
            "DEL d",
        ];
        foreach (var command in (string[])[.. commands, "SELECT 3", "SETEX a 20 1"])
        {
            await AskAsync(client, command);
        }

        foreach (var (seconds, expired) in ((int, long)[])[(1, 0), (9, 1), (1, 1), (20, 2), (1, 2)])
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            await AskAsync(client, "GET a"); // with key events, it removes the expired key
            await Eventually.TrueAsync(async () => await ReadExpiredAsync() >= expired, $"{expired} expired keys");
            Assert.Equal(expired, await ReadExpiredAsync());
        }

        async Task<long> ReadExpiredAsync() => Field(await client.AskAsync("INFO", "stats"), "expired_keys");
    }

    [Fact]
    public void The_rate_of_commands_is_that_since_the_last_reading()
    {
        CounterRate rate = new();

        Assert.Equal(10, rate.Read(100, TimeSpan.FromSeconds(10)));
        Assert.Equal(10, rate.Read(101, TimeSpan.FromSeconds(10.001)));
        Assert.Equal(50, rate.Read(200, TimeSpan.FromSeconds(12)));
    }

    [Theory]
    [InlineData("INFO", "Server Clients Memory Persistence Stats Replication CPU Errorstats Cluster")]
    [InlineData("INFO REPLICATION commandstats keyspace", "Replication Commandstats")]
    [InlineData("INFO madeup", "")]
    public async Task Info_has_the_sections_that_were_asked_for_and_a_plain_store_has_no_keyspace(string command, string sections)
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        var info = await AskAsync(client, command);

        Assert.Equal(sections, string.Join(' ', Regex.Matches(info, @"# (\w+)").Select(match => match.Groups[1].Value)));
    }

    [Theory]
    [InlineData("CONFIG GET replica-read-only", "*0", 0)]
    [InlineData("CLUSTER NODES", "-ERR This instance has cluster support disabled", 0)]
    [InlineData("SENTINEL MASTERS", "-ERR unknown command 'SENTINEL'", 0)]
    [InlineData("CLIENT MAINT_NOTIFICATIONS ON", "-ERR unknown subcommand 'MAINT_NOTIFICATIONS'. Try CLIENT HELP.", 0)]
    [InlineData("SUBSCRIBE __Booksleeve_MasterChanged", "-ERR Cassandra cannot serve SUBSCRIBE", 0)]
    [InlineData("GET __Booksleeve_TieBreak", "-NOPERM", 0)]
    [InlineData("SLOWLOG GET 1", "*0", 0)]
    [InlineData("LATENCY LATEST", "*0", 0)]
    [InlineData("MODULE LIST", "*0", 0)]
    [InlineData("CONFIG SET maxmemory 1", "-ERR CONFIG SET can change only notify-keyspace-events", 1)]
    [InlineData("CLIENT TRACKING ON", "-ERR Holdfast allows no client-side caching", 1)]
    [InlineData("CLIENT TRACKING ON OPTIN BCAST", "-ERR Holdfast allows no client-side caching", 1)]
    [InlineData("CLIENT TRACKING ON OPTIN", "+OK", 0)]
    [InlineData("SUBSCRIBE wiki:news", "-ERR Cassandra cannot serve SUBSCRIBE, because", 1)]
    [InlineData("XADD news * a b", "-ERR unknown command 'XADD'", 1)]
    [InlineData("GET shop:1", "-NOPERM", 1)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task What_libraries_probe_is_no_refusal_but_what_an_application_needs_is(
        string command,
        string reply,
        int refusals
    )
    {
        using Callers callers = new(("wiki", "read,write,delete", ["wiki:"]));
        await using var server = await RedisCommandTests.StartAsync(callers.ApplyTo(RedisCommandTests.Options()));
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await client.PipelineAsync("AUTH wiki-token", "CLIENT SETNAME web1"); // as StackExchange.Redis begins

        Assert.StartsWith(reply, await AskAsync(client, command));

        var counts = Regex.Matches((await server.AdminAsync("/metrics")).Text, @"holdfast_refusals_total\{.*\} (\d+)");
        Assert.NotEmpty(counts);
        Assert.Equal(refusals, counts.Sum(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)));
    }

    private static long Field(string info, string name) =>
        long.Parse(Regex.Match(info, $@"\n{name}:(\d+)\r").Groups[1].Value, CultureInfo.InvariantCulture);

    /// <summary>Returns the reply on one line.</summary>
    private static async Task<string> AskAsync(RedisSocket client, string command) =>
        (await client.AskAsync(command.Split(' '))).TrimEnd().Replace("\r\n", " ");
}

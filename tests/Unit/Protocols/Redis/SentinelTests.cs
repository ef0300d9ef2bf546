using System.Buffers;
using System.Net;
using System.Text;
using Holdfast.Limiting;
using Holdfast.Protocols.Redis.Sentinel;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Proxying;
using Holdfast.Storage.Contract;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary><c>redis.sentinel_port</c>, and clients that look for a Sentinel or a cluster elsewhere.</summary>
public sealed class SentinelTests
{
    private const string WhoIsPrimary = "SENTINEL get-master-addr-by-name mymaster";

    private readonly List<Refusal> _refusals = [];
    private readonly SentinelDialog _dialog;

    public SentinelTests() => _dialog = new(new("mymaster", new DnsEndPoint("10.0.0.1", 6379), _refusals.Add), close: () => { });

    [Theory]
    [InlineData(WhoIsPrimary, "*2 $8 10.0.0.1 $4 6379 ")]
    [InlineData("SENTINEL MASTERS", "*1 *18 $4 name $8 mymaster $2 ip $8 10.0.0.1 $4 port $4 6379 ")]
    [InlineData("sentinel master mymaster", "*18 $4 name $8 mymaster ")]
    [InlineData("SENTINEL sentinels mymaster", "*0 ")]
    [InlineData("SENTINEL replicas mymaster", "*0 ")]
    [InlineData("SENTINEL slaves mymaster", "*0 ")]
    [InlineData("ROLE", "*2 $8 sentinel *1 $8 mymaster ")]
    [InlineData("AUTH any password", "+OK ")]
    [InlineData("GET __Booksleeve_TieBreak", "-ERR unknown command 'GET'")]
    [InlineData("CONFIG GET timeout", "-ERR unknown command 'CONFIG'")]
    public void It_answers_as_the_only_Sentinel_of_its_server(string command, string reply)
    {
        Assert.StartsWith(reply, Ask(command), StringComparison.Ordinal);
        Assert.Empty(_refusals);
    }

    [Theory]
    [InlineData("SENTINEL get-master-addr-by-name shop", "*-1 ", "another name than redis.sentinel_name")]
    [InlineData("SENTINEL master shop", "-ERR No such master", "another name than redis.sentinel_name")]
    [InlineData("SENTINEL failover mymaster", "-ERR unknown subcommand", "cannot be managed")]
    [InlineData("SET k v", "-ERR unknown command 'SET'", "commands for sessions")]
    public void A_client_with_wrong_settings_is_reported(string command, string reply, string cause)
    {
        Assert.StartsWith(reply, Ask(command), StringComparison.Ordinal);
        Assert.Contains(cause, Assert.Single(_refusals).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void Subscriptions_are_confirmed_in_both_protocols_and_limited()
    {
        Assert.Equal("*3 $9 subscribe $14 +switch-master :1 *3 $9 subscribe $1 a :2 ", Ask("SUBSCRIBE +switch-master a"));
        Assert.Equal("*2 $4 pong $0  ", Ask("PING"));
        Assert.Contains("$4 mode $8 sentinel", Ask("HELLO 3"), StringComparison.Ordinal);
        Assert.Equal(">3 $10 psubscribe $1 * :3 ", Ask("PSUBSCRIBE *"));
        Assert.Equal(">3 $11 unsubscribe $14 +switch-master :2 >3 $11 unsubscribe $1 a :1 ", Ask("UNSUBSCRIBE"));
        Assert.Equal(">3 $11 unsubscribe _ :1 ", Ask("UNSUBSCRIBE"));
        Assert.StartsWith(
            "-ERR a connection",
            Ask($"SUBSCRIBE {string.Join(' ', Enumerable.Range(0, 32))}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task An_instance_and_a_proxy_each_name_their_own_port()
    {
        await using var instance = await EmbeddedServer.StartAsync(options => options.Redis.SentinelPort = 0);
        var behind = instance.Server.RedisAddress!;
        using LogCapture log = new();
        var options = Reading.Options(
            $"{{proxy.to: ['{behind.Authority}'], redis: {{listen_port: 0, sentinel_port: 0}}, admin.listen_port: 0}}"
        );
        await using ProxyServer proxy = new(options, TimeProvider.System, log);
        await proxy.StartAsync(CancellationToken.None);

        Assert.Equal(AddressReply("127.0.0.1", behind.Port), await AskAsync(instance.Server.SentinelAddress!, WhoIsPrimary));
        Assert.Equal(AddressReply("127.0.0.1", proxy.Addresses[0].Port), await AskAsync(proxy.SentinelAddress!, WhoIsPrimary));
    }

    [Fact]
    public async Task An_instance_names_its_announced_address_once_its_storage_has_answered()
    {
        var options = RedisCommandTests.Options();
        (options.Redis.SentinelPort, options.Redis.SentinelAnnounce) = (0, "store1.test:7000");
        await using var server = await TestServer.StartAsync(options, storageReady: false);
        await using var early = await RedisSocket.ConnectAsync(new($"redis://{server.Server.SentinelAddress}"));
        await early.SendAsync("HELLO 3\r\n");
        Assert.True(await early.IsClosedAsync());

        server.Store.Readiness = Storage.StoreHealth.Healthy;

        Assert.Equal(AddressReply("store1.test", 7000), await AskAsync(server.Server.SentinelAddress!, WhoIsPrimary));
    }

    [Fact]
    public async Task An_instance_wants_clients_in_its_drain_but_not_out_of_the_pool()
    {
        MemoryStore store = new(TimeProvider.System);
        var health = TestInstance.CreateHealth(store, TimeProvider.System, NullLogger.Instance);
        health.BeginDraining();
        Assert.True(await health.WantsClientsAsync());

        health.LeftPool = "another instance can read";

        Assert.False(await health.WantsClientsAsync());
    }

    [Fact]
    public async Task A_command_may_arrive_in_parts_but_not_beyond_the_limit()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.SentinelPort = 0);
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{server.Server.SentinelAddress}"));

        await client.SendAsync("PING\r\n*2\r\n$4\r\nPING\r\n$2\r\nh");
        Assert.Equal("+PONG\r\n", await client.ReadReplyAsync());
        await client.SendAsync("i\r\n");
        Assert.Equal("$2\r\nhi\r\n", await client.ReadReplyAsync());
        await client.SendAsync(new string('x', 2048));

        Assert.StartsWith("-ERR Protocol error: too long", await client.ReadReplyAsync(), StringComparison.Ordinal);
        Assert.True(await client.IsClosedAsync());
    }

    [Theory]
    [InlineData("PING", WhoIsPrimary, "needs a Sentinel")]
    [InlineData("PING", "SENTINEL MASTERS", "needs a Sentinel")]
    [InlineData("CLIENT SETINFO LIB-NAME SE.Redis", "SENTINEL MASTERS", null)]
    [InlineData("CLIENT SETNAME web1", "CLUSTER SLOTS", "needs Redis Cluster")]
    [InlineData("CLIENT SETINFO LIB-NAME Lettuce", "CLUSTER NODES", "needs Redis Cluster")]
    [InlineData("CLIENT SETINFO LIB-NAME rueidis", "CLUSTER SLOTS", null)]
    [InlineData("CLIENT SETINFO LIB-NAME SE.Redis-DC", "CLUSTER SLOTS", null)]
    [InlineData("PING", "CLUSTER INFO", null)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_the_Redis_port_a_need_shows_in_the_status_and_a_probe_does_not(
        string first,
        string command,
        string? cause
    )
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.StartsWith("-ERR", (await client.PipelineAsync(first, command))[1], StringComparison.Ordinal);

        var status = await server.ReadStatusAsync();
        Assert.Equal(cause is not null, status.Contains(cause ?? "it needs", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("redis: {socket: /s, sentinel_port: 26379}", "given without redis.listen_port")]
    [InlineData("redis: {listen_port: 6379, sentinel_port: 6379}", "need a port each")]
    public void The_Sentinel_port_needs_a_Redis_port_beside_it(string yaml, string error) =>
        Assert.Contains(error, Assert.Single(Reading.Problems(yaml)), StringComparison.Ordinal);

    private static string AddressReply(string host, int port) => RedisSocket.Encode(host, $"{port}");

    private static async Task<string> AskAsync(IPEndPoint sentinel, string command)
    {
        await using var client = await RedisSocket.ConnectAsync(new($"redis://{sentinel}"));
        return await client.AskAsync(command.Split(' '));
    }

    /// <summary>The reply has spaces for its line ends.</summary>
    private string Ask(string command)
    {
        ArrayBufferWriter<byte> output = new();
        _dialog.Answer(Arguments.Of(command.Split(' ')), output);
        return Encoding.Latin1.GetString(output.WrittenSpan).Replace("\r\n", " ", StringComparison.Ordinal);
    }
}

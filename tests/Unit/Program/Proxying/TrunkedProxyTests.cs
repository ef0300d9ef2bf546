using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Holdfast.Proxying;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Http;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Proxying;

/// <summary>A real proxy and a real instance, with a network between them that counts and silences connections.</summary>
public sealed class TrunkedProxyTests : IAsyncDisposable
{
    private readonly LogCapture _log = new();
    private readonly TcpListener _network = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<Cable> _cables = [];
    private readonly List<IAsyncDisposable> _running = [];
    private ProxyServer _proxy = null!;

    private List<Cable> Trunks => [.. _cables.Where(cable => cable.IsTrunk)];

    public async ValueTask DisposeAsync()
    {
        _network.Dispose();
        foreach (var one in Enumerable.Reverse(_running))
        {
            await one.DisposeAsync();
        }

        _log.Dispose();
    }

    [Fact]
    public async Task Many_clients_share_a_few_connections_and_each_keeps_its_own_state()
    {
        await StartAsync();

        var replies = await Task.WhenAll(
            Enumerable
                .Range(0, 16)
                .Select(async number =>
                {
                    var client = await ConnectAsync();
                    await client.PipelineAsync($"SELECT {number}", $"SET a {number + 10}");
                    return await client.AskAsync("GET", "a");
                })
        );

        Assert.Equal(Enumerable.Range(10, 16).Select(number => $"$2\r\n{number}\r\n"), replies);
        Assert.InRange(Trunks.Count, 1, 15);
    }

    [Fact]
    public async Task A_client_that_reads_no_replies_holds_up_no_other()
    {
        await StartAsync();
        var value = new string('x', 500_000);
        var quick = await ConnectAsync();
        await quick.AskAsync("SET", "large", value);

        // Each trunk gets at least one of them.
        for (var count = 0; count < 4; count++)
        {
            await (await ConnectAsync()).SendAsync(string.Concat(Enumerable.Repeat("GET large\r\n", 100)));
        }

        for (var count = 1; count <= 200; count++)
        {
            Assert.Equal($":{count}\r\n", await quick.AskAsync("INCR", "n"));
        }

        Assert.Equal($"${value.Length}\r\n{value}\r\n", await quick.AskAsync("GET", "large"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_trunk_that_a_firewall_has_forgotten_is_replaced_and_a_counter_counts_once()
    {
        await StartAsync();
        var client = await ConnectAsync();
        await client.AskAsync("INCR", "n");

        Trunks.ForEach(trunk => trunk.IsSilent = true);

        Assert.Equal(":2\r\n", await client.AskAsync("INCR", "n"));
    }

    [Fact]
    public async Task Each_link_needs_its_own_login()
    {
        await StartAsync(options => options.Redis.Password = "a password of the application");
        var (known, stranger) = (await ConnectAsync(), await ConnectAsync());

        Assert.Equal("+OK\r\n", await known.AskAsync("AUTH", "a password of the application"));

        Assert.StartsWith("-NOAUTH", await stranger.AskAsync("GET", "a"), StringComparison.Ordinal);
        Assert.Equal("$-1\r\n", await known.AskAsync("GET", "a"));
    }

    [Fact]
    public async Task The_links_of_a_trunk_count_against_the_limit_of_connections()
    {
        await using var instance = await EmbeddedServer.StartAsync(options => options.Limits.MaxConnections = 3);
        using TcpClient peer = new();
        await peer.ConnectAsync(IPAddress.Loopback, instance.Server.RedisAddress!.Port, TestContext.Current.CancellationToken);
        var (stream, received) = (peer.GetStream(), new byte[8]);
        await stream.WriteAsync("PROXY TRUNK\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        await stream.ReadExactlyAsync(received.AsMemory(0, 5), TestContext.Current.CancellationToken);

        byte[] opens = [1, 0, 0, 0, 0, 0, 0, 1, 2, 0, 0, 0, 0, 0, 0, 1, 3, 0, 0, 0, 0, 0, 0, 1];
        await stream.WriteAsync(opens, TestContext.Current.CancellationToken);
        await stream.ReadExactlyAsync(received, TestContext.Current.CancellationToken);

        Assert.Equal([3, 0, 0, 0, 0, 0, 0, 4], received); // the close of the third
    }

    [Fact]
    public async Task A_client_of_the_proxy_cannot_turn_its_link_into_a_trunk()
    {
        await StartAsync();
        var client = await ConnectAsync();

        Assert.StartsWith("-ERR", await client.AskAsync("PROXY", "TRUNK"), StringComparison.Ordinal);
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "a"));
    }

    private async Task StartAsync(Action<Holdfast.Configuration.HoldfastOptions>? change = null)
    {
        var instance = await EmbeddedServer.StartAsync(change);
        _running.Add(instance);
        _network.Start();
        _ = ForwardAsync(instance.Server.RedisAddress!.Port);
        _proxy = new(
            Reading.Options($"proxy.to: ['{_network.LocalEndpoint}']\nredis.listen_port: 0\nadmin.listen_port: 0\n"),
            TimeProvider.System,
            _log
        );
        _running.Add(_proxy);
        await _proxy.StartAsync(CancellationToken.None);
    }

    private async Task<RedisSocket> ConnectAsync()
    {
        var client = await RedisSocket.ConnectAsync(_proxy.Addresses[0]);
        lock (_running)
        {
            _running.Add(client);
        }

        return client;
    }

    private async Task ForwardAsync(int port)
    {
        while (true)
        {
            Cable cable = new();
            _ = cable.RunAsync(await _network.AcceptTcpClientAsync(), port);
            _cables.Enqueue(cable);
        }
    }

    private sealed class Cable
    {
        public bool IsTrunk { get; private set; }

        public bool IsSilent { get; set; }

        public async Task RunAsync(TcpClient proxy, int port)
        {
            using (proxy)
            using (TcpClient instance = new() { NoDelay = true })
            {
                proxy.NoDelay = true;
                await instance.ConnectAsync(IPAddress.Loopback, port);
                await Task.WhenAny(CopyAsync(proxy, instance), CopyAsync(instance, proxy));
            }
        }

        private async Task CopyAsync(TcpClient from, TcpClient to)
        {
            var buffer = new byte[64 * 1024];
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var count)
            {
                IsTrunk |= buffer.AsSpan(0, count).EndsWith("TRUNK\r\n"u8);
                await to.GetStream().WriteAsync(buffer.AsMemory(0, IsSilent ? 0 : count));
            }
        }
    }
}

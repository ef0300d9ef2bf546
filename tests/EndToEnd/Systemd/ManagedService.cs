using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>The configuration of a service, and what its clients see.</summary>
internal sealed class ManagedService : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public ManagedService() => Configure();

    public string Folder => _folder.Path;

    public int HttpPort { get; private set; } = Ports.Free();

    public int RedisPort { get; } = Ports.Free();

    public void Dispose() => _folder.Dispose();

    public static async Task<bool> IsRefusedAsync(int port, string address = "127.0.0.1")
    {
        using TcpClient client = new();
        try
        {
            await client.ConnectAsync(IPAddress.Parse(address), port);
            return false;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }

    /// <summary>Starts the service, and waits until the new process serves.</summary>
    public static async Task ServeAsync(IServiceManager manager)
    {
        int before = CountStarts();
        await manager.StartAsync();
        await Eventually.TrueAsync(() => CountStarts() > before, "a process that serves");

        int CountStarts() => Regex.Count(manager.Log, "Serving sessions at");
    }

    /// <summary>Writes the configuration for the next process.</summary>
    public void Configure(string redisAddress = "127.0.0.1", string data = "data", string more = "", int adminPort = 0) =>
        _folder.Write(
            "holdfast.yaml",
            $$"""
            base_uri: /
            listen_address: 127.0.0.1
            listen_port: {{HttpPort}}
            http.enabled: true
            redis: {listen_address: {{redisAddress}}, listen_port: {{RedisPort}}}
            admin: {listen_port: {{adminPort}}, socket: admin.sock}
            shutdown: {drain: 0s, timeout: 5m}
            storage.embedded: {path: {{data}}, min_free_bytes: 0}
            {{more}}
            """
        );

    /// <summary>Sends a request to each port while no process runs. The next process must answer both.</summary>
    public async Task AssertClientsWaitAsync(IServiceManager manager, bool isCrash, Func<Task>? meanwhile = null)
    {
        await using (RedisSocket writer = await ConnectAsync(RedisPort))
        {
            Assert.Equal("+OK\r\n", await writer.AskAsync("SET", "session", "alice"));
        }

        await manager.EndProcessAsync(isCrash);
        await using RedisSocket redis = await ConnectAsync(RedisPort);
        await using RedisSocket http = await ConnectAsync(HttpPort);
        await redis.SendAsync(RedisSocket.Encode("GET", "session"));
        await http.SendAsync("GET /session HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
        await (meanwhile?.Invoke() ?? Task.CompletedTask);

        await ServeAsync(manager);

        Assert.Equal("$5\r\nalice\r\n", await redis.ReadReplyAsync());
        Assert.Equal("HTTP/1.1 200 OK\r\n", await http.ReadReplyAsync());
    }

    /// <summary>Changes the port of HTTP, and the address of Redis to one that overlaps the old one.</summary>
    public async Task AssertChangesTakeEffectAsync(IServiceManager manager)
    {
        (int oldPort, HttpPort) = (HttpPort, Ports.Free());
        Configure(redisAddress: "0.0.0.0", more: "redis.protected_mode: false");
        Assert.True(await IsRefusedAsync(RedisPort, "127.0.0.2"));

        await manager.EndProcessAsync(isCrash: false);
        await ServeAsync(manager);

        Assert.True(await IsRefusedAsync(oldPort));
        Assert.False(await IsRefusedAsync(HttpPort));
        Assert.False(await IsRefusedAsync(RedisPort, "127.0.0.2"));
        Assert.Contains($"Closed the port 127.0.0.1:{oldPort} of the previous process", manager.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("Address already in use", manager.Log, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Restarts with a data folder that cannot be opened. A client that waits must lose its connection.</summary>
    public async Task AssertFailedStartEndsWaitingAsync(IServiceManager manager)
    {
        Configure(data: _folder.Write("not-a-folder", ""));
        await manager.EndProcessAsync(isCrash: false);
        await using RedisSocket waiting = await ConnectAsync(HttpPort);

        await manager.StartAsync();

        Assert.True(await waiting.IsClosedAsync());
        await WaitUntilRefusedAsync();
    }

    public Task WaitUntilRefusedAsync() =>
        Eventually.TrueAsync(async () => await IsRefusedAsync(HttpPort) && await IsRefusedAsync(RedisPort), "closed ports");

    private static Task<RedisSocket> ConnectAsync(int port) => RedisSocket.ConnectAsync(new Uri($"tcp://127.0.0.1:{port}"));
}

using System.Net;
using System.Net.Sockets;
using Holdfast.Health;
using Holdfast.Hosting;
using Holdfast.Storage.Contract;
using Holdfast.Tests.Health;
using Holdfast.Tests.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>What happens to the connections of an instance that has left the pool.</summary>
public sealed class OpenConnectionsTests : IDisposable
{
    private const string Reason = "another instance can read";

    private readonly FakeTimeProvider _time = new();
    private readonly TemporaryFolder _folder = new();
    private readonly MeasuredMeters _meters = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ServiceHealth _health;
    private readonly Doors _doors;

    public OpenConnectionsTests()
    {
        MemoryStore store = new(_time);
        _health = TestInstance.CreateHealth(store, _time, NullLogger.Instance);
        _doors = TestInstance.OpenDoors(TestServer.Options(), store, _health, _meters, _time, NullLogger.Instance);
        _ = _doors.RedisConnections.WatchAsync(_stopping.Token);
    }

    [Fact]
    public async Task An_old_connection_is_closed_at_once_and_a_new_one_after_a_tenth_of_a_second()
    {
        await using var old = await ConnectAsync();
        _time.Advance(TimeSpan.FromMilliseconds(1050));
        await using var page = await ConnectAsync();

        _health.LeftPool = Reason;
        _time.Advance(TimeSpan.FromMilliseconds(50));

        Assert.True(await old.IsClosedAsync());
        Assert.StartsWith("-LOADING", await page.AskAsync("GET", "a"));
        Assert.StartsWith("-LOADING", await page.AskAsync("SET", "a", "1"));
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.True(await page.IsClosedAsync());
    }

    [Fact]
    public async Task A_new_connection_is_served_if_the_instance_returns_first()
    {
        await using var old = await ConnectAsync();
        _time.Advance(TimeSpan.FromMilliseconds(1050));
        await using var page = await ConnectAsync();
        _health.LeftPool = Reason;
        _time.Advance(TimeSpan.FromMilliseconds(50));
        Assert.True(await old.IsClosedAsync());

        _health.LeftPool = null;

        Assert.Equal("+OK\r\n", await page.AskAsync("SET", "a", "1"));
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
        _meters.Dispose();
        _folder.Dispose();
    }

    /// <summary>Returns a connection that the instance has answered once.</summary>
    private async Task<RedisSocket> ConnectAsync()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        var client = await RedisSocket.ConnectAsync(new Uri($"redis://{listener.LocalEndpoint}"));
        BareConnection served = new(await listener.AcceptSocketAsync(TestContext.Current.CancellationToken));
        _ = BareConnection.OpenStream(connection => _doors.Redis(connection), certificate: null, _time)(served);
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "a"));
        return client;
    }
}

using System.Net;
using System.Net.Sockets;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>A TCP relay to a port on loopback. While it is cut, nothing passes, not even the end of a connection, and no side gets an error.</summary>
internal sealed class Route : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private volatile TaskCompletionSource? _healed;
    private volatile int _port;

    public Route(int port)
    {
        _port = port;
        _listener.Start();
        _accepting = Task.Run(AcceptAsync);
    }

    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>New connections go to another port, and the open ones stay, as when a name moves in DNS.</summary>
    public void MoveTo(int port) => _port = port;

    public void Cut() => _healed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>What was sent meanwhile arrives now, as when TCP sends it again.</summary>
    public void Heal() => _healed!.SetResult();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(RelayAsync(await _listener.AcceptSocketAsync(_stop.Token), _port));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task RelayAsync(Socket client, int port)
    {
        using (client)
        using (Socket server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true })
        {
            try
            {
                client.NoDelay = true;
                await WaitWhileCutAsync();
                await server.ConnectAsync(IPAddress.Loopback, port, _stop.Token);
                await Task.WhenAny(CopyAsync(client, server), CopyAsync(server, client));
                await WaitWhileCutAsync();
            }
            catch (Exception error) when (IsEnd(error))
            {
                // Closing both sockets passes it on.
            }
        }
    }

    private async Task CopyAsync(Socket from, Socket to)
    {
        byte[] buffer = new byte[16 * 1024];
        try
        {
            while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and var length)
            {
                await WaitWhileCutAsync();
                await to.SendAsync(buffer.AsMemory(0, length), _stop.Token);
            }
        }
        catch (Exception error) when (IsEnd(error))
        {
            // RelayAsync closes both sockets.
        }
    }

    private Task WaitWhileCutAsync() => _healed?.Task.WaitAsync(_stop.Token) ?? Task.CompletedTask;

    private static bool IsEnd(Exception error) =>
        error is SocketException or OperationCanceledException or ObjectDisposedException;
}

using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>
/// The network between the nodes, which can be cut without a firewall. Each node announces an address where a relay listens, and listens
/// on another one itself. A cut holds bytes back and closes nothing, as lost packets do. Clients do not pass through it.
/// </summary>
internal sealed class NodeNetwork(int port) : IDisposable
{
    // All connections come from 127.0.0.1, so the sender is taken from Cassandra's first message: a magic number, flags, the length of
    // the sender's address with its port, and that address.
    private const uint Magic = 0xCA552DFA;
    private const int SenderOffset = 9;
    private const int GreetingLength = SenderOffset + 4;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<IPAddress, bool> _cutOff = new();
    private readonly List<TcpListener> _listeners = [];

    public int Port => port;

    public void Relay(IPAddress announced, IPAddress listening)
    {
        TcpListener listener = new(announced, port);
        _listeners.Add(listener);
        listener.Start();
        _ = Task.Run(() => AcceptAsync(listener, announced, listening));
    }

    public void Cut(IPAddress node) => _cutOff[node] = true;

    public void Heal(IPAddress node) => _cutOff.TryRemove(node, out _);

    public void Dispose()
    {
        _stop.Cancel();
        _listeners.ForEach(listener => listener.Dispose());
        _stop.Dispose();
    }

    private async Task AcceptAsync(TcpListener listener, IPAddress announced, IPAddress listening)
    {
        CancellationToken stop = _stop.Token;
        while (!stop.IsCancellationRequested)
        {
            _ = ForwardAsync(await listener.AcceptSocketAsync(stop), announced, listening, stop);
        }
    }

    private async Task ForwardAsync(Socket accepted, IPAddress receiver, IPAddress listening, CancellationToken stop)
    {
        accepted.NoDelay = true;
        await using NetworkStream from = new(accepted, ownsSocket: true);
        using TcpClient node = new() { NoDelay = true };
        try
        {
            byte[] greeting = new byte[GreetingLength];
            await from.ReadExactlyAsync(greeting, stop);
            if (BinaryPrimitives.ReadUInt32BigEndian(greeting) != Magic)
            {
                RunClock.Say(
                    $"The relay of {receiver} closed a connection that did not begin as those of Cassandra 4.0 and 5.0."
                );
                return;
            }

            IPAddress sender = new(greeting.AsSpan(SenderOffset));
            await WhileCutAsync(sender, receiver, stop);
            await node.ConnectAsync(listening, port, stop);
            NetworkStream to = node.GetStream();
            await to.WriteAsync(greeting, stop);
            await await Task.WhenAny(CopyAsync(from, to, sender, receiver, stop), CopyAsync(to, from, sender, receiver, stop));
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException)
        {
            // One side is gone. The other learns it from the closed connection.
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to, IPAddress one, IPAddress other, CancellationToken stop)
    {
        byte[] buffer = new byte[16 * 1024];
        int length;
        do
        {
            length = await from.ReadAsync(buffer, stop);
            await WhileCutAsync(one, other, stop);
            await to.WriteAsync(buffer.AsMemory(0, length), stop);
        } while (length > 0);
    }

    private async ValueTask WhileCutAsync(IPAddress one, IPAddress other, CancellationToken stop)
    {
        while (!one.Equals(other) && (_cutOff.ContainsKey(one) || _cutOff.ContainsKey(other)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, stop);
        }
    }
}

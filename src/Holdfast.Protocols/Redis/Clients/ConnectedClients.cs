using System.Collections.Concurrent;
using Holdfast.Threading;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>The Redis clients of this instance. Thread-safe.</summary>
public sealed class ConnectedClients
{
    private readonly ConcurrentDictionary<long, Client> _clients = [];
    private readonly Lock _leaving = new();
    private long _received;
    private (long In, long Out) _bytesOfLeft;

    /// <summary>Since the start of the process.</summary>
    public long Received => Volatile.Read(ref _received);

    public long Connected => _clients.Count;

    /// <summary>The oldest first.</summary>
    public IEnumerable<Client> All => _clients.Values.Where(client => !client.Dialect.IsMonitor).OrderBy(client => client.Id);

    public IEnumerable<Client> WithMonitors => _clients.Select(pair => pair.Value);

    /// <summary>Is signalled when a client begins to wait for its commands.</summary>
    public Wakeup Waiting { get; } = new();

    public long NextId() => Interlocked.Increment(ref _received);

    public void Add(Client client) => _clients[client.Id] = client;

    /// <summary>Returns false if it was gone.</summary>
    public bool Remove(Client client)
    {
        lock (_leaving)
        {
            var wasConnected = _clients.TryRemove(client.Id, out _);
            _bytesOfLeft = wasConnected ? AddBytes(_bytesOfLeft, client) : _bytesOfLeft;
            return wasConnected;
        }
    }

    /// <summary>The traffic of all clients since the start of the process, without that of TLS.</summary>
    public (long In, long Out) ReadBytes()
    {
        lock (_leaving) // or a client that leaves would be missing, and the counter would seem to be reset
        {
            return WithMonitors.Aggregate(_bytesOfLeft, AddBytes);
        }
    }

    private static (long In, long Out) AddBytes((long In, long Out) sum, Client client) =>
        (sum.In + client.Connection.ReceivedBytes, sum.Out + client.Connection.SentBytes);
}

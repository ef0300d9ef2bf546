using System.Collections.Concurrent;

namespace Holdfast.Redis.Clients;

/// <summary>The Redis clients of this instance. Thread-safe.</summary>
internal sealed class ConnectedClients
{
    private readonly ConcurrentDictionary<long, Client> _clients = [];
    private long _received;

    /// <summary>Since the start of the process.</summary>
    public long Received => Volatile.Read(ref _received);

    public long Connected => _clients.Count;

    /// <summary>The oldest first.</summary>
    public IEnumerable<Client> All => _clients.Values.Where(client => !client.Dialect.IsMonitor).OrderBy(client => client.Id);

    public IEnumerable<Client> WithMonitors => _clients.Select(pair => pair.Value);

    public long NextId() => Interlocked.Increment(ref _received);

    public void Add(Client client) => _clients[client.Id] = client;

    /// <summary>Returns false if it was gone.</summary>
    public bool Remove(Client client) => _clients.TryRemove(client.Id, out _);
}

namespace Holdfast.Redis.Clients;

/// <summary>Counts the connections of Redis clients. Thread-safe.</summary>
internal sealed class ClientCounts
{
    private long _received;
    private long _connected;

    /// <summary>Since the start of the process.</summary>
    public long Received => Volatile.Read(ref _received);

    public long Connected => Volatile.Read(ref _connected);

    /// <summary>Returns the id of the new connection.</summary>
    public long Add()
    {
        Interlocked.Increment(ref _connected);
        return Interlocked.Increment(ref _received);
    }

    public void Remove() => Interlocked.Decrement(ref _connected);
}

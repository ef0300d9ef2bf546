using System.Security.Cryptography;
using Holdfast.Storage;

namespace Holdfast.Transactions.Requests;

/// <summary>Knows when a connection last used each key. A dropped save must not count as earlier than that. Thread-safe.</summary>
/// <remarks>
/// An answer that is too late only prevents a drop. So one time serves for all keys, until requests are held up. Then the keys are
/// kept apart, because one connection can carry the requests of many users. All times are timestamps.
/// </remarks>
public sealed class ConnectionPast
{
    private const int MaxKeys = 1024;

    /// <summary>Each process counts from a random start. A random number for each client would slow down short connections.</summary>
    private static long s_lastId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) >>> 2;

    private readonly Lock _lock = new();
    private Dictionary<int, long>? _lastUseByHash;
    private long _lastUseOfAny = long.MinValue;
    private long _repeatedUpTo = long.MinValue;

    /// <summary>Marks the tombstones of this connection. It is 0 for the HTTP requests, which have no order among them.</summary>
    public long Id { get; private set; }

    /// <summary>A proxy has first sent to another link all requests that have arrived up to this timestamp.</summary>
    public long RepeatedUpTo => Volatile.Read(ref _repeatedUpTo);

    /// <summary>Call this for each new client of the connection.</summary>
    public void DrawId() => Id = Interlocked.Increment(ref s_lastId);

    public long LastUseOf(SessionKey key)
    {
        lock (_lock)
        {
            return _lastUseByHash?.GetValueOrDefault(key.GetHashCode(), _lastUseOfAny) ?? _lastUseOfAny;
        }
    }

    public void NoteUse(SessionKey key, TimeProvider time)
    {
        lock (_lock)
        {
            (_lastUseByHash ??= [])[key.GetHashCode()] = time.GetTimestamp();
            if (_lastUseByHash.Count > MaxKeys)
            {
                NoteUseOfAny(time);
            }
        }
    }

    public void NoteUseOfAny(TimeProvider time)
    {
        lock (_lock)
        {
            (_lastUseOfAny, _lastUseByHash) = (time.GetTimestamp(), null);
        }
    }

    /// <summary>Notes that a proxy has sent the requests that have arrived so far to another link first.</summary>
    public void NoteRepeat(TimeProvider time) => Volatile.Write(ref _repeatedUpTo, time.GetTimestamp());

    public bool IsRepeat(long arrivedAt) => arrivedAt <= RepeatedUpTo;
}

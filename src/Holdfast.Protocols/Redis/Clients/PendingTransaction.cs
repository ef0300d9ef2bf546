using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>What a client has prepared for EXEC: the keys that it watches, and the commands since MULTI. Both count in the budget.</summary>
public sealed class PendingTransaction(SessionService sessions)
{
    public const long MaxBytes = 64 * 1024 * 1024;

    /// <summary>A watch, and its places in the tables.</summary>
    private const int WatchBytes = 400;

    private readonly Dictionary<SessionKey, Watch> _watches = [];
    private long _bytes;
    private long _reserved;

    /// <summary>Null outside MULTI.</summary>
    public List<Arguments>? Queued { get; private set; }

    /// <summary>Whether a command could not be queued. EXEC then runs nothing.</summary>
    public bool IsSpoiled { get; private set; }

    public IEnumerable<Watch> Watches => _watches.Values;

    public CachingRequest Caching { get; } = new();

    public void Begin() => Queued = [];

    /// <exception cref="OperationException">There is no room.</exception>
    public void Queue(Arguments arguments)
    {
        if (!IsSpoiled)
        {
            Grow(arguments.Size + Arguments.OverheadBytes);
            Queued!.Add(arguments.Copy());
        }
    }

    /// <summary>Notes that a command was refused. Outside MULTI that means nothing.</summary>
    public void Spoil() => IsSpoiled = Queued is not null;

    /// <summary>Returns the watch of a key, which is new if the key had none. Its memory is its own.</summary>
    /// <exception cref="OperationException">There is no room.</exception>
    public Watch Watch(SessionKey key)
    {
        if (!_watches.TryGetValue(key, out var watch))
        {
            Grow(key.Utf8.Length + WatchBytes);
            watch = new Watch(new SessionKey(key.Utf8.ToArray()));
            _watches.Add(watch.Key, watch);
            sessions.Watches.Add(watch);
        }

        return watch;
    }

    /// <summary>Forgets the commands and the watches.</summary>
    public void Clear()
    {
        Caching.End();
        foreach (var watch in _watches.Values)
        {
            sessions.Watches.Remove(watch);
        }

        _watches.Clear();
        _watches.TrimExcess();
        sessions.Limits.Buffers.Release(_reserved);
        (Queued, IsSpoiled, _bytes, _reserved) = (null, false, 0, 0);
    }

    private void Grow(long bytes)
    {
        if (_bytes + bytes > MaxBytes)
        {
            throw OperationException.Beyond(
                $"a transaction may queue and watch at most {MaxBytes / 1024 / 1024} MiB",
                "Split it into several in the application."
            );
        }

        if (_bytes + bytes > BufferBudget.ExemptBytes && sessions.Limits.BufferedBytes.Refuses(_bytes + bytes))
        {
            throw OperationException.NeverFits(sessions.Limits.BufferedBytes);
        }

        _bytes += sessions.Limits.Buffers.TryCover(ref _reserved, _bytes + bytes)
            ? bytes
            : throw OperationException.Busy(sessions.Limits.BufferedBytes);
    }
}

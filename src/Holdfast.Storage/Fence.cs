namespace Holdfast.Storage;

/// <summary>
/// Stops the writes of one connection after its proxy has given up on them. docs/internals/design/failover.md has the reasons.
/// </summary>
/// <remarks>
/// A store with conditions commits only while <see cref="Key"/> has no entry. A store that orders writes by timestamps writes only within
/// the window that the proxy has granted. Several commands may use a fence at once, but none while its window changes.
/// </remarks>
public sealed class Fence(SessionKey key)
{
    private readonly Lock _lock = new();
    private long _missed;
    private long _until = long.MaxValue;
    private volatile bool _isRaised;

    /// <summary>The result of a write that <see cref="TryStamp"/> has refused. It has changed nothing.</summary>
    public static WriteResult Late { get; } = WriteResult.Unavailable("the write is later than its proxy allows");

    public SessionKey Key => key;

    /// <summary>Whether a commit has found the entry of <see cref="Key"/>.</summary>
    public bool IsRaised
    {
        get => _isRaised;
        set => _isRaised = value;
    }

    /// <summary>Each timestamp is later than this one.</summary>
    public long After { get; private set; }

    /// <summary>The latest timestamp that a write has needed beyond the window; null if none has.</summary>
    public long? Missed => Volatile.Read(ref _missed) is > 0 and var missed ? missed : null;

    public bool HasStoppedWrite => IsRaised || Missed is not null;

    /// <summary>The key of the fence of the link with this name.</summary>
    public static SessionKey KeyOf(string link) => RecordFamilies.Fence.KeyOf(link);

    public static bool IsKey(SessionKey key) => RecordFamilies.Fence.Contains(key);

    /// <summary>Sets the timestamps that the next writes may have, in microseconds.</summary>
    public void OpenWindow(long after, long until) => (After, _until, _missed) = (Math.Max(After, after), until, 0);

    /// <summary>Moves a timestamp into the window. Returns false if it lies beyond the end.</summary>
    public bool TryStamp(ref long timestamp)
    {
        lock (_lock)
        {
            timestamp = timestamp > After ? timestamp : ++After;
            _missed = timestamp > _until ? Math.Max(timestamp, _missed) : _missed;
            return timestamp <= _until;
        }
    }
}

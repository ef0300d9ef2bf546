namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>
/// The versions of this instance whose writes have failed. Its next write of the same row replaces their receipt, and notes here
/// what that has said. Thread-safe.
/// </summary>
internal sealed class WritesInDoubt
{
    private readonly Dictionary<long, bool> _isApplied = [];
    private readonly Queue<(long Version, long SinceMs)> _oldestFirst = [];

    /// <summary>Remembers the version for as long as a row keeps a receipt.</summary>
    public void Add(long version, long nowMs)
    {
        lock (_isApplied)
        {
            while (
                _oldestFirst.TryPeek(out (long Version, long SinceMs) oldest) && oldest.SinceMs < nowMs - VersionReceipts.KeepMs
            )
            {
                _isApplied.Remove(_oldestFirst.Dequeue().Version);
            }

            if (_isApplied.TryAdd(version, false))
            {
                _oldestFirst.Enqueue((version, nowMs));
            }
        }
    }

    /// <param name="receipt">The version in this instance's receipt of a row; null if the row has none.</param>
    public void Note(long? receipt)
    {
        lock (_isApplied)
        {
            if (receipt is { } version && _isApplied.ContainsKey(version))
            {
                _isApplied[version] = true;
            }
        }
    }

    public bool IsApplied(long version)
    {
        lock (_isApplied)
        {
            return _isApplied.GetValueOrDefault(version);
        }
    }
}

using System.Collections.Concurrent;

namespace Holdfast.Embedded.Expiry;

/// <summary>How many keys have expired since the start. Each count of a database adds those since its last count. Thread-safe.</summary>
/// <remarks>Compaction cannot count them. It comes hours later, and also drops the old versions of keys that still live.</remarks>
internal sealed class ExpiryTally(long startMs)
{
    private readonly ConcurrentDictionary<int, long> _countedUntilMs = [];
    private long _total;

    public long Total => Volatile.Read(ref _total);

    /// <summary>The keys of a database that have expired up to this time are in the total.</summary>
    public long CountedUntilMs(int database) => _countedUntilMs.GetValueOrDefault(database, startMs);

    /// <summary>Adds the result of a count. One call at a time.</summary>
    public void AddCounted(int database, long keys, long untilMs)
    {
        _countedUntilMs[database] = Math.Max(untilMs, CountedUntilMs(database));
        Interlocked.Add(ref _total, keys);
    }

    /// <summary>Adds an expired key that the next count would not find.</summary>
    public void AddRemoved(int database, long endedAtMs) =>
        Interlocked.Add(ref _total, endedAtMs > CountedUntilMs(database) ? 1 : 0);
}

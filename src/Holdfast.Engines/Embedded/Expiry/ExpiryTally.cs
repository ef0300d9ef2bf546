namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>How many keys have expired since the start. Each count of a database adds those since its last count. Thread-safe.</summary>
/// <remarks>
/// Compaction cannot count them. It comes hours later, and also drops the old versions of keys that still live.
/// <para>
/// Key events remove expired keys while counts run, and neither waits for the other. A count adds the keys of its snapshot that have
/// expired within its period. That period ends before the expiry of any key whose removal is under way, because the snapshot may or may not
/// have such a key. So a removal adds its key exactly if no period covers it.
/// </para>
/// </remarks>
internal sealed class ExpiryTally(long startMs)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, long> _countedUntilMs = [];
    private readonly List<(int Database, long EndedAtMs)> _removals = [];

    /// <summary>The database of the running count, and the end of its period. Null if no count runs.</summary>
    private (int Database, long UntilMs)? _running;

    /// <summary>The keys that were removed within the period of the running count. They are added only if that count fails.</summary>
    private long _leftToRunning;

    private long _total;

    public long Total => Volatile.Read(ref _total);

    /// <summary>Begins a count, which must add the keys of its snapshot that have expired in its period. One count at a time.</summary>
    /// <param name="takeSnapshot">It runs under the lock, so that no removal begins or ends meanwhile.</param>
    /// <returns>The snapshot, and the period. That includes <c>UntilMs</c>, but not <c>AfterMs</c>.</returns>
    public (T Snapshot, long AfterMs, long UntilMs) BeginCount<T>(int database, long nowMs, Func<T> takeSnapshot)
    {
        lock (_lock)
        {
            long afterMs = CountedUntilMs(database);
            long untilMs = _removals
                .Where(removal => removal.Database == database && removal.EndedAtMs > afterMs)
                .Select(removal => removal.EndedAtMs - 1)
                .Append(Math.Max(nowMs, afterMs))
                .Min();
            T snapshot = takeSnapshot();
            _running = (database, untilMs);
            return (snapshot, afterMs, untilMs);
        }
    }

    /// <param name="keys">Null if the count has failed. The next count then covers its period too.</param>
    public void EndCount(long? keys)
    {
        lock (_lock)
        {
            if (keys is not null && _running is var (database, untilMs))
            {
                _countedUntilMs[database] = untilMs;
            }

            Interlocked.Add(ref _total, keys ?? _leftToRunning);
            (_running, _leftToRunning) = (null, 0);
        }
    }

    /// <summary>Call it before the commit that deletes an expired key, and <see cref="EndRemoval"/> after that commit.</summary>
    public void BeginRemoval(int database, long endedAtMs)
    {
        lock (_lock)
        {
            _removals.Add((database, endedAtMs));
        }
    }

    /// <summary>Adds a removed key unless a count has it.</summary>
    public void EndRemoval(int database, long endedAtMs, bool isRemoved)
    {
        lock (_lock)
        {
            _removals.Remove((database, endedAtMs));
            if (!isRemoved || endedAtMs <= CountedUntilMs(database))
            {
                return;
            }

            if (_running is { } running && running.Database == database && endedAtMs <= running.UntilMs)
            {
                _leftToRunning++;
            }
            else
            {
                Interlocked.Increment(ref _total);
            }
        }
    }

    /// <summary>The keys of a database that have expired up to this time are in the total.</summary>
    private long CountedUntilMs(int database) => _countedUntilMs.GetValueOrDefault(database, startMs);
}

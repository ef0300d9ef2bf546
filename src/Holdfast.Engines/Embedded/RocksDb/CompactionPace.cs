using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>
/// Spreads a compaction over time. At full speed, it fills the disk's queue, and each sync of the journal waits behind it. Thread-safe.
/// </summary>
/// <remarks>
/// RocksDB has a rate limiter, but its C API cannot change the rate of an open database. A fixed rate would also slow a move in,
/// a start, and the recovery of a full disk. So the compaction filter pauses instead, and only while nothing is urgent.
/// </remarks>
internal sealed class CompactionPace(TimeProvider time)
{
    public const long BytesPerSecond = 60_000_000;

    /// <summary>RocksDB begins a compaction at 4 such files, and slows writes at 20.</summary>
    private const int MostNewFiles = 6;

    /// <summary>A pause after each entry would cost more than the entry.</summary>
    private const long BytesPerPause = 256 * 1024;

    /// <summary>With ample memory, RocksDB's own limit on new files comes first for values of up to 8 MiB.</summary>
    private const long MostCursorBytes = 160 * 1024 * 1024;

    private readonly Lock _lock = new();
    private long _bytes;
    private long _resumedAt;
    private volatile bool _hasSpace;
    private volatile bool _isBehind;

    /// <summary>Whether the disk can wait for the space that compactions free. Until it is set, they run at full speed.</summary>
    public bool HasSpace
    {
        get => _hasSpace;
        set => _hasSpace = value;
    }

    public MemoryBudget Memory { get; init; } = MemoryBudget.OfProcess;

    /// <summary>
    /// Whether the new files have such large entries that another file must wait for a compaction. Each compaction and each walk over the
    /// keys holds one entry of every new file in memory.
    /// </summary>
    public bool MustMergeWait { get; private set; }

    /// <summary>Call this after each merge. If new files pile up, the writes come faster than paced compactions can follow.</summary>
    public void NoteFiles(IEnumerable<TableFile> files)
    {
        List<TableFile> newFiles = [.. files.Where(file => file.Level == 0)];
        MustMergeWait = newFiles.Sum(file => file.Bytes / Math.Max(file.Entries, 1)) > Memory.Fit(MostCursorBytes);
        _isBehind = MustMergeWait || newFiles.Count > MostNewFiles;
    }

    /// <summary>Counts an entry that a compaction writes. Returns how long the compaction must pause, which is usually zero.</summary>
    public TimeSpan PauseAfter(long bytes)
    {
        if (!_hasSpace || _isBehind)
        {
            return TimeSpan.Zero;
        }

        lock (_lock)
        {
            if ((_bytes += bytes) < BytesPerPause)
            {
                return TimeSpan.Zero;
            }

            var now = time.GetTimestamp();
            var due = Math.Max(now, _resumedAt + (_bytes * time.TimestampFrequency / BytesPerSecond));
            (_bytes, _resumedAt) = (0, due);
            return time.GetElapsedTime(now, due);
        }
    }
}

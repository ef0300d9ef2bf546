namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>
/// Lets the rewrite of one table file drop the entries that another file deletes or overwrites. RocksDB itself would have to compact
/// both files and all overlapping files together. A full disk has no room for such a compaction.
/// </summary>
/// <remarks>RocksDB rewrites a file on the calling thread. Its own compactions run on other threads, and pay for no lookups.</remarks>
internal sealed class ObsoleteEntries : IDisposable
{
    private readonly RocksDatabase _database;
    private readonly RocksSnapshot _oldest;

    private ObsoleteEntries(RocksDatabase database, RocksSnapshot oldest) => (_database, _oldest) = (database, oldest);

    [field: ThreadStatic]
    public static ObsoleteEntries? OfThisThread { get; private set; }

    /// <summary>Returns null while a reader has a snapshot of an earlier state, because a compaction filter ignores snapshots.</summary>
    public static ObsoleteEntries? TryDropOnThisThread(RocksDatabase database)
    {
        RocksSnapshot now = database.TakeSnapshot();
        if (database.Property("rocksdb.oldest-snapshot-sequence") < now.Sequence)
        {
            now.Dispose();
            return null;
        }

        return OfThisThread = new ObsoleteEntries(database, now);
    }

    /// <summary>Whether no reader can get this entry any more.</summary>
    public bool Contains(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
    {
        try
        {
            // What replaces an entry may be only in RocksDB's memory. The journal restores it after a crash, except for the mark of
            // a merge.
            return !storedKey.SequenceEqual(OwnEntries.MergeMarkKey.Span)
                && !IsVisible(storedKey, entry, _oldest)
                && !IsVisible(storedKey, entry, snapshot: null);
        }
        catch (RocksDbException)
        {
            return false; // a client's read reports the damage
        }
    }

    public void Dispose()
    {
        OfThisThread = null;
        _oldest.Dispose();
    }

    private bool IsVisible(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry, RocksSnapshot? snapshot)
    {
        using PinnedEntry found = _database.GetStored(storedKey, snapshot);
        return found.Bytes.SequenceEqual(entry);
    }
}

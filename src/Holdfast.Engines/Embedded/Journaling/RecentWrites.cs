using System.Diagnostics.CodeAnalysis;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>
/// The journal as reads see it: they look here first, and then in RocksDB. It shows only what is committed. Only the commit thread changes
/// it, and every thread may read.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It owns only memory, and reads may run until the database closes.")]
internal sealed class RecentWrites(Generations first)
{
    private volatile Generations _current = first;

    /// <summary>Its memory stays valid only for the commit thread.</summary>
    public Generation Active => _current.Active;

    /// <summary>Replaces the active generation. RocksDB must have the previous one, which is then forgotten.</summary>
    public void Begin(Generation next)
    {
        Generations old = _current;
        _ = old.Active.TryAcquire();
        _current = new Generations(next, old.Active);
        old.Dispose();
    }

    /// <summary>Dispose of the result.</summary>
    public Generations Acquire()
    {
        while (true)
        {
            Generations current = _current;
            if (current.TryAcquire())
            {
                return current;
            }
        }
    }

    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public PinnedEntry Get(RocksDatabase database, scoped EntryKey key) =>
        TryGet(key, out PinnedEntry entry) ? entry : database.Get(key);

    /// <inheritdoc cref="Get"/>
    public PinnedEntry GetStored(RocksDatabase database, byte[] storedKey) =>
        TryGet(storedKey, out PinnedEntry entry) ? entry : database.GetStored(storedKey, snapshot: null);

    /// <summary>Returns false if only RocksDB can tell. The entry of a deleted key is empty.</summary>
    public bool TryGet(scoped EntryKey key, out PinnedEntry entry) => TryGet(key.Stored, out entry);

    private bool TryGet(scoped ReadOnlySpan<byte> storedKey, out PinnedEntry entry)
    {
        Generations generations = Acquire();
        if (generations.Find(storedKey, generations.Active.Count) is { } record)
        {
            entry = new PinnedEntry(record.Entry, generations);
            return true;
        }

        generations.Dispose();
        entry = default;
        return false;
    }

    /// <summary>The present state, for several reads. Dispose of it before the reference to the database.</summary>
    public StoreSnapshot TakeSnapshot(RocksDatabase database)
    {
        while (true)
        {
            // RocksDB gets nothing of a generation while that is active. So its snapshot has nothing that is later than the count.
            Generations generations = Acquire();
            StoreSnapshot snapshot = new(generations, generations.Active.Count, database, database.TakeSnapshot());
            if (_current == generations)
            {
                return snapshot;
            }

            snapshot.Dispose();
        }
    }
}

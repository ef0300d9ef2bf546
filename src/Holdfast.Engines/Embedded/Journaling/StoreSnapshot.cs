using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The entries of the journal and of RocksDB at one moment. Its methods throw <see cref="RocksDbException"/>.</summary>
/// <param name="count">So many records of the active generation belong to it.</param>
internal sealed class StoreSnapshot(Generations generations, int count, RocksDatabase database, RocksSnapshot merged)
    : IDisposable
{
    public PinnedEntry Get(scoped EntryKey key) =>
        generations.Find(key.Stored, count) is { } record
            ? new PinnedEntry(record.Entry, owner: null)
            : database.Get(key, merged);

    /// <summary>Visits the entries from a position on, in the order of their keys.</summary>
    /// <param name="toPosition">From this position on, entries may be left out.</param>
    public void Walk(KeyRange range, long fromPosition, EntryVisitor visit, long toPosition = KeyRange.Positions)
    {
        Overlay(generations.Active, count, WalkPrevious, visit);

        void WalkPrevious(EntryVisitor visit) => Overlay(generations.Previous, generations.Previous.Count, WalkMerged, visit);

        void WalkMerged(EntryVisitor visit) => database.ReadRange(range, fromPosition, toPosition, visit, merged);

        void Overlay(Generation generation, int seen, Action<EntryVisitor> walkOlder, EntryVisitor visit)
        {
            using IEnumerator<JournalRecord> newer = generation.Walk(range, fromPosition, seen, toPosition).GetEnumerator();
            (bool hasNewer, bool goesOn) = (newer.MoveNext(), true);
            if (generation.FindFlush(range, seen) is null)
            {
                walkOlder(VisitOlder);
            }

            while (goesOn && hasNewer)
            {
                VisitNewer();
            }

            bool VisitOlder(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
            {
                bool isReplaced = false;
                while (goesOn && hasNewer && newer.Current.Key.SequenceCompareTo(key) is <= 0 and var order)
                {
                    isReplaced = order == 0;
                    VisitNewer();
                }

                return goesOn = goesOn && (isReplaced || visit(key, entry));
            }

            void VisitNewer()
            {
                goesOn = newer.Current.Kind == JournalRecordKind.Delete || visit(newer.Current.Key, newer.Current.Entry);
                hasNewer = newer.MoveNext();
            }
        }
    }

    /// <summary>The high databases that may have entries, in order.</summary>
    public IEnumerable<int> FindHighDatabases() =>
        database
            .FindHighRanges(merged)
            .Union(generations.Previous.HighRanges)
            .Union(generations.Active.HighRanges)
            .Select(range => range.Number)
            .Order();

    public void Dispose()
    {
        merged.Dispose();
        generations.Dispose();
    }
}

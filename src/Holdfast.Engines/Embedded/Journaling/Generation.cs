using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The records of one journal file, in memory. Only the commit thread adds records. Readers need no lock.</summary>
/// <remarks>
/// Keys are hashes, so buckets by their first bits are both a hash table and an order. A record keeps the one that it replaces. So the
/// number of records at one moment is a snapshot.
/// <para>
/// A bucket has the keys whose hashes share 16 bits. A client that computes thousands of such ids slows the writes of those keys,
/// until the generation ends.
/// </para>
/// </remarks>
internal sealed class Generation(long number) : SharedResource
{
    private const int BucketBits = 16;

    // Pinned, so that the garbage collector never copies it.
    private readonly JournalRecord?[] _buckets = GC.AllocateArray<JournalRecord?>(1 << BucketBits, pinned: true);
    private readonly JournalRecord?[] _flushes = new JournalRecord?[Databases.MaxCount + 1];
    private readonly bool[] _usedRanges = new bool[Databases.MaxCount + 1];
    private readonly RecordArena _arena = new();
    private volatile int _count;

    public long Number => number;

    /// <summary>The position behind its last frame in its file.</summary>
    public long FileEnd { get; set; } = Sector.PageBytes;

    /// <summary>The records that are published.</summary>
    public int Count => _count;

    /// <inheritdoc cref="RecordArena.CostBytes"/>
    public long CostBytes => _arena.CostBytes;

    /// <summary>The high databases that have records, in order.</summary>
    public IEnumerable<KeyRange> HighRanges =>
        from database in Enumerable.Range(Databases.Count, Databases.MaxCount - Databases.Count)
        where _usedRanges[database]
        select new KeyRange(database);

    /// <summary>Returns a record whose bytes the caller fills. It is valid until the last user has left.</summary>
    public JournalRecord Allocate(int bytes) => _arena.Allocate(bytes);

    /// <summary>Shows records to the readers, all at one moment.</summary>
    public void Publish(List<JournalRecord> records)
    {
        int count = _count;
        foreach (JournalRecord record in records)
        {
            KeyRange range = KeyRange.Of(record.Key);
            record.Sequence = count++;
            _usedRanges[range.Number] = true; // the count publishes it
            if (record.Kind == JournalRecordKind.Flush)
            {
                record.Older = _flushes[range.Number];
                Volatile.Write(ref _flushes[range.Number], record);
            }
            else
            {
                Insert(record, BucketOf(range.PositionOf(record.Key)));
            }
        }

        _count = count;
    }

    /// <summary>The record that decides about a key, which can be a flush. Null if there is none.</summary>
    /// <param name="count">A <see cref="Count"/> from before this call. Later records are ignored.</param>
    public JournalRecord? Find(ReadOnlySpan<byte> key, int count)
    {
        KeyRange range = KeyRange.Of(key);
        JournalRecord? last = Volatile.Read(ref _buckets[BucketOf(range.PositionOf(key))]);
        while (last is not null && !last.Key.SequenceEqual(key))
        {
            last = last.Next;
        }

        (JournalRecord? record, JournalRecord? flush) = (last?.AsOf(count), FindFlush(range, count));
        return record is null || flush?.Sequence > record.Sequence ? flush : record;
    }

    /// <inheritdoc cref="Find" path="/param"/>
    public JournalRecord? FindFlush(KeyRange range, int count) => Volatile.Read(ref _flushes[range.Number])?.AsOf(count);

    /// <summary>The last record of each key from a position on, in the order of the keys. A later flush hides them.</summary>
    /// <inheritdoc cref="Find" path="/param"/>
    public IEnumerable<JournalRecord> Walk(KeyRange range, long fromPosition, int count, long toPosition = KeyRange.Positions)
    {
        int flushedAt = FindFlush(range, count)?.Sequence ?? -1;
        int buckets = _usedRanges[range.Number] ? BucketOf(toPosition - 1) + 1 : 0;
        for (int bucket = BucketOf(fromPosition); bucket < buckets; bucket++)
        {
            for (JournalRecord? last = Volatile.Read(ref _buckets[bucket]); last is not null; last = last.Next)
            {
                if (
                    KeyRange.Of(last.Key) == range
                    && range.PositionOf(last.Key) >= fromPosition
                    && last.AsOf(count) is { } record
                    && record.Sequence > flushedAt
                )
                {
                    yield return record;
                }
            }
        }
    }

    /// <summary>What <see cref="Walk"/> returns for each high database, in one pass, because there can be a thousand of them.</summary>
    /// <remarks>Only for a generation that has ended.</remarks>
    public ILookup<KeyRange, JournalRecord> GroupHighRecords()
    {
        List<JournalRecord> records = [];
        foreach (JournalRecord? first in HighRanges.Any() ? _buckets : [])
        {
            for (JournalRecord? last = first; last is not null; last = last.Next)
            {
                if (KeyRange.Of(last.Key) is { IsHigh: true } range && last.Sequence > (_flushes[range.Number]?.Sequence ?? -1))
                {
                    records.Add(last);
                }
            }
        }

        return records.ToLookup(record => KeyRange.Of(record.Key));
    }

    protected override void Release() => _arena.Dispose();

    private static int BucketOf(long position) => (int)(position / (KeyRange.Positions >> BucketBits));

    /// <summary>A reader that stands on a replaced record goes on by its old links. They lead to all that this reader may see.</summary>
    private void Insert(JournalRecord record, int bucket)
    {
        JournalRecord? before = null;
        JournalRecord? after = _buckets[bucket];
        while (after is not null && after.Key.SequenceCompareTo(record.Key) < 0)
        {
            (before, after) = (after, after.Next);
        }

        bool replaces = after is not null && after.Key.SequenceEqual(record.Key);
        (record.Older, record.Next) = replaces ? (after, after!.Next) : (null, after);
        if (before is null)
        {
            Volatile.Write(ref _buckets[bucket], record);
        }
        else
        {
            before.Next = record;
        }
    }
}

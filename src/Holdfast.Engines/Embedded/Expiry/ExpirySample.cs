using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>Estimates of the bytes in the database, by the state of their entries.</summary>
/// <param name="FileBytes">The exact size of all table files. They also hold overwritten and deleted entries.</param>
/// <param name="LiveBytes">Entries that reads return.</param>
/// <param name="UnconfirmedBytes">Entries that have expired by the wall clock, but not by the confirmed time.</param>
/// <param name="ExpiredBytes">Entries that may be removed.</param>
/// <param name="DeletedBytes">Entries whose deletes are only in the journal.</param>
/// <param name="ObsoleteBytes">At least so much is overwritten or deleted by other table files.</param>
internal sealed record ExpirySample(
    long FileBytes,
    double LiveBytes,
    double UnconfirmedBytes,
    double ExpiredBytes,
    double DeletedBytes,
    double ObsoleteBytes
)
{
    private const double EntriesMax = 4096;
    private const double BytesMax = 16 * 1024 * 1024;

    // For less than this share of the files, rewriting all of them only wears the disk.
    private const double Noticeable = 1.0 / 32;

    private const int TombstoneBytes = 48;
    private const double EstimateMargin = 1.25;

    // What a table file takes beyond its keys and entries, rounded up.
    private const int BytesPerEntry = 16;
    private const int BytesPerFile = 4096;
    private const double IndexShare = 0.01;

    // The files of a small store are not worth the risk of lending the reserve.
    private const int GarbageMinBytes = 256 * 1024;

    /// <inheritdoc cref="StoreContents.Describe" path="/summary"/>
    public string Contents { get; private init; } = "";

    public bool HasGarbage => ExpiredBytes + ObsoleteBytes + DeletedBytes > WorthwhileBytes;

    /// <summary>Whether enough garbage can go without a merge of the journal.</summary>
    public bool HasRemovable => ExpiredBytes + ObsoleteBytes > WorthwhileBytes;

    public bool HasUnconfirmed => UnconfirmedBytes > FileBytes * Noticeable;

    private double WorthwhileBytes => Math.Max(FileBytes * Noticeable, GarbageMinBytes);

    /// <summary>Reads the same part of each database. Keys are hashes, so each part is a fair sample.</summary>
    /// <param name="position">Chooses the range: from 0 to 1.</param>
    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public static ExpirySample Take(
        RocksDatabase database,
        RecentWrites recent,
        IReadOnlyList<TableFile> files,
        double position,
        long wallMs,
        long certainMs
    )
    {
        long fileBytes = files.Sum(file => file.Bytes);
        double share = Math.Min(1, Math.Min(EntriesMax / files.Sum(file => file.Entries), BytesMax / fileBytes));
        double from = position * (1 - share);
        double live = 0;
        double unconfirmed = 0;
        double expired = 0;
        double deleted = 0;
        double variance = 0;
        StoreContents contents = new();
        using Generations journal = recent.Acquire();
        foreach (KeyRange range in KeyRange.Usual.Concat(database.FindHighRanges()))
        {
            database.ReadRange(range, (long)(from * KeyRange.Positions), (long)((from + share) * KeyRange.Positions), Add);
        }

        // No read shows obsolete entries. They are what remains of the files, less three standard errors of the sample.
        double overhead = (fileBytes * IndexShare) + files.Sum(file => BytesPerFile + (file.Tombstones * TombstoneBytes));
        double obsolete = fileBytes - overhead - (live + unconfirmed + expired + deleted) - (3 * Math.Sqrt(variance));
        return new ExpirySample(fileBytes, live, unconfirmed, expired, deleted, Math.Max(0, obsolete))
        {
            Contents = contents.Describe(deadBytes: unconfirmed + expired + deleted + Math.Max(0, obsolete)),
        };

        bool Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            double bytes = (key.Length + entry.Length + BytesPerEntry) / share;
            variance += bytes * bytes * (1 - share);
            if (journal.Find(key, journal.Active.Count) is { Kind: JournalRecordKind.Delete or JournalRecordKind.Flush })
            {
                deleted += bytes;
            }
            else if (!EntryHeader.TryRead(entry, out EntryHeader header) || !header.IsExpired(wallMs))
            {
                live += bytes;
                contents.Add(key, entry, bytes, wallMs);
            }
            else if (header.IsExpired(certainMs))
            {
                expired += bytes;
            }
            else
            {
                unconfirmed += bytes;
            }

            return true;
        }
    }

    public ExpirySample AfterMerge(IReadOnlyList<TableFile> files) =>
        this with
        {
            FileBytes = files.Sum(file => file.Bytes),
            DeletedBytes = 0,
            ObsoleteBytes = ObsoleteBytes + DeletedBytes,
        };

    /// <summary>The probable size of a file after it is rewritten.</summary>
    /// <param name="isLowest">False if a lower level may hold older versions. Each removed entry then leaves a tombstone.</param>
    public long BytesAfterRewrite(TableFile file, bool isLowest)
    {
        double kept =
            1 - ((ExpiredBytes + ObsoleteBytes) / (LiveBytes + UnconfirmedBytes + DeletedBytes + ExpiredBytes + ObsoleteBytes));
        long tombstones = isLowest ? 0 : file.Entries * TombstoneBytes;
        return Math.Min(file.Bytes, (long)(file.Bytes * kept * EstimateMargin) + tombstones);
    }
}

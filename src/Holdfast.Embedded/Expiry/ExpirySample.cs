using Holdfast.Embedded.RocksDb;
using Holdfast.Sealing;

namespace Holdfast.Embedded.Expiry;

/// <summary>Estimates of the bytes in the database, by the state of their entries.</summary>
/// <param name="FileBytes">The exact size of all table files. They also hold overwritten and deleted entries.</param>
/// <param name="LiveBytes">Entries that reads return.</param>
/// <param name="UnconfirmedBytes">Entries that have expired by the wall clock, but not by the confirmed time.</param>
/// <param name="ExpiredBytes">Entries that may be removed.</param>
internal sealed record ExpirySample(long FileBytes, double LiveBytes, double UnconfirmedBytes, double ExpiredBytes)
{
    private const double EntriesMax = 4096;
    private const double BytesMax = 16 * 1024 * 1024;

    // For less than this share of the files, rewriting all of them only wears the disk.
    private const double Noticeable = 1.0 / 32;

    private const int TombstoneBytes = 48;
    private const double EstimateMargin = 1.25;

    public bool HasExpired => ExpiredBytes > FileBytes * Noticeable;

    public bool HasUnconfirmed => UnconfirmedBytes > FileBytes * Noticeable;

    /// <summary>Also true if most entries are overwritten or deleted. The sample cannot see whether those have expired.</summary>
    public bool IsWorthRewriting => HasExpired || LiveBytes + UnconfirmedBytes < FileBytes / 2;

    /// <summary>Reads the same part of each database. Keys are hashes, so each part is a fair sample.</summary>
    /// <param name="position">Chooses the range: from 0 to 1.</param>
    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public static ExpirySample Take(
        RocksDatabase database,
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
        foreach (KeyRange range in KeyRange.All)
        {
            database.ReadRange(range, (long)(from * KeyRange.Positions), (long)((from + share) * KeyRange.Positions), Add);
        }

        return new ExpirySample(fileBytes, live, unconfirmed, expired);

        bool Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            double bytes = (key.Length + entry.Length) / share;
            if (!EntryHeader.TryRead(entry, out EntryHeader header) || !header.IsExpired(wallMs))
            {
                live += bytes;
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

    /// <summary>The probable size of a file after it is rewritten.</summary>
    /// <param name="isLowest">False if a lower level may hold older versions. Each removed entry then leaves a tombstone.</param>
    public long BytesAfterRewrite(TableFile file, bool isLowest)
    {
        if (!HasExpired)
        {
            return file.Bytes;
        }

        double kept = 1 - (ExpiredBytes / (LiveBytes + UnconfirmedBytes + ExpiredBytes));
        long tombstones = isLowest ? 0 : file.Entries * TombstoneBytes;
        return Math.Min(file.Bytes, (long)(file.Bytes * kept * EstimateMargin) + tombstones);
    }
}

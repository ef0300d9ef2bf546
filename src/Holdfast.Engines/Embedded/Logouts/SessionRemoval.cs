using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>Removes entries of clients from a database that a restore or a repair has built, and that no server has opened yet.</summary>
internal static class SessionRemoval
{
    private const int DeletesPerBatch = 10_000;

    /// <summary>Not every session is recognized, but nearly all have a TTL. Keys without one, such as a key ring, must stay.</summary>
    public static bool MayBeSession(ReadOnlySpan<byte> entry) =>
        !EntryHeader.TryRead(entry, out EntryHeader header) || header.ExpiresAtMs != 0 || header.WithStampOf(entry).IsSession;

    /// <summary>Returns the number of removed entries.</summary>
    /// <param name="isEnded">Returns true for an entry that must go.</param>
    /// <exception cref="RocksDbException">The database cannot be read or written.</exception>
    public static long RemoveWhere(RocksDatabase database, EntryVisitor isEnded, CancellationToken cancellationToken)
    {
        using WriteBatch batch = new();
        long removed = 0;
        foreach (
            KeyRange range in KeyRange.Usual.Concat(database.FindHighRanges()).Where(range => range.Database is not null).ToList()
        )
        {
            database.ReadRange(range, 0, KeyRange.Positions, Visit);
        }

        database.Write(batch);
        return removed;

        bool Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (isEnded(key, entry))
            {
                batch.Delete(key);
                if (++removed % DeletesPerBatch == 0)
                {
                    database.Write(batch);
                    batch.Clear();
                }
            }

            return true;
        }
    }
}

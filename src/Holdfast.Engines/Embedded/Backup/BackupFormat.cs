using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Backup;

/// <summary>Gives a backup the format of version 0.4 again, when the last entry that needs a newer format has gone.</summary>
internal static class BackupFormat
{
    private static readonly string[] s_filesOfOpening = ["LOG*", "LOCK", "IDENTITY"];

    /// <summary>Returns the format of a checkpoint. It may remove expired entries from the checkpoint.</summary>
    /// <param name="format">Fits all that the store has ever held.</param>
    public static int Lower(string checkpoint, int format, long nowMs, CancellationToken cancellationToken)
    {
        using WriteBatch deletes = new();
        if (format != FormatFile.Extended || !FitsOlderFormat(checkpoint, nowMs, deletes, cancellationToken))
        {
            return format;
        }

        try
        {
            using RocksDatabase database = RocksDatabase.Open(checkpoint, certainMs: () => 0, create: false, compact: false);
            database.Write(deletes);
            database.Flush();
        }
        catch (RocksDbException error)
        {
            throw new IOException("The checkpoint failed: " + error.SafeMessage, error);
        }

        Array.ForEach([.. s_filesOfOpening.SelectMany(pattern => Directory.GetFiles(checkpoint, pattern))], File.Delete);
        return FormatFile.WithSortedSets;
    }

    /// <param name="deletes">Gets the expired roots whose pages are gone. Version 0.4 would report them as damaged.</param>
    private static bool FitsOlderFormat(string checkpoint, long nowMs, WriteBatch deletes, CancellationToken cancellationToken)
    {
        bool fits;
        try
        {
            using RocksDatabase database = RocksDatabase.OpenReadOnly(checkpoint);
            fits = !database.FindHighRanges().Any();
            OwnEntries.ReadOwners(database, (_, _) => fits = false);
            foreach (KeyRange range in KeyRange.Usual.TakeWhile(_ => fits))
            {
                database.ReadRange(range, 0, KeyRange.Positions, Fits);
            }

            return fits;
        }
        catch (RocksDbException)
        {
            return false; // a damaged entry must not stop the backup of the others
        }

        bool Fits(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (EntrySeal.CollectionOf(entry) is not null && EntryKey.HeaderOf(entry).IsExpired(nowMs))
            {
                deletes.Delete(key);
                return true;
            }

            return fits = FormatFile.NeededBy(KeyRange.Of(key), entry) < FormatFile.Extended;
        }
    }
}

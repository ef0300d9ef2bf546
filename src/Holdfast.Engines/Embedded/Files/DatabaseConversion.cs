using System.Buffers;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Copies a database of format 1, whose keys and values are readable, to a new database that encrypts them.</summary>
/// <remarks>
/// Entries that look expired are copied too, because the clock may be ahead. The first start copies <c>db/</c> to
/// <c>sessions/</c>, then writes the new number to FORMAT, and then deletes <c>db/</c>. Until FORMAT has changed, the old
/// database is complete, and the next start begins again.
/// </remarks>
internal static class DatabaseConversion
{
    private const int BatchBytes = 1024 * 1024;

    // RocksDB merges files while it writes. That took 0.4 GB for 300,000 sessions and 0.7 GB for a million.
    private const long MergeBytes = 1024 * 1024 * 1024;

    /// <param name="from">The folder of the old database. It is not changed.</param>
    /// <param name="to">A new folder on the same disk.</param>
    /// <exception cref="StoreOpenException">The disk has too little space for both databases.</exception>
    /// <exception cref="RocksDbException">The old database is damaged, or the new one cannot be written.</exception>
    public static void Run(string from, string to, ILogger logger)
    {
        using RocksDatabase old = RocksDatabase.OpenReadOnly(from, hasOwnLog: true);
        long total = 0;
        old.ReadAll((id, entry) => total += EntryKey.EntryBytes(entry.Length));
        if (DiskSpace.FindShortage(total + Math.Min(total, MergeBytes), DiskSpace.FreeBytes(from), 0) is { } shortage)
        {
            throw new StoreOpenException(
                $"{from}: this version encrypts the sessions, and there is no room for the encrypted copy: {shortage}. "
                + "Nothing was changed. Make room and start again, or go back to the earlier version.");
        }

        AtomicFile.MakePrivateFolder(to);
        using RocksDatabase database = RocksDatabase.Open(to, certainMs: () => 0, create: true);
        Copy(old, database, total, logger);
        database.Flush();
    }

    private static void Copy(RocksDatabase old, RocksDatabase database, long total, ILogger logger)
    {
        using WriteBatch batch = new();
        long done = 0;
        long written = 0;
        long tenths = 0;
        EmbeddedLog.Converting(logger, 0, total);
        old.ReadAll((id, entry) =>
        {
            EntryHeader header = EntryKey.HeaderOf(entry);
            EntryKey key = new(id, stackalloc byte[EntryKey.DigestBytes]);
            batch.Put(key, header, new ReadOnlySequence<byte>(entry[EntryHeader.Length..].ToArray()));
            done += EntryKey.EntryBytes(entry.Length);
            bool isTenth = done * 10 / total > tenths;
            if (isTenth || done - written > BatchBytes)
            {
                database.Write(batch);
                batch.Clear();
                written = done;
            }

            if (isTenth) // the last entry completes the last tenth, so every batch is written
            {
                tenths = done * 10 / total;
                EmbeddedLog.Converting(logger, tenths * 10, total);
            }
        });
    }
}

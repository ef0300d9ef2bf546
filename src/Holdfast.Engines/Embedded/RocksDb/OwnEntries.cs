using System.Buffers;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The entries in which a store keeps facts about itself. They are in the database, so that a backup has them too.</summary>
/// <remarks>They are written before the journal begins, and reach the disk with its first merge.</remarks>
internal static class OwnEntries
{
    /// <summary>The stored key of the entry that says how much of the journal the database has.</summary>
    public static ReadOnlyMemory<byte> MergeMarkKey { get; } =
        new EntryKey(MergeMarkId, new byte[EntryKey.DigestBytes]).Stored.ToArray();

    public static ReadOnlySpan<byte> MergeMarkId => RecordFamilies.MergeMark.Prefix;

    private static ReadOnlySpan<byte> LastBackup => RecordFamilies.LastBackup.Prefix;

    /// <summary>The records of all paged collections, without the changes in the journal.</summary>
    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public static void ReadOwners(RocksDatabase database, Action<long, PageOwner> visit) =>
        database.ReadRange(new(Database: null), 0, OwnerKey.EndPosition, (storedKey, entry) =>
        {
            if (OwnerKey.CollectionOf(storedKey[^EntrySeal.NameBytes..]) is { } collection)
            {
                EntryKey key = new(OwnerKey.Of(collection).Utf8.Span, stackalloc byte[EntryKey.DigestBytes]);
                visit(collection, PageOwner.Decode(key.Decrypt(entry)));
            }

            return true;
        });

    /// <summary>
    /// Version 0.2 keeps the service's own entries among those of database 0, where they would be counted and flushed. All of them expire
    /// within minutes, except the time of the last backup. This moves that one to the service's own range.
    /// </summary>
    /// <exception cref="RocksDbException">The database cannot be read or written.</exception>
    public static void MoveLastBackup(RocksDatabase database)
    {
        EntryKey old = new(LastBackup, new KeyRange(0), stackalloc byte[EntryKey.DigestBytes]);
        using PinnedEntry entry = database.Get(old);
        if (!entry.Bytes.IsEmpty)
        {
            using WriteBatch batch = new();
            batch.Put(
                new EntryKey(LastBackup, stackalloc byte[EntryKey.DigestBytes]),
                default,
                new ReadOnlySequence<byte>(old.Decrypt(entry.Bytes))
            );
            batch.Delete(old.Stored);
            database.Write(batch);
        }
    }
}

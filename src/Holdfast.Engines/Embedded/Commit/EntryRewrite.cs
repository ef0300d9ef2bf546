using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Replaces the bytes of an entry by others with the same value and write id, unless anything has changed the entry.</summary>
/// <param name="After">Empty to delete an entry that cannot be read, and so is in no cache.</param>
internal sealed record EntryRewrite(byte[] StoredKey, byte[] Before, byte[] After)
{
    /// <summary>The commit thread sets it. It counts only if the commit succeeds.</summary>
    public bool IsApplied { get; set; }

    /// <summary>Returns the rewrites whose entries are as they were read.</summary>
    /// <param name="pending">The records of the batch, which no read shows yet.</param>
    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public static List<EntryRewrite> FindValid(
        List<EntryRewrite> rewrites,
        List<JournalRecord> pending,
        RecentWrites recent,
        RocksDatabase database
    )
    {
        HashSet<string> changed = [.. pending.Select(record => Convert.ToHexString(record.Key))];
        HashSet<KeyRange> flushed =
        [
            .. pending.Where(record => record.Kind == JournalRecordKind.Flush).Select(record => KeyRange.Of(record.Key)),
        ];
        return rewrites.FindAll(rewrite =>
        {
            using PinnedEntry stored = recent.GetStored(database, rewrite.StoredKey);
            return stored.Bytes.SequenceEqual(rewrite.Before)
                && !flushed.Contains(KeyRange.Of(rewrite.StoredKey))
                && changed.Add(Convert.ToHexString(rewrite.StoredKey));
        });
    }
}

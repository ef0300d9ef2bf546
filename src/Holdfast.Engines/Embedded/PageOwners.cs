using Holdfast.Engines.Embedded.Clock;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded;

internal sealed class PageOwners(KeyListing listing, ExpiryClock clock) : IPageOwners
{
    /// <summary>A commit that has just found the root alive may still renew it.</summary>
    private const long GraceMs = TimeSpan.MillisecondsPerMinute;

    public ValueTask<(WriteResult Result, List<long> Collections, long Cursor)> ListAsync(
        long cursor,
        CancellationToken cancellationToken
    )
    {
        (KeyRange own, OwnerPageBuilder page) = (new(Database: null), new());
        return listing.RunAsync(() => page.ToPage(listing.Read(Walk)), cancellationToken);

        void Walk(StoreSnapshot snapshot) =>
            snapshot.Walk(own, cursor, (key, _) => page.TryAdd(own.PositionOf(key), key), OwnerKey.EndPosition);
    }

    /// <summary>It uses the expiry on the disk. That can be later than the exact one in memory, and holds after a crash.</summary>
    public ValueTask<(WriteResult Result, long? Collection)> FindCollectionAsync(
        int database,
        byte[] name,
        CancellationToken cancellationToken
    )
    {
        long? found = null;
        return listing.RunAsync(() => (listing.Read(Find), found), cancellationToken);

        void Find(StoreSnapshot snapshot)
        {
            KeyRange range = new(database);
            long position = range.PositionOf([.. new byte[range.PrefixBytes], .. name]);
            snapshot.Walk(range, position, Visit, position + 1);
        }

        bool Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            int order = key[^name.Length..].SequenceCompareTo(name);
            found =
                order == 0 && !EntryKey.HeaderOf(entry).IsExpired(clock.CertainMs() - GraceMs)
                    ? EntrySeal.CollectionOf(entry)
                    : null;
            return order < 0;
        }
    }
}

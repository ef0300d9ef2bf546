using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>An expired root counts until the <see cref="Sweeper"/> has taken its value.</summary>
internal sealed class PageOwners(KeyListing listing) : IPageOwners
{
    private const string ListSql = "SELECT key FROM holdfast_entries WHERE key >= $1 AND key < $2 ORDER BY key LIMIT $3";

    private const string FindSql =
        $"SELECT substring(entry FOR length({KeyListing.HeaderSql}) + $2) FROM holdfast_entries WHERE key = $1";

    public async ValueTask<(WriteResult Result, List<long> Collections, long Cursor)> ListAsync(
        long cursor,
        CancellationToken cancellationToken
    )
    {
        (byte[] from, byte[] to) = (
            RowKeys.BoundAt(database: null, cursor),
            RowKeys.BoundAt(database: null, OwnerKey.EndPosition)
        );
        (WriteResult result, OwnerPageBuilder listed) = await listing.ReadPageAsync(
            () => Statement(ListSql, Value(from), Value(to), Value(OwnerPageBuilder.MostEntries + KeyListing.SpareRows)),
            () => new OwnerPageBuilder(),
            (page, key, _) => page.TryAdd(RowKeys.PositionOf(key), key),
            cancellationToken
        );
        return listed.ToPage(result);
    }

    public async ValueTask<(WriteResult Result, long? Collection)> FindCollectionAsync(
        int database,
        byte[] name,
        CancellationToken cancellationToken
    )
    {
        (WriteResult result, List<byte[]> roots) = await listing.QueryAsync(
            () => Statement(FindSql, Value(RowKeys.Of(database, name)), Value(Cipher.NonceBytes + EntryKinds.CollectionIdBytes)),
            row => row.GetFieldValue<byte[]>(0),
            cancellationToken
        );
        byte[]? start = roots.FirstOrDefault();
        return start is null || EntryHeader.TryRead(start, out _)
            ? (result, EntrySeal.CollectionOf(start))
            : (WriteResult.Damaged("the root of a collection is damaged, or from a later version"), null);
    }
}

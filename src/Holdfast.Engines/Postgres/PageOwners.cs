using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Npgsql;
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
        OwnerPageBuilder page = new();
        (byte[] from, byte[] to) = (
            RowKeys.BoundAt(database: null, cursor),
            RowKeys.BoundAt(database: null, OwnerKey.EndPosition)
        );
        WriteResult result = await listing
            .QueryAsync(
                () => Statement(ListSql, Value(from), Value(to), Value(OwnerPageBuilder.MostEntries + KeyListing.SpareRows)),
                ReadAsync,
                cancellationToken
            )
            .ConfigureAwait(false);
        return page.ToPage(result);

        async Task ReadAsync(NpgsqlDataReader rows)
        {
            page = new(); // the statement may be repeated
            for (bool hasRoom = true; hasRoom && await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false); )
            {
                byte[] key = rows.GetFieldValue<byte[]>(0);
                hasRoom = page.TryAdd(RowKeys.PositionOf(key), key);
            }
        }
    }

    public async ValueTask<(WriteResult Result, long? Collection)> FindCollectionAsync(
        int database,
        byte[] name,
        CancellationToken cancellationToken
    )
    {
        byte[]? start = null;
        WriteResult result = await listing
            .QueryAsync(
                () =>
                    Statement(
                        FindSql,
                        Value(RowKeys.Of(database, name)),
                        Value(Cipher.NonceBytes + EntryKinds.CollectionIdBytes)
                    ),
                ReadAsync,
                cancellationToken
            )
            .ConfigureAwait(false);
        return start is null || EntryHeader.TryRead(start, out _)
            ? (result, EntrySeal.CollectionOf(start))
            : (WriteResult.Damaged("the root of a collection is damaged, or from a later version"), null);

        async Task ReadAsync(NpgsqlDataReader row) =>
            start = await row.ReadAsync(CancellationToken.None).ConfigureAwait(false) ? row.GetFieldValue<byte[]>(0) : null;
    }
}

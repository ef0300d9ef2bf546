using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>Removes expired rows for their key events, before the <see cref="Sweeper"/> does. The instance that deletes a row has its key.</summary>
internal sealed class ExpiredEntries(
    IEntryStore store,
    Chores chores,
    IdSeal ids,
    RemovalClock clock,
    Sweeper sweeper,
    StoreMetrics metrics
) : IExpiredEntries
{
    /// <summary>All sessions of a server share a few thousand locks.</summary>
    private const int BatchRows = 200;

    /// <summary>
    /// Takes the locks of a commit, because one that has just found the entry alive must still find its row. It waits for none: the
    /// transaction of that commit has looked for the expired entry itself.
    /// </summary>
    private const string RemoveSql = """
        DELETE FROM holdfast_entries WHERE ends_at_ms BETWEEN 1 AND $1 AND key = ANY (ARRAY(
          SELECT key FROM unnest($2, $3, $4) AS asked (key, lock, database_lock)
          WHERE pg_try_advisory_xact_lock_shared('holdfast_entries'::regclass::integer, database_lock)
            AND pg_try_advisory_xact_lock(lock)))
        RETURNING key
        """;

    /// <summary>The rows before <c>$2</c> and <c>$3</c> were seen by an earlier step.</summary>
    private const string SearchSql = $"""
        SELECT key, {KeyListing.HeaderSql}, due_at_ms FROM holdfast_entries
        WHERE due_at_ms BETWEEN $2 AND $1 AND (due_at_ms, key) > ($2, $3) AND ends_at_ms BETWEEN 1 AND $1
        ORDER BY due_at_ms, key LIMIT $4
        """;

    private (long DueAtMs, byte[] Key)? _searched;

    public bool IsClockConfirmed => clock.Read() is var time && time.CertainMs == time.NowMs;

    /// <remarks>The sweeper always leaves a row for a minute.</remarks>
    public void KeepExpired(bool keeps) { }

    public async ValueTask<ExpiredKeys> TakeAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        Snapshot rows = await store.ReadManyAsync(keys, static (_, _) => false, cancellationToken).ConfigureAwait(false);
        if (rows.Result.Status != StoreStatus.Ok)
        {
            return new(rows.Result, []);
        }

        (long nowMs, long certainMs) = clock.Read();
        ExpiredKeys removed = await RemoveAsync(EndingBetween(0, certainMs), cancellationToken).ConfigureAwait(false);
        metrics.CountExpiredKeys(removed.Keys.Count);
        ILookup<SessionKey, ExpiredEntry> entries = keys.Zip(rows.Expired ?? []).ToLookup(row => row.First, row => row.Second!);
        return removed with
        {
            Entries = [.. removed.Keys.Select(key => entries[key].First())],
            Unconfirmed = [.. EndingBetween(certainMs, nowMs)],
        };

        IEnumerable<SessionKey> EndingBetween(long afterMs, long untilMs) =>
            keys.Where((_, index) => rows.Expired?[index]?.AtMs is { } end && end > afterMs && end <= untilMs);
    }

    public async ValueTask<ExpiredKeys> TakeListedAsync(CancellationToken cancellationToken)
    {
        List<(long DueAtMs, byte[] Key, byte[] Header)> rows = [];
        WriteResult result = await chores.RunAsync(SearchAsync, cancellationToken).ConfigureAwait(false);
        bool hasMore = result.Status == StoreStatus.Ok && rows.Count == BatchRows;
        _searched = hasMore ? (rows[^1].DueAtMs, rows[^1].Key) : null;
        if (result.Status != StoreStatus.Ok)
        {
            return new(result, []);
        }

        SessionKey[] listed =
        [
            .. rows.Select(row => IdOf(row.Key, row.Header)).OfType<byte[]>().Select(id => new SessionKey(id)),
        ];
        ExpiredKeys taken =
            listed.Length == 0 ? ExpiredKeys.None : await TakeAsync(listed, cancellationToken).ConfigureAwait(false);
        return taken with { HasMore = hasMore };

        async Task SearchAsync(NpgsqlConnection connection, Primary primary)
        {
            (long dueAtMs, byte[] key) = _searched ?? (sweeper.SweptUntilMs(primary), []);
            await using NpgsqlBatch transaction = connection.Transaction(
                primary.Guard(),
                Statement($"SELECT {UseIndexesSql}"),
                Statement(SearchSql, Value(clock.Read().CertainMs), Value(dueAtMs), Value(key), Value(BatchRows))
            );
            await using NpgsqlDataReader row = await transaction.ExecuteReaderAsync(CancellationToken.None).ConfigureAwait(false);
            await primary.ConfirmAsync(row).ConfigureAwait(false);
            await row.NextResultAsync(CancellationToken.None).ConfigureAwait(false);
            rows.Clear(); // the statement may be repeated
            while (await row.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            {
                rows.Add((row.GetInt64(2), row.GetFieldValue<byte[]>(0), row.GetFieldValue<byte[]>(1)));
            }
        }
    }

    private static byte[] RowKeyOf(SessionKey key) => RowKeys.Of(Databases.DatabaseOf(key.Utf8.Span), SealedEntry.NameOf(key));

    private byte[]? IdOf(byte[] rowKey, byte[] start) =>
        EntryHeader.TryRead(start, out EntryHeader header)
            ? ids.Open(RowKeys.NameOf(rowKey), start.AsSpan(header.SealedId))
            : null;

    private async Task<ExpiredKeys> RemoveAsync(IEnumerable<SessionKey> keys, CancellationToken cancellationToken)
    {
        List<SessionKey> removed = [];
        foreach (SessionKey[] batch in keys.Distinct().Chunk(BatchRows))
        {
            byte[][] rowKeys = Array.ConvertAll(batch, RowKeyOf);
            (WriteResult result, List<byte[]> deleted) = await chores.QueryAsync(
                () =>
                    [
                        Statement(
                            RemoveSql,
                            Value(clock.Read().CertainMs),
                            Value(rowKeys),
                            Value(Array.ConvertAll(rowKeys, key => RowKeys.LockOf(key))),
                            Value(Array.ConvertAll(rowKeys, RowKeys.DatabaseLockOf))
                        ),
                    ],
                row => row.GetFieldValue<byte[]>(0),
                cancellationToken
            );
            if (result.Status != StoreStatus.Ok)
            {
                return new(result, removed);
            }

            removed.AddRange(batch.Where((_, index) => deleted.Exists(rowKey => rowKey.SequenceEqual(rowKeys[index]))));
        }

        return new(WriteResult.Ok, removed);
    }
}

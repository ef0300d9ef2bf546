using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>Counts, lists and exports by walking the primary key, in which the entries of a database lie together.</summary>
/// <param name="ids">Null if no ids are stored.</param>
/// <param name="nowMs">The time by which entries end.</param>
internal sealed class KeyListing(Opening opening, Chores chores, IdSeal? ids, ValueSecrets secrets, Func<long> nowMs)
    : IKeyListing,
        ISealedExport,
        IHighDatabases
{
    /// <summary>The header has at most 12 bytes and the sealed id, whose length is in the last two of them.</summary>
    public const string HeaderSql = """
        substring(entry FOR 12 + CASE get_byte(substring(entry FOR 12), 0) WHEN 1 THEN 0
          ELSE get_byte(substring(entry FOR 12), 10) + 256 * get_byte(substring(entry FOR 12), 11) END)
        """;

    /// <summary>So many rows are read beyond a page, to find where its last position ends.</summary>
    public const int SpareRows = 8;

    private const string LiveRows =
        "FROM holdfast_entries WHERE key >= $1 AND key < $2 AND (ends_at_ms = 0 OR ends_at_ms > $3) ORDER BY key LIMIT $4";

    /// <summary>PostgreSQL knows the length of a large entry without reading it.</summary>
    private const string CountSql = $"""
        SELECT count(*), count(*) FILTER (WHERE ends_at_ms <> 0), decode(max(encode(key, 'hex') COLLATE "C"), 'hex'),
          coalesce(sum(bytes), 0)
        FROM (SELECT key, ends_at_ms, octet_length(key) + octet_length(entry) AS bytes {LiveRows}) live
        """;

    /// <summary>The 12 bytes behind the header are the nonce, whose stamp tells a session.</summary>
    private const string ListSql = $"SELECT key, ends_at_ms, substring(entry FOR length({HeaderSql}) + 12) {LiveRows}";

    private const string ExportSql = $"SELECT key, ends_at_ms, entry {LiveRows}";

    /// <summary>Jumps from the first key of one high database to that of the next.</summary>
    private const string HighSql = """
        WITH RECURSIVE used (code) AS (
          (SELECT substring(key FOR 3) FROM holdfast_entries WHERE key > $1 ORDER BY key LIMIT 1)
          UNION ALL
          SELECT (SELECT substring(key FOR 3) FROM holdfast_entries WHERE key > set_byte(code, 2, get_byte(code, 2) + 1) ORDER BY key LIMIT 1)
          FROM used WHERE get_byte(code, 2) < 255
        )
        SELECT code FROM used WHERE code IS NOT NULL
        """;

    public bool CanList => ids is not null;

    /// <summary>Counts the first rows exactly, and extrapolates from the last key, because hashes are spread evenly.</summary>
    public async ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken)
    {
        KeyCount count = default;
        WriteResult result = await QueryAsync(CountSql, database, 0, KeyCount.ExactUpTo + 1, ReadAsync, cancellationToken)
            .ConfigureAwait(false);
        return count with { Result = result };

        async Task ReadAsync(NpgsqlDataReader row)
        {
            await row.ReadAsync(CancellationToken.None).ConfigureAwait(false);
            long keys = row.GetInt64(0);
            double share =
                keys > KeyCount.ExactUpTo ? (RowKeys.PositionOf(row.GetFieldValue<byte[]>(2)) + 1.0) / RowKeys.Positions : 1;
            count = new KeyCount(WriteResult.Ok, (long)(keys / share), (long)(row.GetInt64(1) / share))
            {
                Bytes = (long)(row.GetInt64(3) / share),
            };
        }
    }

    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        KeyPageBuilder page = new(ids, secrets, count);
        WriteResult result = await QueryAsync(ListSql, database, cursor, count + SpareRows, ReadAsync, cancellationToken)
            .ConfigureAwait(false);
        return page.ToPage(result);

        async Task ReadAsync(NpgsqlDataReader rows)
        {
            page = new(ids, secrets, count); // the statement may be repeated
            bool hasRoom = true;
            while (hasRoom && await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            {
                byte[] key = rows.GetFieldValue<byte[]>(0);
                hasRoom = page.TryAdd(RowKeys.PositionOf(key), key, rows.GetInt64(1), rows.GetFieldValue<byte[]>(2));
            }
        }
    }

    public async ValueTask<SealedPage> ExportAsync(int database, long cursor, CancellationToken cancellationToken)
    {
        const int Rows = SealedPageBuilder.MostEntries + SpareRows;
        SealedPageBuilder page = new();
        WriteResult result = await QueryAsync(ExportSql, database, cursor, Rows, ReadAsync, cancellationToken)
            .ConfigureAwait(false);
        return page.ToPage(result);

        async Task ReadAsync(NpgsqlDataReader rows)
        {
            page = new(); // the statement may be repeated
            bool hasRoom = true;
            while (hasRoom && await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            {
                byte[] key = rows.GetFieldValue<byte[]>(0);
                hasRoom = page.TryAdd(
                    RowKeys.PositionOf(key),
                    RowKeys.NameOf(key),
                    rows.GetInt64(1),
                    rows.GetFieldValue<byte[]>(2)
                );
            }
        }
    }

    public async ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(CancellationToken cancellationToken)
    {
        List<int?> found = [];
        WriteResult result = await QueryAsync(
                () => Statement(HighSql, Value(RowKeys.StartOf(Databases.Count))),
                ReadAsync,
                cancellationToken
            )
            .ConfigureAwait(false);
        return (result, [.. found.OfType<int>()]);

        async Task ReadAsync(NpgsqlDataReader rows)
        {
            found.Clear(); // the statement may be repeated
            while (await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            {
                found.Add(DatabaseCode.Read(rows.GetFieldValue<byte[]>(0)));
            }
        }
    }

    private Task<WriteResult> QueryAsync(
        string sql,
        int database,
        long position,
        int limit,
        Func<NpgsqlDataReader, Task> read,
        CancellationToken cancellationToken
    ) =>
        QueryAsync(
            () =>
                Statement(
                    sql,
                    Value(RowKeys.BoundAt(database, Math.Max(position, 0))),
                    Value(DatabaseCode.After(database)),
                    Value(nowMs()),
                    Value(limit)
                ),
            read,
            cancellationToken
        );

    public async Task<WriteResult> QueryAsync(
        Func<NpgsqlBatchCommand> statement,
        Func<NpgsqlDataReader, Task> read,
        CancellationToken cancellationToken
    )
    {
        // A statement may take long, but a primary is awaited only as long as for any request.
        if (await opening.WaitForPrimaryAsync(cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return WriteResult.Unavailable(obstacle);
        }

        return await chores.RunAsync(RunAsync, cancellationToken).ConfigureAwait(false);

        async Task RunAsync(NpgsqlConnection connection, Primary primary)
        {
            await using NpgsqlBatch transaction = connection.Transaction(primary.Guard(), statement());
            await using NpgsqlDataReader rows = await transaction
                .ExecuteReaderAsync(CancellationToken.None)
                .ConfigureAwait(false);
            await primary.ConfirmAsync(rows).ConfigureAwait(false);
            await read(rows).ConfigureAwait(false);
        }
    }
}

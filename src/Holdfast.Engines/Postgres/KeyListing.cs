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
        (WriteResult result, List<KeyCount> counts) = await QueryAsync(
            () => LiveRowsOf(CountSql, database, 0, KeyCount.ExactUpTo + 1),
            ReadCount,
            cancellationToken
        );
        return counts.FirstOrDefault() with { Result = result };

        static KeyCount ReadCount(NpgsqlDataReader row)
        {
            long keys = row.GetInt64(0);
            double share =
                keys > KeyCount.ExactUpTo ? (RowKeys.PositionOf(row.GetFieldValue<byte[]>(2)) + 1.0) / RowKeys.Positions : 1;
            return new KeyCount(WriteResult.Ok, (long)(keys / share), (long)(row.GetInt64(1) / share))
            {
                Bytes = (long)(row.GetInt64(3) / share),
            };
        }
    }

    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        (WriteResult result, KeyPageBuilder listed) = await ReadPageAsync(
            () => LiveRowsOf(ListSql, database, cursor, count + SpareRows),
            () => new KeyPageBuilder(ids, secrets, count),
            (page, key, row) => page.TryAdd(RowKeys.PositionOf(key), key, row.GetInt64(1), row.GetFieldValue<byte[]>(2)),
            cancellationToken
        );
        return listed.ToPage(result);
    }

    public async ValueTask<SealedPage> ExportAsync(int database, long cursor, CancellationToken cancellationToken)
    {
        (WriteResult result, SealedPageBuilder exported) = await ReadPageAsync(
            () => LiveRowsOf(ExportSql, database, cursor, SealedPageBuilder.MostEntries + SpareRows),
            () => new SealedPageBuilder(),
            (page, key, row) =>
                page.TryAdd(RowKeys.PositionOf(key), RowKeys.NameOf(key), row.GetInt64(1), row.GetFieldValue<byte[]>(2)),
            cancellationToken
        );
        return exported.ToPage(result);
    }

    public async ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(CancellationToken cancellationToken)
    {
        (WriteResult result, List<int?> found) = await QueryAsync(
            () => Statement(HighSql, Value(RowKeys.StartOf(Databases.Count))),
            row => DatabaseCode.Read(row.GetFieldValue<byte[]>(0)),
            cancellationToken
        );
        return (result, [.. found.OfType<int>()]);
    }

    /// <summary>Returns all rows. A statement may take long, but a primary is awaited only as long as for any request.</summary>
    public async Task<(WriteResult Result, List<T> Rows)> QueryAsync<T>(
        Func<NpgsqlBatchCommand> statement,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken
    ) =>
        await opening.WaitForPrimaryAsync(cancellationToken) is { } obstacle
            ? (WriteResult.Unavailable(obstacle), [])
            : await chores.QueryAsync(() => [statement()], read, cancellationToken);

    /// <summary>Like <see cref="QueryAsync"/>, but ends when the page is full.</summary>
    /// <param name="tryAdd">Gets the first column, which is the key, and the row.</param>
    public async Task<(WriteResult Result, TPage Page)> ReadPageAsync<TPage>(
        Func<NpgsqlBatchCommand> statement,
        Func<TPage> create,
        Func<TPage, byte[], NpgsqlDataReader, bool> tryAdd,
        CancellationToken cancellationToken
    ) =>
        await opening.WaitForPrimaryAsync(cancellationToken) is { } obstacle
            ? (WriteResult.Unavailable(obstacle), create())
            : await chores.QueryAsync(
                () => [statement()],
                create,
                (page, row) => tryAdd(page, row.GetFieldValue<byte[]>(0), row),
                cancellationToken
            );

    private NpgsqlBatchCommand LiveRowsOf(string sql, int database, long position, int limit) =>
        Statement(
            sql,
            Value(RowKeys.BoundAt(database, Math.Max(position, 0))),
            Value(DatabaseCode.After(database)),
            Value(nowMs()),
            Value(limit)
        );
}

using System.Security.Cryptography;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>Changes rows in place. An UPDATE brings back no row, and the version stays, so it needs none of the locks of a commit.</summary>
/// <param name="ids">Null if no ids are stored.</param>
internal sealed class NameRewriter(Chores chores, IdSeal? ids, ValueSecrets secrets, TimeProvider time) : IKeyNames
{
    /// <summary>An update skips locked rows, so that it cannot deadlock with a commit. It is repeated for them.</summary>
    private const int Attempts = 3;

    /// <summary>Reads about 1 MiB. PostgreSQL knows the length of a large entry without reading it.</summary>
    private const string ReadSql = """
        SELECT key, version, entry FROM (
          SELECT *, sum(octet_length(entry)) OVER (ORDER BY key) - octet_length(entry) AS bytes_before
          FROM holdfast_entries WHERE key = ANY ($1) AND key > $2
        ) asked WHERE bytes_before < 1048576 ORDER BY key
        """;

    private const string NameSql = """
        WITH free AS (
          SELECT key, asked.entry FROM unnest($1, $2, $3, $4) AS asked (key, header, version, entry) JOIN holdfast_entries e USING (key)
          WHERE e.key = ANY ($1) AND e.version = asked.version AND substring(e.entry FOR length(header)) = header
          FOR UPDATE OF e SKIP LOCKED
        )
        UPDATE holdfast_entries e SET entry = free.entry FROM free WHERE e.key = ANY ($1) AND e.key = free.key RETURNING 1
        """;

    private const string ExpireSql = """
        UPDATE holdfast_entries SET ends_at_ms = $3, due_at_ms = least(due_at_ms, $3) WHERE key = ANY (ARRAY(
          SELECT key FROM unnest($1, $2) AS asked (key, header) JOIN holdfast_entries e USING (key)
          WHERE e.key = ANY ($1) AND e.ends_at_ms = 0 AND substring(e.entry FOR length(header)) = header
          FOR UPDATE OF e SKIP LOCKED))
        RETURNING 1
        """;

    private const string DeleteSql = """
        DELETE FROM holdfast_entries WHERE key = ANY (ARRAY(
          SELECT key FROM unnest($1, $2) AS asked (key, header) JOIN holdfast_entries e USING (key)
          WHERE e.key = ANY ($1) AND substring(e.entry FOR length(header)) = header
          FOR UPDATE OF e SKIP LOCKED))
        RETURNING 1
        """;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    public NamingRules? Rules => ids?.Rules;

    public ValueSecrets Secrets => secrets;

    public Task<WriteResult> StoreAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken) =>
        SealAgainAsync(keys, (seal, entry) => seal.WithSealedId(entry, ids!, keepsWriteId: false), cancellationToken);

    public Task<WriteResult> AddSecretAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken) =>
        SealAgainAsync(keys, (seal, entry) => seal.WithSecret(entry, ids, keepsWriteId: false), cancellationToken);

    public Task<(WriteResult Result, int Changed)> DeleteAsync(
        IReadOnlyList<UnlistedEntry> entries,
        CancellationToken cancellationToken
    )
    {
        byte[][] keys = [.. entries.Select(entry => entry.StoredKey)];
        byte[][] headers = [.. entries.Select(entry => entry.Header)];
        return UpdateAsync(() => [Statement(DeleteSql, Value(keys), Value(headers))], keys.Length, cancellationToken);
    }

    private async Task<WriteResult> SealAgainAsync(
        IReadOnlyList<SessionKey> keys,
        Func<EntrySeal, byte[], byte[]?> sealAgain,
        CancellationToken cancellationToken
    )
    {
        byte[][] rowKeys = [.. keys.Select(key => RowKeys.Of(Databases.DatabaseOf(key.Utf8.Span), SealedEntry.NameOf(key)))];
        ILookup<string, SessionKey> names = rowKeys
            .Zip(keys)
            .ToLookup(pair => Convert.ToHexString(pair.First), pair => pair.Second);
        byte[] after = [];
        while (true)
        {
            (WriteResult result, List<Row> rows) = await chores
                .QueryAsync(
                    () => [Statement(ReadSql, Value(rowKeys), Value(after))],
                    row => new Row(row.GetFieldValue<byte[]>(0), row.GetInt64(1), row.GetFieldValue<byte[]>(2)),
                    cancellationToken
                )
                .ConfigureAwait(false);
            if (result.Status != StoreStatus.Ok || rows.Count == 0)
            {
                return result;
            }

            after = rows[^1].Key;

            // Not on the thread of the socket, which serves sessions too.
            Row[] named = await Task.Run(
                    () =>
                        rows.Select(row => SealAgain(row, names[Convert.ToHexString(row.Key)].First(), sealAgain))
                            .OfType<Row>()
                            .ToArray(),
                    cancellationToken
                )
                .ConfigureAwait(false);
            (result, _) = await UpdateAsync(() => StatementsToStore(named), named.Length, cancellationToken)
                .ConfigureAwait(false);
            if (result.Status != StoreStatus.Ok)
            {
                return result;
            }
        }
    }

    public Task<(WriteResult Result, int Changed)> ExpireAsync(
        IReadOnlyList<UnlistedEntry> entries,
        long endsAtMs,
        CancellationToken cancellationToken
    )
    {
        byte[][] keys = [.. entries.Select(entry => entry.StoredKey)];
        byte[][] headers = [.. entries.Select(entry => entry.Header)];
        return UpdateAsync(
            () => [Statement(ExpireSql, Value(keys), Value(headers), Value(endsAtMs))],
            keys.Length,
            cancellationToken
        );
    }

    /// <summary>A name that a failover loses is stored again. So this waits for no standby, and holds no row meanwhile.</summary>
    private static NpgsqlBatchCommand[] StatementsToStore(Row[] named) =>
        [
            Statement("SET LOCAL synchronous_commit = off"),
            Statement(
                NameSql,
                Value(Array.ConvertAll(named, row => row.Key)),
                Value(Array.ConvertAll(named, row => row.OldHeader)),
                Value(Array.ConvertAll(named, row => row.Version)),
                Value(Array.ConvertAll(named, row => row.Entry))
            ),
        ];

    private Row? SealAgain(Row row, SessionKey key, Func<EntrySeal, byte[], byte[]?> sealAgain)
    {
        EntrySeal seal = EntrySeal.Of(key.Utf8.Span, stackalloc byte[SHA512.HashSizeInBytes], secrets);
        return EntryHeader.TryRead(row.Entry, out EntryHeader header) && sealAgain(seal, row.Entry) is { } named
            ? row with
            {
                OldHeader = row.Entry[..header.Bytes],
                Entry = named,
            }
            : null;
    }

    private async Task<(WriteResult Result, int Changed)> UpdateAsync(
        Func<NpgsqlBatchCommand[]> statements,
        int rows,
        CancellationToken cancellationToken
    )
    {
        int changed = 0;
        for (int attempt = 0; attempt < Attempts && changed < rows; attempt++)
        {
            await Task.Delay(s_pause * attempt, time, cancellationToken).ConfigureAwait(false);
            (WriteResult result, List<int> updated) = await chores
                .QueryAsync(statements, row => row.GetInt32(0), cancellationToken)
                .ConfigureAwait(false);
            if (result.Status != StoreStatus.Ok)
            {
                return (result, changed);
            }

            changed += updated.Count;
        }

        return (WriteResult.Ok, changed);
    }

    private sealed record Row(byte[] Key, long Version, byte[] Entry)
    {
        public byte[] OldHeader { get; init; } = [];
    }
}

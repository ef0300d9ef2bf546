using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Reads and replaces the rows of the atomic table. Each failure is a <see cref="ClusterFailedException"/>.</summary>
/// <param name="deleteFallback">Null if deletes do not fall back.</param>
/// <param name="deadline">The time for all statements of one operation.</param>
internal sealed class AtomicTable(
    CqlCluster cluster,
    AtomicStatements statements,
    EachQuorumReads reads,
    DeleteFallback? deleteFallback,
    TimeSpan deadline,
    TimeProvider time
)
{
    public const int RowsPerPage = 1000;

    private static readonly WriteResult s_unknownKind = WriteResult.Damaged(
        "an atomic key has a type of a later version: upgrade this instance"
    );

    private static readonly WriteResult s_incomplete = WriteResult.Damaged("a row of the atomic table is damaged");

    /// <param name="began">The timestamp at which the operation began.</param>
    public async ValueTask<AtomicRow> ReadAsync(SessionKey key, long began, CancellationToken cancellationToken)
    {
        CqlResult result = await reads.ReadAsync(
            statements.Get,
            statements.GetEverywhere,
            new SessionValues(key),
            LeftSince(began),
            cancellationToken
        );
        using CqlRows rows = ClusterFailedException.RowsOf(result, cancellationToken)!;
        if (!rows.Read() || rows.IsNull(4))
        {
            return AtomicRow.None;
        }

        EntryKind kind = KindColumn.Read(rows, 0);
        return new(
            Enum.IsDefined(kind) ? kind : throw new ClusterFailedException(s_unknownKind),
            rows.Column(1).ToArray(),
            NumberIn(rows, 2),
            NumberIn(rows, 3),
            NumberIn(rows, 4),
            rows.Column(5).ToArray()
        )
        {
            KeptUntilMs = BinaryPrimitives.TryReadInt32BigEndian(rows.Column(6), out int secondsLeft)
                ? new SessionTtl(secondsLeft).EndFrom(time.GetUtcNow().ToUnixTimeMilliseconds())
                : 0,
        };
    }

    /// <summary>Replaces the row if it has a version. False may also mean that an earlier attempt of this very statement was applied.</summary>
    /// <param name="version">Null for no row.</param>
    /// <param name="began">The timestamp at which the operation began.</param>
    public async ValueTask<bool> SwapAsync(
        SessionKey key,
        long? version,
        AtomicRow next,
        long began,
        CancellationToken cancellationToken
    )
    {
        // Cassandra takes the time of a conditional write from its ballot. The timestamp only tells the client that this is a write.
        long timestamp = cluster.NextTimestamp();
        SwapValues values = new(key, version, next, next.TtlSecondsAt(time.GetUtcNow().ToUnixTimeMilliseconds()));
        bool isDelete = next.EndsAtMs == AtomicRow.Ended;
        CqlResult result = await (
            isDelete && deleteFallback is not null
                ? deleteFallback.ExecuteAsync(
                    statements.SwapForDelete,
                    statements.Swap,
                    values,
                    timestamp,
                    began,
                    cancellationToken
                )
                : cluster.ExecuteAsync(
                    isDelete ? statements.SwapForDelete : statements.Swap,
                    values,
                    timestamp,
                    LeftSince(began),
                    cancellationToken
                )
        );
        using CqlRows? rows = ClusterFailedException.RowsOf(result, cancellationToken);
        return rows is not null && rows.Read() && rows.Column(0) is [not 0];
    }

    /// <summary>For a delete of which only its receipt tells. Nobody has then waited for the other data centres.</summary>
    /// <param name="began">The timestamp at which the operation began.</param>
    public async ValueTask ConfirmDeleteAsync(SessionKey key, long began, CancellationToken cancellationToken)
    {
        if (statements.GetForDelete is not { } read)
        {
            return;
        }

        if (deleteFallback is not null)
        {
            await deleteFallback.ConfirmAsync(read, new SessionValues(key), cancellationToken);
            return;
        }

        CqlResult result = await cluster.ExecuteAsync(read, new SessionValues(key), null, LeftSince(began), cancellationToken);
        ClusterFailedException.RowsOf(result, cancellationToken)?.Dispose();
    }

    /// <summary>Reads the next rows in the order of their tokens, without their values. A page that is not full is the last.</summary>
    public async Task<List<RowHead>> ReadPageAsync(long afterToken, CancellationToken cancellationToken)
    {
        string cql = string.Create(
            CultureInfo.InvariantCulture,
            $"SELECT token(key), key, kind, ends_at_ms, hides_until_ms FROM {statements.Table} WHERE token(key) > {afterToken} LIMIT {RowsPerPage}"
        );
        CqlResult result = await cluster.QueryAsync(cql, ConsistencyLevel.LocalQuorum, cancellationToken);
        using CqlRows rows = ClusterFailedException.RowsOf(result, cancellationToken)!;
        List<RowHead> heads = [];
        while (rows.Read())
        {
            EntryKind kind = KindColumn.Read(rows, 2);
            heads.Add(
                new(NumberIn(rows, 0), new SessionKey(rows.Column(1).ToArray()), kind, NumberIn(rows, 3), NumberIn(rows, 4))
            );
        }

        return heads;
    }

    /// <summary>Reads the whole table, page by page.</summary>
    public async IAsyncEnumerable<List<RowHead>> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<RowHead> page = await ReadPageAsync(long.MinValue, cancellationToken);
        yield return page;
        while (page.Count == RowsPerPage)
        {
            yield return page = await ReadPageAsync(page[^1].Token, cancellationToken);
        }
    }

    private static long NumberIn(CqlRows rows, int column) =>
        BinaryPrimitives.TryReadInt64BigEndian(rows.Column(column), out long number)
            ? number
            : throw new ClusterFailedException(s_incomplete);

    private TimeSpan LeftSince(long began) =>
        deadline - time.GetElapsedTime(began) is var left && left > TimeSpan.Zero
            ? left
            : throw new ClusterFailedException(
                WriteResult.Unavailable("the time for an atomic key is over: the cluster is slow, or others keep writing the key")
            );

    private sealed class SwapValues(SessionKey key, long? version, AtomicRow next, int ttlSeconds) : ICqlValues
    {
        public ReadOnlySpan<byte> PartitionKey => key.Utf8.Span;

        public string? Caller => key.RequestId;

        public int Count => 9;

        public void Write(CqlValueWriter writer)
        {
            writer.WriteInt32(ttlSeconds);
            KindColumn.Write(writer, next.Kind);
            writer.WriteBytes(next.Value);
            writer.WriteInt64(next.EndsAtMs);
            writer.WriteInt64(next.HidesUntilMs);
            writer.WriteInt64(next.Version!.Value);
            writer.WriteBytes(next.Receipts);
            writer.WriteBytes(key.Utf8.Span);
            if (version is { } demanded)
            {
                writer.WriteInt64(demanded);
            }
            else
            {
                writer.WriteNull();
            }
        }
    }
}

/// <summary>The column <c>kind</c> of the atomic table: the number of the kind, or null for a sorted set.</summary>
/// <remarks>The null is how the rows of sorted sets have always been stored. An unknown number is refused, so a further kind can have its own.</remarks>
internal static class KindColumn
{
    public static EntryKind Read(CqlRows rows, int column) =>
        rows.IsNull(column) ? EntryKind.SortedSet : (EntryKind)BinaryPrimitives.ReadInt32BigEndian(rows.Column(column));

    public static void Write(CqlValueWriter writer, EntryKind kind)
    {
        if (kind == EntryKind.SortedSet)
        {
            writer.WriteNull();
        }
        else
        {
            writer.WriteInt32((int)kind);
        }
    }
}

/// <summary>What a search of the atomic table reads of an <see cref="AtomicRow"/>.</summary>
internal sealed record RowHead(long Token, SessionKey Key, EntryKind Kind, long EndsAtMs, long HidesUntilMs)
{
    public bool Decides(long nowMs) => AtomicRow.Decides(EndsAtMs, HidesUntilMs, nowMs);

    public bool IsLiveIn(int database, long nowMs) =>
        (EndsAtMs == 0 || EndsAtMs > nowMs) && Databases.DatabaseOf(Key.Utf8.Span) == database;
}

using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Tables;

/// <summary>What identifies this copy of the tables, and what the reserved rows of <c>holdfast_receipts</c> say.</summary>
/// <remarks>
/// The writers of those rows are harmless ones, so older releases ignore them. Holdfast 0.7 keeps a row of its own under the first such writer.
/// <list type="bullet">
/// <item>
/// The stamp holds the id of the transaction that wrote it, and the object id of <c>holdfast_entries</c>. A restore writes the row in another
/// transaction, so the stamp no longer fits. Physical replication, pg_upgrade and VACUUM FULL keep both ids.
/// </item>
/// <item>The doubt says that an instance has found logouts missing, although the stamp does not show that.</item>
/// <item>The acceptance holds the time at which an operator has last chosen to go on with restored tables.</item>
/// <item>The timeline is the one on which an instance has last served the tables. A restore to a point in time begins a later one.</item>
/// <item>The clock note exists while an instance outvotes the primary's clock, and lets the others join its time.</item>
/// </list>
/// </remarks>
/// <param name="EntriesTable">The object id of <c>holdfast_entries</c>.</param>
/// <param name="EntriesFile">The file of that table. A restore replaces it, and so does VACUUM FULL.</param>
internal sealed record Markers(long EntriesTable, long EntriesFile)
{
    /// <summary>The present <see cref="EntriesFile"/>; null while the table is missing.</summary>
    public const string EntriesFileSql = "pg_relation_filenode(to_regclass('holdfast_entries'))::bigint";

    /// <summary>
    /// Returns no row while a restore runs, because pg_restore creates the primary keys last. A note has the store's time. After another step
    /// of the primary's clock, the note no longer fits that clock.
    /// </summary>
    private const string ReadSql = """
        SELECT entries.oid::bigint, entries.relfilenode::bigint, entries.reltuples >= 0,
          (SELECT relfilenode::bigint FROM pg_class WHERE oid = to_regclass('holdfast_entries_pkey')),
          (SELECT relfilenode::bigint FROM pg_class WHERE oid = to_regclass('holdfast_receipts')),
          stamp.xid, coalesce(stamp.batch <> ((entries.oid::bigint << 32) | stamp.xid), false),
          EXISTS (SELECT FROM holdfast_receipts WHERE writer = $2),
          (SELECT batch FROM holdfast_receipts WHERE writer = $3),
          (SELECT batch FROM holdfast_receipts WHERE writer = $4
            AND clock_timestamp() - batch * interval '1 ms' - written_at BETWEEN interval '-1 s' AND interval '2 min'),
          (SELECT batch FROM holdfast_receipts WHERE writer = $5)
        FROM pg_class entries LEFT JOIN (SELECT xmin::text::bigint AS xid, batch FROM holdfast_receipts WHERE writer = $1) stamp ON true
        WHERE entries.oid = to_regclass('holdfast_entries')
          AND to_regclass('holdfast_entries_pkey') IS NOT NULL AND to_regclass('holdfast_receipts_pkey') IS NOT NULL
        """;

    /// <summary>No release sweeps a receipt with this date.</summary>
    private const string ForEver = "'9999-01-01Z'";

    /// <summary>Writes nothing if the table or the stamp has changed since the instance has judged them.</summary>
    private const string StampSql = $$"""
        INSERT INTO holdfast_receipts AS stamp
          SELECT $1, (to_regclass('holdfast_entries')::oid::bigint << 32) | (txid_current() & 4294967295), '{}', {{ForEver}}
          WHERE {{EntriesFileSql}} = $2
          ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch WHERE stamp.xmin::text::bigint = $3
        """;

    /// <summary>Writes nothing if the table has changed since the instance has judged it.</summary>
    private const string TimelineSql = $$"""
        INSERT INTO holdfast_receipts SELECT $1, $3, '{}', {{ForEver}} WHERE {{EntriesFileSql}} = $2
          ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch
        """;

    /// <summary>A doubt that comes late must not take back the acceptance that has answered it.</summary>
    private const string DoubtSql = $$"""
        INSERT INTO holdfast_receipts SELECT $1, 0, '{}', {{ForEver}}
          WHERE coalesce((SELECT batch FROM holdfast_receipts WHERE writer = $2), 0) = $3 ON CONFLICT (writer) DO NOTHING
        """;

    private const string AcceptSql = $$"""
        INSERT INTO holdfast_receipts AS earlier VALUES ($1, $2, '{}', {{ForEver}})
          ON CONFLICT (writer) DO UPDATE SET batch = greatest(excluded.batch, earlier.batch + 1)
        """;

    private const string NoteSql = """
        INSERT INTO holdfast_receipts VALUES ($1, $2, '{}', to_timestamp($3::float8 / 1000))
          ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch, written_at = excluded.written_at
        """;

    /// <summary>Lets reads pass. A doubt and an acceptance take turns by it, so that each sees the other.</summary>
    private const string LockSql = "LOCK holdfast_receipts IN SHARE ROW EXCLUSIVE MODE";

    private static readonly long s_note = BatchReceipt.HarmlessWriter(1);
    private static readonly long s_stamp = BatchReceipt.HarmlessWriter(2);
    private static readonly long s_doubt = BatchReceipt.HarmlessWriter(3);
    private static readonly long s_acceptance = BatchReceipt.HarmlessWriter(4);
    private static readonly long s_timeline = BatchReceipt.HarmlessWriter(5);

    /// <summary>True if PostgreSQL knows how many rows the entries have. TRUNCATE makes it forget that.</summary>
    public bool IsCounted { get; init; }

    /// <summary>The file of the entries' primary key. A move to another tablespace keeps it.</summary>
    public long IndexFile { get; init; }

    public long ReceiptsFile { get; init; }

    /// <summary>The transaction that wrote the row of the stamp; null without a stamp.</summary>
    public long? StampXid { get; init; }

    /// <summary>True if the stamp was written for another copy of the tables.</summary>
    public bool IsStampCopied { get; init; }

    public bool IsDoubted { get; init; }

    /// <summary>Null if no operator has accepted these tables. An acceptance that came with a restore does not count.</summary>
    public long? AcceptedAtMs => IsStampCopied ? null : StoredAcceptanceMs;

    /// <summary>How far an instance has found the primary's clock to be ahead; null without a recent note.</summary>
    public long? PrimaryAheadMs { get; init; }

    /// <summary>What the row of the acceptance says; null without that row.</summary>
    public long? StoredAcceptanceMs { get; init; }

    /// <summary>The timeline on which an instance has last served these tables; null if none has noted it.</summary>
    public long? ServedTimeline { get; init; }

    public static NpgsqlBatchCommand Ask() =>
        Statement(ReadSql, Value(s_stamp), Value(s_doubt), Value(s_acceptance), Value(s_note), Value(s_timeline));

    /// <summary>Returns null if the tables are not complete.</summary>
    public static Markers? Read(NpgsqlDataReader row) =>
        row.IsOnRow && !row.IsDBNull(3) && !row.IsDBNull(4)
            ? new(row.GetInt64(0), row.GetInt64(1))
            {
                IsCounted = row.GetBoolean(2),
                IndexFile = row.GetInt64(3),
                ReceiptsFile = row.GetInt64(4),
                StampXid = row.GetFieldValue<long?>(5),
                IsStampCopied = row.GetBoolean(6),
                IsDoubted = row.GetBoolean(7),
                StoredAcceptanceMs = row.GetFieldValue<long?>(8),
                PrimaryAheadMs = row.GetFieldValue<long?>(9),
                ServedTimeline = row.GetFieldValue<long?>(10),
            }
            : null;

    /// <param name="nowMs">The store's time.</param>
    public static NpgsqlBatchCommand WriteNote(long primaryAheadMs, long nowMs) =>
        Statement(NoteSql, Value(s_note), Value(primaryAheadMs), Value(nowMs));

    public NpgsqlBatchCommand WriteStamp() => Statement(StampSql, Value(s_stamp), Value(EntriesFile), Value(StampXid ?? -1));

    public NpgsqlBatchCommand WriteTimeline(long timeline) =>
        Statement(TimelineSql, Value(s_timeline), Value(EntriesFile), Value(timeline));

    public NpgsqlBatchCommand[] WriteDoubt() =>
        [Statement(LockSql), Statement(DoubtSql, Value(s_doubt), Value(s_acceptance), Value(StoredAcceptanceMs ?? 0))];

    public NpgsqlBatchCommand[] WriteAcceptance(long atMs, long timeline) =>
        [
            Statement(LockSql),
            Statement("DELETE FROM holdfast_receipts WHERE writer IN ($1, $2)", Value(s_doubt), Value(s_stamp)),
            Statement(AcceptSql, Value(s_acceptance), Value(atMs)),
            WriteStamp(),
            WriteTimeline(timeline),
        ];

    /// <summary>True if the table of entries was created again or truncated. Both markers must be of one cluster.</summary>
    public bool ShowNewEntriesSince(Markers earlier) =>
        earlier.EntriesTable != EntriesTable
        || (earlier.EntriesFile != EntriesFile && earlier.IndexFile != IndexFile && !IsCounted);

    /// <summary>True if an operator has accepted these tables after that logout, and so has chosen what becomes of it.</summary>
    public bool WereAcceptedAfter(BatchReceipt logout) => AcceptedAtMs > logout.WrittenAt.ToUnixTimeMilliseconds();
}

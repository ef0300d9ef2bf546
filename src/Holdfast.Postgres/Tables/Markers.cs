using Npgsql;
using static Holdfast.Postgres.Connecting.Commands;

namespace Holdfast.Postgres.Tables;

/// <summary>What two reserved rows of <c>holdfast_receipts</c> say. Their writers are harmless ones, so older releases ignore them.</summary>
/// <remarks>
/// The anchor is written once, and never changes. A restore writes it again, in another transaction, whereas replication and
/// VACUUM FULL keep its transaction id. The clock note exists while an instance outvotes the primary's clock, and lets the others join its time.
/// </remarks>
/// <param name="EntriesTable">The object id of <c>holdfast_entries</c>; null while that is missing.</param>
/// <param name="AnchorXid">The transaction that wrote the anchor; null without an anchor.</param>
/// <param name="PrimaryAheadMs">How far an instance has found the primary's clock to be ahead; null without a recent note.</param>
internal sealed record Markers(long? EntriesTable, long? AnchorXid, long? PrimaryAheadMs)
{
    /// <summary>The file of <c>holdfast_entries</c>, which TRUNCATE and VACUUM FULL replace. Only the second counts the rows.</summary>
    public (long? Id, bool IsCounted) EntriesFile { get; init; }

    /// <summary>A note has the store's time. After another step of the primary's clock, the note no longer fits that clock.</summary>
    private const string ReadSql = """
        SELECT to_regclass('holdfast_entries')::oid::bigint, (SELECT xmin::text::bigint FROM holdfast_receipts WHERE writer = $1),
          (SELECT batch FROM holdfast_receipts WHERE writer = $2
            AND clock_timestamp() - batch * interval '1 ms' - written_at BETWEEN interval '-1 s' AND interval '2 min'),
          pg_relation_filenode(to_regclass('holdfast_entries'))::bigint,
          EXISTS (SELECT FROM pg_class WHERE oid = to_regclass('holdfast_entries') AND reltuples >= 0)
        """;

    /// <summary>No release sweeps a receipt with this date.</summary>
    private const string AnchorSql =
        "INSERT INTO holdfast_receipts VALUES ($1, 0, '{}', '9999-01-01Z') ON CONFLICT (writer) DO NOTHING";

    private const string NoteSql = """
        INSERT INTO holdfast_receipts VALUES ($1, $2, '{}', to_timestamp($3::float8 / 1000))
          ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch, written_at = excluded.written_at
        """;

    private static readonly long s_anchor = Receipt.HarmlessWriter(0);
    private static readonly long s_note = Receipt.HarmlessWriter(1);

    public static NpgsqlBatchCommand Ask() => Statement(ReadSql, Value(s_anchor), Value(s_note));

    public static Markers Read(NpgsqlDataReader row) =>
        new(row.GetFieldValue<long?>(0), row.GetFieldValue<long?>(1), row.GetFieldValue<long?>(2))
        {
            EntriesFile = (row.GetFieldValue<long?>(3), row.GetBoolean(4)),
        };

    public static NpgsqlBatchCommand WriteAnchor() => Statement(AnchorSql, Value(s_anchor));

    /// <param name="nowMs">The store's time.</param>
    public static NpgsqlBatchCommand WriteNote(long primaryAheadMs, long nowMs) =>
        Statement(NoteSql, Value(s_note), Value(primaryAheadMs), Value(nowMs));

    /// <summary>True if the tables were created again, truncated, or filled again.</summary>
    public bool ShowRestoreSince(Markers earlier) =>
        (earlier.EntriesTable ?? EntriesTable) != EntriesTable
        || (earlier.AnchorXid ?? AnchorXid) != AnchorXid
        || (earlier.EntriesFile.Id != EntriesFile.Id && !EntriesFile.IsCounted);
}

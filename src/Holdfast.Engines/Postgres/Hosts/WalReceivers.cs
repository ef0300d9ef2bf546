using Npgsql;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Lists the receivers of a primary's WAL, and finds the physical standbys among them.</summary>
/// <remarks>
/// A logical subscriber, pg_receivewal and pg_basebackup cannot replace the primary. The two tools never report a replay position. A user
/// without <c>pg_read_all_stats</c> sees no state and no position, and knows the tools only by their default names.
/// </remarks>
internal static class WalReceivers
{
    /// <summary>The rows of <c>pg_stat_replication</c>, with the column <c>is_standby</c>.</summary>
    public const string TableSql = """
        (SELECT *, NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = pid AND slot_type = 'logical')
            AND CASE WHEN state IS NULL THEN application_name NOT IN ('pg_receivewal', 'pg_basebackup') ELSE replay_lsn IS NOT NULL END
            AS is_standby
          FROM pg_stat_replication) receivers
        """;

    /// <summary>The aggregates over <see cref="TableSql"/> that <see cref="Read"/> expects at the start of a row.</summary>
    public const string ColumnsSql = """
        (count(*) FILTER (WHERE is_standby))::integer,
        CASE WHEN pg_has_role('pg_read_all_stats', 'USAGE') THEN
          coalesce(array_agg(application_name) FILTER (WHERE is_standby AND state = 'streaming' AND sync_state <> 'async'), '{}') END,
        coalesce(array_agg(application_name) FILTER (WHERE NOT is_standby AND sync_state IS DISTINCT FROM 'async'), '{}'),
        coalesce(array_agg(application_name) FILTER (WHERE NOT is_standby AND coalesce(sync_state, 'sync') IN ('sync', 'quorum')), '{}')
        """;

    /// <summary>Its last column is <see cref="Replication.Confirmed"/>.</summary>
    public const string Sql = $"""
        SELECT {ColumnsSql}, coalesce(max(flush_lsn - '0/0') FILTER (WHERE sync_state IN ('sync', 'quorum')), 0)::bigint
        FROM {TableSql}
        """;

    public static Replication Read(NpgsqlDataReader row, Replication settings) =>
        settings with
        {
            Connected = row.GetInt32(0),
            Candidates = row.IsDBNull(1) ? null : row.GetFieldValue<string[]>(1),
            OtherCandidates = [.. row.GetFieldValue<string[]>(2).Where(settings.Lists)],
            OthersConfirming = row.GetFieldValue<string[]>(3).Count(settings.Lists),
        };
}

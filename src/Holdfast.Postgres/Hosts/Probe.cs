using Holdfast.Postgres.Connecting;
using Npgsql;

namespace Holdfast.Postgres.Hosts;

/// <summary>The questions to a host. Every user may ask them.</summary>
internal static class Probe
{
    /// <summary>The timeline in the control file changes only with the first checkpoint after a promotion.</summary>
    public const string TimelineSql = "('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint";

    private const string RoleSql = $"""
        SELECT CASE WHEN NOT pg_is_in_recovery() THEN {TimelineSql} END, pg_postmaster_start_time(),
          extract(epoch FROM clock_timestamp())::float8 * 1000
        """;

    private const string ReplicationSql = """
        SELECT current_setting('synchronous_standby_names'), current_setting('synchronous_commit'),
          (SELECT count(*)::integer FROM pg_stat_replication),
          CASE WHEN pg_has_role('pg_read_all_stats', 'USAGE') THEN
            ARRAY(SELECT application_name FROM pg_stat_replication WHERE state = 'streaming' AND sync_state <> 'async') END,
          EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '1 second'),
          (SELECT conninfo FROM pg_stat_wal_receiver WHERE status = 'streaming')
        """;

    /// <param name="earlier">Lends its replication, unless the role has changed. Null to ask for that too.</param>
    /// <returns>Also the time on the host's clock.</returns>
    public static async Task<(HostAnswer Answer, double ClockMs)> AskAsync(NpgsqlConnection connection, HostAnswer? earlier)
    {
        long? timeline;
        DateTimeOffset startedAt;
        double clockMs;
        await using (NpgsqlCommand command = connection.Command(RoleSql))
        await using (NpgsqlDataReader row = await command.ExecuteReaderAsync().ConfigureAwait(false))
        {
            await row.ReadAsync().ConfigureAwait(false);
            (timeline, startedAt, clockMs) = (row.GetFieldValue<long?>(0), row.GetDateTime(1), row.GetDouble(2));
        }

        Replication replication =
            earlier is not null && earlier.Timeline == timeline
                ? earlier.Replication
                : await AskForReplicationAsync(connection).ConfigureAwait(false);
        return (new HostAnswer(timeline, startedAt, replication), clockMs);
    }

    private static async Task<Replication> AskForReplicationAsync(NpgsqlConnection connection)
    {
        await using NpgsqlCommand command = connection.Command(ReplicationSql);
        await using NpgsqlDataReader row = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        return new Replication
        {
            StandbyNames = row.GetString(0),
            CommitLevel = row.GetString(1),
            Connected = row.GetInt32(2),
            Candidates = row.IsDBNull(3) ? null : row.GetFieldValue<string[]>(3),
            CommitsWait = row.GetBoolean(4),
            Upstream = row.IsDBNull(5) ? null : row.GetString(5),
        };
    }
}

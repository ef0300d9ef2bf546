using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Vacuum;

/// <summary>Asks the primary what keeps vacuum from Holdfast's tables. It reads only columns that every role can see.</summary>
internal sealed class VacuumWatch(Chores chores, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// A transaction that has written holds back the snapshots of all databases, so it is named before them. A snapshot counts only in its
    /// own database, and that of a vacuum not at all. The text of a query is never read, because it can contain secrets.
    /// </summary>
    private const string HolderSql = """
        WITH processes AS (
          SELECT pid, datname, application_name, backend_xid, backend_xmin,
            format('the transaction of process %s (user %s, database %s, application %L)', pid, usename, datname, application_name) AS name,
            format('End the transaction, or run SELECT pg_terminate_backend(%s)', pid) AS remedy
          FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
        ), holders (age, rank, name, remedy) AS (
          SELECT age(backend_xid), 0, name, remedy FROM processes
          UNION ALL
          SELECT age(transaction), 0, format('the prepared transaction %L in the database %s', gid, database),
            'Finish it with COMMIT PREPARED or ROLLBACK PREPARED' FROM pg_prepared_xacts
          UNION ALL
          SELECT age(backend_xmin), 1, name, remedy FROM processes WHERE datname = current_database()
          UNION ALL
          SELECT age(backend_xmin), 2, format('the standby %L', application_name),
            'End the oldest transaction on that standby, or turn its hot_standby_feedback off' FROM processes WHERE datname IS NULL
          UNION ALL
          SELECT age(xmin), 2, format('the replication slot %L', slot_name),
            CASE WHEN active THEN 'End the oldest transaction on its standby' ELSE 'Start its standby, or drop the slot' END
          FROM pg_replication_slots
          UNION ALL
          SELECT current_setting('vacuum_defer_cleanup_age', true)::integer, 3, 'vacuum_defer_cleanup_age', 'Set it to 0'
        )
        SELECT xmax + age((xmax % 4294967296)::text::xid), coalesce(age, 0), name, remedy
        FROM txid_snapshot_xmax(txid_current_snapshot()) AS xmax LEFT JOIN holders ON age > 0 ORDER BY age DESC, rank LIMIT 1
        """;

    private const string HindranceSql = """
        SELECT name, remedy FROM pg_class c, LATERAL (
          SELECT format('a lock of process %s (user %s)', pid, usename), 'End its transaction'
          FROM pg_locks JOIN pg_stat_activity USING (pid)
          WHERE relation = c.oid AND datname = current_database() AND mode = 'ShareUpdateExclusiveLock' AND granted
            AND usename IS NOT NULL AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
          UNION ALL
          SELECT 'autovacuum = off', 'Turn it on' WHERE current_setting('autovacuum') = 'off'
          UNION ALL
          SELECT 'autovacuum_enabled = off', format('Run ALTER TABLE %s RESET (autovacuum_enabled)', relname)
          FROM pg_options_to_table(reloptions) WHERE CASE option_name WHEN 'autovacuum_enabled' THEN NOT option_value::boolean END
        ) hindrances (name, remedy)
        WHERE c.oid IN (to_regclass('holdfast_entries'), to_regclass('holdfast_receipts'))
          AND pg_stat_get_dead_tuples(c.oid) > 100000 + pg_stat_get_live_tuples(c.oid)
        """;

    /// <summary>Each refusal is a line in the server's log, so the question is then left out so many times.</summary>
    private const int SkipsAfterRefusal = 60;

    private readonly long _started = time.GetTimestamp();
    private (DateTimeOffset Server, VacuumHorizon Horizon) _watched = (default, new());
    private volatile string? _warning;
    private string? _refusal;
    private int _skips;

    /// <summary>In sentences; null if vacuum can do its work.</summary>
    public string? Warning => _warning;

    /// <summary>The statements that make the functions of schema.sql skip dead rows in one transaction; none while vacuum works.</summary>
    public NpgsqlBatchCommand[] ListHints() => _warning is null ? [] : [new("SET LOCAL holdfast.dead_rows = 'many'")];

    /// <summary>Returns null if the server does not tell.</summary>
    public async Task<VacuumAnswer?> AskAsync()
    {
        if (_skips > 0)
        {
            _skips--;
            return null;
        }

        VacuumAnswer? answer = null;
        await chores.RunAsync(AskOnAsync, CancellationToken.None).ConfigureAwait(false);
        return answer;

        async Task AskOnAsync(NpgsqlConnection connection, Primary primary)
        {
            try
            {
                answer = await ReadAsync(connection, primary).ConfigureAwait(false);
                Note(answer, primary.Answer.StartedAt);
            }
            catch (PostgresException error)
                when (Failures.IsLasting(error) || error.SqlState == PostgresErrorCodes.FeatureNotSupported)
            {
                string refusal = Failures.Explain(error);
                if (refusal != _refusal)
                {
                    logger.VacuumUnchecked(refusal);
                }

                (_refusal, _skips, _warning) = (refusal, SkipsAfterRefusal, null);
            }
        }
    }

    private static async Task<VacuumAnswer> ReadAsync(NpgsqlConnection connection, Primary primary)
    {
        await using NpgsqlBatch batch = connection.Batch(primary.Guard(), Statement(HolderSql), Statement(HindranceSql));
        await using NpgsqlDataReader row = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        await primary.ConfirmAsync(row).ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        VacuumObstacle? holder = row.IsDBNull(2) ? null : new(row.GetString(2), row.GetString(3));
        VacuumAnswer answer = new(row.GetInt64(0), row.GetInt64(0) - row.GetInt32(1), holder);
        await row.NextResultAsync().ConfigureAwait(false);
        return await row.ReadAsync().ConfigureAwait(false)
            ? answer with
            {
                Hindrance = new(row.GetString(0), row.GetString(1)),
            }
            : answer;
    }

    private void Note(VacuumAnswer answer, DateTimeOffset server)
    {
        if (_watched.Server != server)
        {
            _watched = (server, new());
        }

        string? warning = _watched.Horizon.Note(answer, time.GetElapsedTime(_started))?.Describe();
        if (warning is not null && warning != _warning)
        {
            logger.VacuumHeldBack(warning);
        }

        _warning = warning;
    }
}

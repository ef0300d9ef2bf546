using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Tables;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>The questions to a host. Only the first must be answered, because providers refuse some of the others. One call at a time.</summary>
/// <param name="readsStandbys">Whether to ask what only standby reads need, which takes the role <c>pg_monitor</c>.</param>
/// <param name="hasPatroni">Whether to ask who has set the synchronous standbys, which takes that role too.</param>
internal sealed class Probe(Func<bool>? readsStandbys = null, bool hasPatroni = false)
{
    private const string RoleSql = $"""
        SELECT pg_postmaster_start_time(), pg_is_in_recovery(), current_setting('transaction_read_only') = 'on',
          extract(epoch FROM clock_timestamp())::float8 * 1000,
          current_setting('synchronous_standby_names'), {CommitLevelSql}, pg_backend_pid(),
          current_setting('default_transaction_isolation') = 'serializable'
        """;

    /// <summary>The timeline in the control file changes only with the first checkpoint after a promotion.</summary>
    private const string TimelineSql = "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint";

    private const string ClusterSql = "SELECT system_identifier FROM pg_control_system()";

    private const string RecoverySql = """
        SELECT pg_last_wal_receive_lsn() IS NOT NULL, concat(
          current_setting('recovery_target', true), current_setting('recovery_target_time', true),
          current_setting('recovery_target_lsn', true), current_setting('recovery_target_xid', true),
          current_setting('recovery_target_name', true)) <> ''
        """;

    private const string CommitsWaitSql =
        "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '1 second')";

    private const string CommitLevelIsGlobalSql =
        "SELECT source IN ('configuration file', 'command line') FROM pg_settings WHERE name = 'synchronous_commit'";

    private const string PinnedSql =
        "SELECT coalesce(sourcefile LIKE '%postgresql.auto.conf', false) FROM pg_settings WHERE name = 'synchronous_standby_names'";

    private const string StreamSql = $"SELECT conninfo, timeline FROM {StandbyTimelines.StreamSql}";

    /// <summary>A standby without an <c>application_name</c> takes its <c>cluster_name</c>.</summary>
    private const string NameSql = """
        SELECT coalesce(substring(current_setting('primary_conninfo') FROM '\mapplication_name *= *''?([^'' &]+)'), current_setting('cluster_name'))
        """;

    /// <summary>Also finds a recent receipt, which limits the search for the newest.</summary>
    private const string ReceiptsSql = """
        SELECT EXISTS (SELECT FROM holdfast_receipts WHERE writer = $1 AND batch >= $2), recent.*
        FROM (SELECT) one LEFT JOIN (
          (SELECT writer, batch, written_at FROM holdfast_receipts WHERE writer BETWEEN 0 AND $3 ORDER BY writer DESC LIMIT 1)
          UNION ALL
          (SELECT writer, batch, written_at FROM holdfast_receipts WHERE writer BETWEEN $3 AND $4 ORDER BY writer DESC LIMIT 1)
          LIMIT 1) recent ON true
        """;

    /// <summary>The inner limit makes the planner scan each range by itself.</summary>
    private const string NewestSql = """
        SELECT newest.* FROM unnest($1, $2) AS writers (low, high) LEFT JOIN LATERAL (
          SELECT writer, batch, written_at FROM holdfast_receipts WHERE writer BETWEEN low AND high ORDER BY written_at DESC LIMIT 1
        ) newest ON true ORDER BY written_at DESC NULLS LAST LIMIT 1
        """;

    /// <summary>A locked table must not make the host look silent, and a refused question must not end the connection.</summary>
    private const string GuardSql = $"""
        SELECT pg_postmaster_start_time(), set_config('lock_timeout', '50ms', true), set_config('exit_on_error', 'off', true),
          {UseIndexesSql}
        """;

    /// <summary>Each refusal is a line in the server's log, so a refused question is left out so many times.</summary>
    private const int SkipsAfterRefusal = 60;

    private readonly Dictionary<string, int> _skips = [];
    private DateTimeOffset _startedAt;

    private bool ReadsStandbys => readsStandbys?.Invoke() is true;

    /// <summary>Asks only who the server is. A primary has <see cref="HostAnswer.NoTimeline"/> in the answer.</summary>
    /// <returns>Also the time on the host's clock, and the id of the process that has answered.</returns>
    public static async Task<(HostAnswer Answer, double ClockMs, int Backend)> AskRoleAsync(NpgsqlConnection connection)
    {
        await using NpgsqlBatch command = connection.Batch(Statement(RoleSql));
        await using NpgsqlDataReader row = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        Replication settings = new() { StandbyNames = row.GetString(4), CommitLevel = row.GetString(5) };
        HostAnswer answer = new(row.GetBoolean(1) ? null : HostAnswer.NoTimeline, row.GetDateTime(0), settings)
        {
            IsReadOnly = row.GetBoolean(2),
            IsSerializable = row.GetBoolean(7),
        };
        return (answer, row.GetDouble(3), row.GetInt32(6));
    }

    /// <summary>Completes the answer about the role.</summary>
    /// <param name="nowMs">The time of the <see cref="StoreClock"/>, by which receipts are dated.</param>
    /// <param name="lastLogout">The answer says whether the server has it.</param>
    /// <returns>Also the newest receipt that may be a logout, if <see cref="HostAnswer.ReceiptProblem"/> is null.</returns>
    public async Task<(HostAnswer Answer, BatchReceipt? Newest)> AskDetailsAsync(
        NpgsqlConnection connection,
        HostAnswer role,
        long nowMs,
        BatchReceipt? lastLogout
    )
    {
        NoteServer(role);
        role = role with
        {
            Cluster = await AskAsync(connection, ClusterSql, row => row.GetFieldValue<long?>(0)).ConfigureAwait(false),
            ConfiguredName = ReadsStandbys
                ? await AskAsync(connection, NameSql, row => row.GetString(0)).ConfigureAwait(false)
                : null,
            HasPinnedStandbys =
                hasPatroni && await AskAsync(connection, PinnedSql, row => row.GetBoolean(0)).ConfigureAwait(false),
        };
        if (role.IsStandby)
        {
            return (await AskTimelineAsync(connection, role).ConfigureAwait(false), null);
        }

        Replication copies = role.Replication;
        Replication? receivers = await AskAsync(connection, WalReceivers.Sql, row =>
                WalReceivers.Read(row, copies) with
                {
                    Confirmed = row.GetInt64(4),
                }
            )
            .ConfigureAwait(false);
        HostAnswer answer = role with
        {
            Timeline = await AskAsync(connection, TimelineSql, row => row.GetInt64(0)).ConfigureAwait(false),
            Replication = (receivers ?? copies) with
            {
                CommitsWait = await AskAsync(connection, CommitsWaitSql, row => row.GetBoolean(0)).ConfigureAwait(false),
                WaitsForReplay =
                    ReadsStandbys
                    && copies.CommitLevel == "remote_apply"
                    && await AskAsync(connection, CommitLevelIsGlobalSql, row => row.GetBoolean(0)).ConfigureAwait(false),
            },
        };
        try
        {
            NpgsqlBatchCommand question = Statement(
                ReceiptsSql,
                Value(lastLogout?.Writer ?? 0),
                Value(lastLogout?.Batch ?? 0),
                Value(BatchReceipt.DatedWriter(-1, nowMs)),
                Value(BatchReceipt.LastDatedWriter)
            );
            (bool holds, BatchReceipt? recent) = await RunAsync(connection, question, ReadReceipts).ConfigureAwait(false);
            BatchReceipt? newest = await FindNewestAsync(connection, recent, nowMs).ConfigureAwait(false);
            Markers? markers = await RunAsync(connection, Markers.Ask(), Markers.Read).ConfigureAwait(false);
            bool isUnserved = markers is not null && (markers.ServedTimeline ?? HostAnswer.NoTimeline) < answer.Timeline;
            PrimaryOrigin recovery = isUnserved
                ? await AskAsync(connection, RecoverySql, ReadRecovery).ConfigureAwait(false)
                : PrimaryOrigin.Unknown;
            return (
                answer with
                {
                    HasTables = markers is not null,
                    Holds = holds ? lastLogout : null,
                    Markers = markers,
                    Recovery = recovery,
                },
                newest
            );
        }
        catch (PostgresException refusal) when (!EndsConnection(refusal))
        {
            return (answer with { ReceiptProblem = Failures.Explain(refusal) }, null);
        }

        static (bool, BatchReceipt?) ReadReceipts(NpgsqlDataReader row) => (row.GetBoolean(0), ReadReceipt(row, 1));
    }

    /// <summary>Asks a standby which timeline it is on. That can change at any moment, and decides which primary is in use.</summary>
    public async Task<HostAnswer> AskTimelineAsync(NpgsqlConnection connection, HostAnswer standby)
    {
        NoteServer(standby);
        (string? upstream, long? streamed) = await AskAsync(connection, StreamSql, row =>
                (row.IsDBNull(0) ? null : row.GetString(0), row.GetFieldValue<long?>(1))
            )
            .ConfigureAwait(false);
        return standby with
        {
            Replication = standby.Replication with { Upstream = upstream },
            StreamedTimeline = streamed,
            NewestTimeline =
                ReadsStandbys && streamed is null
                    ? await AskAsync(connection, StandbyTimelines.NewestSql, row => row.GetFieldValue<long?>(0))
                        .ConfigureAwait(false)
                    : null,
        };
    }

    private static BatchReceipt? ReadReceipt(NpgsqlDataReader row, int column) =>
        row.IsDBNull(column) ? null : new(row.GetInt64(column), row.GetInt64(column + 1), row.GetDateTime(column + 2));

    private static PrimaryOrigin ReadRecovery(NpgsqlDataReader row) =>
        (row.GetBoolean(0), row.GetBoolean(1)) switch
        {
            (true, _) => PrimaryOrigin.Streamed,
            (_, true) => PrimaryOrigin.ToTarget,
            _ => PrimaryOrigin.FromFiles,
        };

    private static bool EndsConnection(PostgresException error) => error.InvariantSeverity != "ERROR";

    /// <summary>A cancelled statement, a lock or a lack of memory says nothing about the next attempt.</summary>
    private static bool IsPassing(PostgresException error) =>
        error.SqlState[..2] is "40" or "53" or "57" || error.SqlState == PostgresErrorCodes.LockNotAvailable;

    /// <summary>The election needs these answers, unless the server never gives them.</summary>
    private static bool DecidesRole(string sql) =>
        sql is TimelineSql or ClusterSql or RecoverySql or StreamSql or StandbyTimelines.NewestSql;

    private void NoteServer(HostAnswer server)
    {
        if (server.StartedAt != _startedAt)
        {
            _startedAt = server.StartedAt;
            _skips.Clear();
        }
    }

    /// <param name="recent">Any receipt on the server that may be a logout. The newer it is, the less is read.</param>
    private async Task<BatchReceipt?> FindNewestAsync(NpgsqlConnection connection, BatchReceipt? recent, long nowMs)
    {
        (long First, long Last)[] writers = BatchReceipt.WritersSince(recent?.WrittenAt.ToUnixTimeMilliseconds() ?? 0, nowMs);
        NpgsqlBatchCommand question = Statement(
            NewestSql,
            Value(Array.ConvertAll(writers, range => range.First)),
            Value(Array.ConvertAll(writers, range => range.Last))
        );
        BatchReceipt? found = await RunAsync(connection, question, row => ReadReceipt(row, 0)).ConfigureAwait(false);
        return found is null || recent?.WrittenAt > found.WrittenAt ? recent : found;
    }

    /// <summary>Returns the default of the type if the server refuses the question.</summary>
    private async Task<T?> AskAsync<T>(NpgsqlConnection connection, string sql, Func<NpgsqlDataReader, T> read)
    {
        if (_skips.GetValueOrDefault(sql) > 0)
        {
            _skips[sql]--;
            return default;
        }

        try
        {
            return await RunAsync(connection, Statement(sql), read).ConfigureAwait(false);
        }
        catch (PostgresException error) when (!EndsConnection(error) && !(IsPassing(error) && DecidesRole(sql)))
        {
            _skips[sql] = IsPassing(error) ? 0 : SkipsAfterRefusal;
            return default;
        }
    }

    private async Task<T> RunAsync<T>(NpgsqlConnection connection, NpgsqlBatchCommand question, Func<NpgsqlDataReader, T> read)
    {
        await using NpgsqlBatch batch = connection.Batch(Statement(GuardSql), question);
        await using NpgsqlDataReader rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        await rows.ReadAsync().ConfigureAwait(false);
        if (rows.GetDateTime(0) != _startedAt)
        {
            throw new IOException("one connection leads to several servers");
        }

        await rows.NextResultAsync().ConfigureAwait(false);
        await rows.ReadAsync().ConfigureAwait(false);
        return read(rows);
    }
}

using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Npgsql;

namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>The connections for standby reads to one host, whatever its role. Thread-safe.</summary>
internal sealed class StandbyLink(
    Server server,
    ReadStatement statement,
    TimeSpan timeout,
    TimeProvider time,
    CancellationToken stopping
) : IDisposable
{
    public const int Connections = 2;

    /// <summary>At a new timeline, the received position goes back, so the query reads it before the replayed one.</summary>
    private const string PositionSql = $"""
        SELECT (pg_last_wal_receive_lsn() - '0/0')::bigint, coalesce(pg_last_wal_replay_lsn() - '0/0', 0)::bigint,
          is_standby, system_identifier, pg_postmaster_start_time(), pg_backend_pid(), stream.timeline, stream.upstream_end,
          CASE WHEN is_standby THEN pg_is_wal_replay_paused() OR current_setting('recovery_min_apply_delay') <> '0' ELSE false END,
          NOT is_standby AND EXISTS (SELECT FROM pg_stat_replication)
        FROM pg_is_in_recovery() is_standby, pg_control_system(), {StandbyTimelines.StreamSql}
        """;

    private static readonly TimeSpan s_replayPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromMilliseconds(200);

    private readonly LinkPool _pool = new(server.ConnectAsync, Connections, time) { PauseAfterRefusal = TimeSpan.FromSeconds(1) };
    private readonly StreamHistory _history = new();

    public HostAddress Address => server.Address;

    /// <summary>Returns the host's position, or else why it has told none.</summary>
    /// <param name="unwanted">Ends the wait for a connection. A question that was sent goes on, so that the connection stays open.</param>
    public async Task<(WalPosition? Position, string? Problem)> AskPositionAsync(CancellationToken unwanted)
    {
        WalPosition? position = null;
        string? problem = await RunAsync(
                async (connection, link) => position = await AskAsync(connection, link).ConfigureAwait(false),
                unwanted
            )
            .ConfigureAwait(false);
        return (problem is null ? position : null, problem);
    }

    /// <summary>Reads a batch as soon as the server has replayed up to a position. Returns why it could not, or null.</summary>
    /// <remarks>Both happen on one connection, because a server that recovers from a crash goes back, and ends all connections first.</remarks>
    public async Task<string?> ReadAsync(
        List<Read> batch,
        DateTimeOffset startedAt,
        long? entriesFile,
        long replayTarget,
        TimeSpan replayTimeout
    )
    {
        bool hasReplayed = false;
        return await RunAsync(ReplayAndReadAsync, stopping).ConfigureAwait(false)
            ?? (
                hasReplayed ? null : $"{Address} does not replay its WAL in time. Look for long queries there, and check its load"
            );

        async Task ReplayAndReadAsync(NpgsqlConnection connection, PostgresLink link)
        {
            long began = time.GetTimestamp();
            while (
                await AskAsync(connection, link).ConfigureAwait(false) is { IsPrimary: false } now && now.Replayed < replayTarget
            )
            {
                if (time.GetElapsedTime(began) >= replayTimeout)
                {
                    return;
                }

                await Task.Delay(s_replayPause, time).ConfigureAwait(false);
            }

            hasReplayed = true;
            await statement
                .RunAsync(connection, new(startedAt, entriesFile, s_lockTimeout, link.IsDirect), batch)
                .ConfigureAwait(false);
        }
    }

    public void Dispose() => _pool.Dispose();

    private async Task<string?> RunAsync(Func<NpgsqlConnection, PostgresLink, Task> work, CancellationToken unwanted)
    {
        using CancellationTokenSource giveUp = new(timeout, time);
        using CancellationTokenRegistration stop = stopping.Register(giveUp.Cancel);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(giveUp.Token, unwanted);
        PostgresLink? link = null;
        try
        {
            link = await _pool.RentAsync(either.Token).ConfigureAwait(false);
            await link.RunAsync(connection => work(connection, link), giveUp.Token).ConfigureAwait(false);
            return null;
        }
        catch (IOException) when (link is null && unwanted.IsCancellationRequested)
        {
            return $"{Address} has no free connection";
        }
        catch (Exception failure)
        {
            string remedy = failure is PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege }
                ? ". Grant Holdfast's user the role pg_monitor"
                : "";
            _pool.CloseIdle();
            return $"{Address}: {Failures.Explain(failure)}{remedy}";
        }
        finally
        {
            if (link is not null)
            {
                _pool.Return(link);
            }
        }
    }

    /// <summary>The files are listed last, so the positions lie on no later timeline than the files show.</summary>
    private async Task<WalPosition> AskAsync(NpgsqlConnection connection, PostgresLink link)
    {
        await using NpgsqlBatch command = connection.Batch(
            Commands.Statement(PositionSql),
            Commands.Statement(StandbyTimelines.NewestSql)
        );
        if (link.IsDirect)
        {
            await command.PrepareAsync().ConfigureAwait(false);
        }

        await using NpgsqlDataReader row = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        link.NoteBackend(row.GetInt32(5));
        WalPosition position = new(NewestTimeline: 0, row.GetFieldValue<long?>(0), row.GetInt64(1))
        {
            IsPrimary = !row.GetBoolean(2),
            Cluster = row.GetInt64(3),
            StartedAt = row.GetDateTime(4),
            Stream = row.IsDBNull(6) ? null : (row.GetInt64(6), row.GetInt64(7)),
            DelaysReplay = row.GetBoolean(8),
            HasStandby = row.GetBoolean(9),
        };
        await row.NextResultAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        return _history.Complete(position with { NewestTimeline = Math.Max(row.GetInt64(0), position.Stream?.Timeline ?? 0) });
    }
}

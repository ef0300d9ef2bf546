using Holdfast.Postgres.Connecting;
using Npgsql;

namespace Holdfast.Postgres.Standbys;

/// <summary>The connections for standby reads to one host, whatever its role. Thread-safe.</summary>
internal sealed class StandbyLink(Server server, TimeSpan timeout, TimeProvider time, CancellationToken stopping) : IDisposable
{
    public const int Connections = 2;

    /// <summary>
    /// The timeline comes from the names of the WAL files, because pg_stat_wal_receiver is empty without a primary. At a new timeline,
    /// the received position goes back, so the query reads it before the replayed one.
    /// </summary>
    private const string PositionSql = """
        SELECT (SELECT ('x' || max(left(name, 8) COLLATE "C"))::bit(32)::bigint FROM pg_ls_waldir() WHERE length(name) = 24),
          (CASE WHEN is_standby THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END - '0/0')::bigint,
          (CASE WHEN is_standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0')::bigint,
          is_standby, system_identifier, pg_postmaster_start_time(), current_setting('restore_command') <> '', pg_backend_pid()
        FROM pg_is_in_recovery() is_standby, pg_control_system()
        """;

    private readonly LinkPool _pool = new(server.ConnectAsync, Connections, time) { PauseAfterRefusal = TimeSpan.FromSeconds(1) };

    /// <summary>Why the host cannot take part, with its address; null if it can.</summary>
    public string? Problem { get; private set; } = $"{server.Address} has not answered yet";

    /// <summary>Returns null after a failure.</summary>
    /// <param name="unwanted">Ends the wait for a connection. A question that was sent goes on, so that the connection stays open.</param>
    public async Task<WalPosition?> AskPositionAsync(CancellationToken unwanted)
    {
        WalPosition? position = null;
        if (
            !await TryRunAsync(
                    async (connection, link) => position = await AskAsync(connection, link).ConfigureAwait(false),
                    unwanted
                )
                .ConfigureAwait(false)
        )
        {
            return null;
        }

        Problem = position!.Received is null ? $"{server.Address} has not streamed since its start" : null;
        return position;
    }

    public async Task<bool> TryRunAsync(Func<NpgsqlConnection, Link, Task> work, CancellationToken unwanted)
    {
        using CancellationTokenSource giveUp = new(timeout, time);
        using CancellationTokenRegistration stop = stopping.Register(giveUp.Cancel);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(giveUp.Token, unwanted);
        Link? link = null;
        try
        {
            link = await _pool.RentAsync(either.Token).ConfigureAwait(false);
            await link.RunAsync(connection => work(connection, link), giveUp.Token).ConfigureAwait(false);
            return true;
        }
        catch (IOException) when (link is null && unwanted.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception failure)
        {
            string remedy = failure is PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege }
                ? ". Grant Holdfast's user the role pg_monitor"
                : "";
            Problem = $"{server.Address}: {Failures.Explain(failure)}{remedy}";
            _pool.CloseIdle();
            return false;
        }
        finally
        {
            if (link is not null)
            {
                _pool.Return(link);
            }
        }
    }

    public void Dispose() => _pool.Dispose();

    private static async Task<WalPosition> AskAsync(NpgsqlConnection connection, Link link)
    {
        await using NpgsqlBatch command = connection.Batch(Commands.Statement(PositionSql));
        if (link.IsDirect)
        {
            await command.PrepareAsync().ConfigureAwait(false);
        }

        await using NpgsqlDataReader row = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        link.NoteBackend(row.GetInt32(7));
        return new(row.GetInt64(0), row.GetFieldValue<long?>(1), row.GetInt64(2))
        {
            IsPrimary = !row.GetBoolean(3),
            Cluster = row.GetInt64(4),
            StartedAt = row.GetDateTime(5),
            UsesArchive = row.GetBoolean(6),
        };
    }
}

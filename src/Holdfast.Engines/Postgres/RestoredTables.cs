using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>The only writes to a host in the state <see cref="HostState.Behind"/>: an instance's doubt, and the operator's choice. Thread-safe.</summary>
internal sealed class RestoredTables(HostWatch hosts, TimeProvider time)
{
    /// <summary>Fails the transaction on another server or table than the one that was judged.</summary>
    private const string GuardSql = $"""
        SELECT 1 / (pg_postmaster_start_time() = $1 AND {Markers.EntriesFileSql} IS NOT DISTINCT FROM $2)::integer,
          set_config('lock_timeout', '5s', true), {DurableCommitSql}
        """;

    private static readonly TimeSpan s_doubtTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Ending the sessions deletes row by row.</summary>
    private static readonly TimeSpan s_choiceTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    public bool AwaitsChoice => hosts.FindBehind() is not null;

    /// <summary>Stores what only this instance knows, so that its restart does not make the host look sound. A failed attempt is repeated by the caller.</summary>
    public async Task RecordDoubtAsync()
    {
        if (hosts.FindBehind() is (var server, { IsReadOnly: false, Markers: { } tables } answer, true))
        {
            NpgsqlBatchCommand[] statements = [Statement("SET LOCAL synchronous_commit = local"), .. tables.WriteDoubt()];
            await RunAsync(server, answer, statements, s_doubtTimeout).ConfigureAwait(false);
        }
    }

    /// <summary>Lets all instances serve the restored tables. Returns why that has failed, or null.</summary>
    /// <param name="endsSessions">Whether the same transaction deletes the keys of all clients, so that none is served even for a moment.</param>
    public async Task<string?> AcceptAsync(bool endsSessions)
    {
        if (hosts.FindBehind() is not var (server, answer, _))
        {
            return "no host of PostgreSQL is in the state Behind";
        }

        if (answer.Markers is not { } tables)
        {
            return $"the tables on {server.Address} are missing, locked or not complete. Wait until their restore has ended";
        }

        long atMs = Math.Max(hosts.NowMs, hosts.LastLogout?.WrittenAt.ToUnixTimeMilliseconds() ?? 0) + 1;
        List<NpgsqlBatchCommand> statements = [.. tables.WriteAcceptance(atMs, answer.Timeline!.Value)];
        if (endsSessions)
        {
            statements.Add(Statement($"DELETE FROM holdfast_entries WHERE get_byte(key, 0) <> {DatabaseCode.Own}"));
        }

        if (await RunAsync(server, answer, statements, s_choiceTimeout).ConfigureAwait(false) is { } problem)
        {
            return problem;
        }

        // The operator's next command must not find this instance still refusing the host.
        while (hosts.FindBehind()?.Answer.Markers == tables && !hosts.Stopping.IsCancellationRequested)
        {
            await Task.Delay(s_pollInterval, time).ConfigureAwait(false);
        }

        return null;
    }

    private async Task<string?> RunAsync(
        Server server,
        HostAnswer answer,
        IEnumerable<NpgsqlBatchCommand> statements,
        TimeSpan timeout
    )
    {
        using CancellationTokenSource giveUp = new(timeout, time);
        using CancellationTokenRegistration stop = hosts.Stopping.Register(giveUp.Cancel);
        try
        {
            await using PostgresLink link = await server.ConnectAsync(giveUp.Token).ConfigureAwait(false);
            await link.RunAsync(CommitAsync, giveUp.Token).ConfigureAwait(false);
            return null;
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.DivisionByZero)
        {
            return $"{server.Address} has just changed again";
        }
        catch (Exception failure)
        {
            return $"{server.Address}: {Failures.Explain(failure)}";
        }

        async Task CommitAsync(NpgsqlConnection connection)
        {
            NpgsqlBatchCommand guard = Statement(
                GuardSql,
                Value(answer.StartedAt.UtcDateTime),
                Value(answer.Markers!.EntriesFile)
            );
            await using NpgsqlBatch transaction = connection.Transaction([guard, .. statements]);
            await transaction.ExecuteNonQueryAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }
}

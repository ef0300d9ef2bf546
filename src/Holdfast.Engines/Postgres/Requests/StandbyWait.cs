using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Lets a commit wait until a standby has it on disk, where PostgreSQL itself waits for none. Thread-safe.</summary>
/// <remarks>
/// The wait is part of the writer's attempt. So if the primary fails meanwhile, the writer sends its batch again to the next one.
/// The operator has chosen a primary that goes on without its standbys. So after one wait in vain, no commit waits until a standby keeps up again.
/// </remarks>
/// <param name="received">Asked if the primary hides the positions of its standbys.</param>
/// <param name="limit">How long a commit waits.</param>
internal sealed class StandbyWait(HostWatch hosts, ReceivedWal received, TimeSpan limit, TimeProvider time)
{
    /// <summary>Returns the end of the primary's WAL, and how much of it the best standby has. An empty list of names allows every standby.</summary>
    private const string Sql = $"""
        SELECT pg_postmaster_start_time(), (pg_current_wal_flush_lsn() - '0/0')::bigint, (max(flush_lsn) - '0/0')::bigint
        FROM {WalReceivers.TableSql}
        WHERE is_standby AND state = 'streaming' AND (cardinality($1) = 0 OR application_name = ANY ($1))
        """;

    /// <summary>A standby nearby answers sooner than a timer fires, so the first questions follow each other without a pause.</summary>
    private const int QuickQuestions = 3;

    private static readonly TimeSpan s_longestPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_recoveryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The primary whose standbys have let a commit wait in vain. A writer sets it, and <see cref="RunAsync"/> clears it.</summary>
    private volatile HostAnswer? _unconfirmed;

    /// <summary>True if logouts and saves wait for a standby now.</summary>
    public bool IsInForce => hosts.PrimaryAnswer is { } primary && Applies(primary) && !HasGivenUp(primary);

    /// <summary>Returns why writes are confirmed without a standby although there should be one, or null.</summary>
    public string? FindProblem() =>
        hosts.PrimaryAnswer switch
        {
            null or { Replication.Guaranteed: > 0 } => null,
            var primary when Applies(primary) => HasGivenUp(primary) ? "no standby keeps up with the primary" : null,
            _ when hosts.Read().Count == 1 => null,
            { Replication.Connected: null } => "the primary does not show its standbys",
            _ => "no standby is connected to the primary",
        };

    /// <summary>Call this after a commit, on its connection.</summary>
    public async Task WaitAsync(NpgsqlConnection connection, Primary primary)
    {
        if (!Applies(primary.Answer) || HasGivenUp(primary.Answer))
        {
            return;
        }

        TimeSpan began = hosts.Now;
        (long end, long? copied) = await AskAsync(connection, primary).ConfigureAwait(false);
        for (int questions = 1; copied is null || copied < end; questions++)
        {
            // A standby that has left may have been promoted. This instance learns of that within the lease.
            TimeSpan waited = hosts.Now - began;
            if (waited >= limit || (copied is null && waited >= Election.Lease))
            {
                _unconfirmed = primary.Answer;
                return;
            }

            if (questions >= QuickQuestions)
            {
                double pauseMs = Math.Clamp(waited.TotalMilliseconds / 4, 1, s_longestPause.TotalMilliseconds);
                await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time).ConfigureAwait(false);
            }

            (_, copied) = await AskAsync(connection, primary).ConfigureAwait(false);
        }
    }

    /// <summary>Lets commits wait again once a standby has all that the primary had at the previous question. Runs until the store closes.</summary>
    public async Task RunAsync(PrimaryLink link)
    {
        long previousEnd = long.MaxValue;
        while (!hosts.Stopping.IsCancellationRequested)
        {
            (long End, long? Copied) answer = (long.MaxValue, null);
            if (hosts.PrimaryAnswer is { } known && Applies(known) && HasGivenUp(known))
            {
                TimeSpan patience = limit + Election.Lease;
                WriteResult asked = await link.RunAsync(
                        async (connection, primary) => answer = await AskAsync(connection, primary).ConfigureAwait(false),
                        hosts.Now + patience,
                        patience,
                        () => true
                    )
                    .ConfigureAwait(false);
                if (asked.Status == StoreStatus.Ok && answer.Copied >= previousEnd)
                {
                    _unconfirmed = null;
                }
            }

            previousEnd = answer.End;
            await Task.Delay(s_recoveryInterval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private bool Applies(HostAnswer primary) =>
        primary.Replication is { Guaranteed: 0, Connected: > 0 } copies
        && (copies.Candidates is not null || hosts.Read().Count > 1);

    private bool HasGivenUp(HostAnswer primary) => _unconfirmed?.StartedAt == primary.StartedAt;

    /// <summary>If the URL lists standbys, only those count, because this instance could follow a failover to no other.</summary>
    private async Task<(long End, long? Copied)> AskAsync(NpgsqlConnection connection, Primary primary)
    {
        string[] names = hosts.Read() is [_, _, ..] listed ? [.. listed.Select(host => host.StandbyName).OfType<string>()] : [];
        await using NpgsqlBatch question = connection.Batch(Statement(Sql, Value(names)));
        if (primary.IsDirect)
        {
            await question.PrepareAsync().ConfigureAwait(false);
        }

        await using NpgsqlDataReader row = await question.ExecuteReaderAsync().ConfigureAwait(false);
        await row.ReadAsync().ConfigureAwait(false);
        Primary.Confirm(row.GetDateTime(0), primary.Answer.StartedAt);
        long? copied = primary.Answer.Replication.Candidates is null
            ? await received.AskAsync(primary.Answer).ConfigureAwait(false)
            : row.GetFieldValue<long?>(2);
        return (row.GetInt64(1), copied);
    }
}

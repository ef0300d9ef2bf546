using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Runs work on a connection to the primary, and repeats it until a deadline. One call at a time.</summary>
internal sealed class PrimaryLink(HostWatch hosts, StoreMetrics metrics, TimeProvider time)
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The server gives up this much earlier than an attempt, so that the attempt leaves no waiting backend behind.</summary>
    private static readonly TimeSpan s_serverLead = TimeSpan.FromMilliseconds(250);

    /// <summary><c>holdfast_commit</c> waits a second for a lock, so an attempt to write gets at least this.</summary>
    private static readonly TimeSpan s_shortestWrite = TimeSpan.FromSeconds(1) + s_serverLead;

    /// <summary>True if a read-only primary is of no use to it.</summary>
    public bool Writes { get; init; }

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? LastFailure { get; private set; }

    /// <summary>Whether the last call needed more than one attempt.</summary>
    public bool HasRepeated { get; private set; }

    /// <param name="work">Must be safe to repeat, even after it has taken effect.</param>
    /// <param name="deadline">By <see cref="HostWatch.Now"/>.</param>
    /// <param name="patience">One attempt gets half of it, so that a dead connection leaves time for another.</param>
    /// <param name="isWanted">No attempt begins once this is false, because all callers have left.</param>
    public async Task<WriteResult> RunAsync(
        Func<NpgsqlConnection, Primary, Task> work,
        TimeSpan deadline,
        TimeSpan patience,
        Func<bool> isWanted
    )
    {
        HasRepeated = false;
        TimeSpan attempt = Writes && patience / 2 < s_shortestWrite ? s_shortestWrite : patience / 2;
        TimeSpan serverTimeout = attempt - (attempt / 4 < s_serverLead ? attempt / 4 : s_serverLead);
        while (hosts.Now < deadline && !hosts.Stopping.IsCancellationRequested && isWanted())
        {
            if (hosts.Choose(Writes) is not { } primary || (Writes && primary.Answer.IsReadOnly))
            {
                await Task.Delay(s_pollInterval, time).ConfigureAwait(false);
                continue;
            }

            try
            {
                await AttemptAsync(work, primary with { StatementTimeout = serverTimeout }, attempt).ConfigureAwait(false);
                LastFailure = null;
                return WriteResult.Ok;
            }
            catch (Exception failure)
            {
                LastFailure = $"{primary.Address}: {Failures.Explain(failure)}";
                if (Failures.IsLasting(failure))
                {
                    return Failures.IsDiskFull(failure)
                        ? WriteResult.OutOfSpace(LastFailure)
                        : WriteResult.Permanent(LastFailure);
                }
            }

            HasRepeated = true;
            metrics.CountRetry();
            await Task.Delay(s_retryPause, time).ConfigureAwait(false);
        }

        return WriteResult.Unavailable(hosts.FindObstacle() ?? LastFailure ?? "PostgreSQL did not answer in time");
    }

    private async Task AttemptAsync(Func<NpgsqlConnection, Primary, Task> work, Primary primary, TimeSpan timeout)
    {
        using CancellationTokenSource giveUp = new(timeout, time);
        using CancellationTokenRegistration replacement = primary.Replaced.UnsafeRegister(
            static source => ((CancellationTokenSource)source!).Cancel(),
            giveUp
        );
        PostgresLink link = await primary.Pool.RentAsync(giveUp.Token).ConfigureAwait(false);
        try
        {
            giveUp.CancelAfter(timeout); // the wait for the link does not count
            Primary linked = primary with { IsDirect = link.IsDirect };
            await link.RunAsync(connection => work(connection, linked), giveUp.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (primary.Pool.Refusal is null)
        {
            primary.Pool.CloseIdle();
            throw;
        }
        finally
        {
            primary.Pool.Return(link);
        }

        primary.Replaced.ThrowIfCancellationRequested();
    }
}

using Holdfast.Postgres.Connecting;
using Holdfast.Postgres.Hosts;
using Holdfast.Sessions;
using Npgsql;

namespace Holdfast.Postgres.Requests;

/// <summary>A connection that follows the primary, and repeats its work until a deadline. One call at a time.</summary>
internal sealed class PrimaryLink(HostWatch hosts, StoreMetrics metrics, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(50);

    private readonly Link _link = new();

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? LastFailure { get; private set; }

    /// <summary>Whether the last call needed more than one attempt.</summary>
    public bool HasRepeated { get; private set; }

    /// <param name="work">Must be safe to repeat, even after it has taken effect.</param>
    /// <param name="deadline">By <see cref="HostWatch.Now"/>.</param>
    /// <param name="patience">One attempt gets half of it, so that a dead connection leaves time for another.</param>
    public async Task<WriteResult> RunAsync(Func<NpgsqlConnection, Primary, Task> work, TimeSpan deadline, TimeSpan patience)
    {
        HasRepeated = false;
        while (hosts.Now < deadline && !hosts.Stopping.IsCancellationRequested)
        {
            if (hosts.Choose() is not { } primary)
            {
                await Task.Delay(s_pollInterval, time).ConfigureAwait(false);
                continue;
            }

            try
            {
                using CancellationTokenSource giveUp = new(patience / 2, time);
                using (primary.Replaced.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), giveUp))
                {
                    await _link
                        .RunAsync(primary.Server, connection => work(connection, primary), giveUp.Token)
                        .ConfigureAwait(false);
                }

                primary.Replaced.ThrowIfCancellationRequested();
                LastFailure = null;
                return WriteResult.Ok;
            }
            catch (Exception failure)
            {
                LastFailure = $"{primary.Server.Address}: {Failures.Explain(failure)}";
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

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}

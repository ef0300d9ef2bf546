using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// Deletes a session in all data centres. If that fails, is forbidden or would take too long, a delete in the local one
/// is enough. Cassandra still forwards the delete, and keeps hints for unreachable nodes.
/// </summary>
/// <remarks>
/// Both steps share one deadline, of which the first gets half. Two deadlines would exceed the three seconds that MediaWiki
/// waits.
/// </remarks>
/// <param name="cluster">The client.</param>
/// <param name="everywhere">The delete at EACH_QUORUM.</param>
/// <param name="locally">The delete at LOCAL_QUORUM.</param>
/// <param name="deadline">The time for both together.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed class DeleteFallback(
    CqlCluster cluster, CqlStatement everywhere, CqlStatement locally, TimeSpan deadline, TimeProvider time, ILogger logger)
{
    // After a failure, users do not wait for the other data centres for this long.
    private static readonly TimeSpan s_onlyLocalFor = TimeSpan.FromSeconds(1);

    // On a slow cluster, successes and failures alternate. So a failure is logged only after this time without one.
    private static readonly TimeSpan s_logAgainAfter = TimeSpan.FromMinutes(1);

    private long _onlyLocalUntil;
    private long _lastFailure;
    private long _localOnly;

    /// <summary>Deletes that succeeded in the local data centre only.</summary>
    public long LocalOnly => Volatile.Read(ref _localOnly);

    public DeleteReach Reach { get; } = new(time, logger);

    /// <summary>With one data centre, a local delete is a complete one, and a failed first attempt shows nothing about others.</summary>
    private bool HasOthers => cluster.Topology is not { DataCenters.Count: 1 };

    private bool TriesEverywhere => time.GetTimestamp() >= Volatile.Read(ref _onlyLocalUntil) && !Reach.IsForbidden;

    public ValueTask<CqlResult> ExecuteAsync(ICqlValues key, long timestamp, long began, CancellationToken cancellationToken) =>
        ExecuteAsync(everywhere, locally, key, timestamp, began, cancellationToken);

    /// <summary>The same for another pair of statements. What each delete shows about the other data centres holds for all.</summary>
    public async ValueTask<CqlResult> ExecuteAsync(
        CqlStatement everywhere, CqlStatement locally, ICqlValues key, long timestamp, long began, CancellationToken cancellationToken)
    {
        CqlResult? failed = null;
        if (TriesEverywhere)
        {
            CqlResult result = await cluster.ExecuteAsync(everywhere, key, timestamp, deadline / 2, cancellationToken).ConfigureAwait(false);
            if (!Reach.NeedsFallback(result))
            {
                return result;
            }

            failed = result;
            if (result.Outcome != CqlOutcome.Refused && HasOthers)
            {
                NotAnswered(result);
            }
        }

        CqlResult local = await cluster.ExecuteAsync(
            locally, key, timestamp, deadline - time.GetElapsedTime(began), cancellationToken).ConfigureAwait(false);
        if (local.Outcome != CqlOutcome.Success)
        {
            return local;
        }

        if (failed is { } first && (first.Outcome == CqlOutcome.Refused || HasOthers))
        {
            Reach.FellBack(first);
        }

        if (Reach.Refusal is null && HasOthers) // a forbidden level does not show that a data centre missed the delete
        {
            Interlocked.Increment(ref _localOnly);
        }

        return local;
    }

    /// <summary>Reads a key at EACH_QUORUM after a delete that is known to hold locally. If that fails, the delete counts as local only.</summary>
    public async ValueTask ConfirmAsync(CqlStatement read, ICqlValues key, CancellationToken cancellationToken)
    {
        if (!TriesEverywhere) // the delete has fallen back, and is counted
        {
            return;
        }

        CqlResult result = await cluster.ExecuteAsync(read, key, null, deadline / 2, cancellationToken).ConfigureAwait(false);
        result.Rows?.Dispose();

        // A cluster may offer the level for writes only, so a refusal says nothing about deletes.
        if (result.Outcome != CqlOutcome.Refused && Reach.NeedsFallback(result) && HasOthers)
        {
            NotAnswered(result);
            Reach.FellBack(result);
            Interlocked.Increment(ref _localOnly);
        }
    }

    private void NotAnswered(in CqlResult result)
    {
        long now = time.GetTimestamp();
        if (result.Outcome != CqlOutcome.Overloaded) // that is no evidence about other data centres
        {
            Volatile.Write(ref _onlyLocalUntil, now + (long)(s_onlyLocalFor.TotalSeconds * time.TimestampFrequency));
        }

        long before = Interlocked.Exchange(ref _lastFailure, now);
        if (before == 0 || time.GetElapsedTime(before, now) >= s_logAgainAfter)
        {
            logger.DeletesLocalOnly(result.Reason);
        }
    }
}

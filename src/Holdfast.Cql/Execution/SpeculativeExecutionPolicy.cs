using Holdfast.Cql.Coordinators;
using Holdfast.Cql.Core;
using Holdfast.Cql.Health;
using Holdfast.Cql.Telemetry;

namespace Holdfast.Cql.Execution;

/// <summary>
/// Sends a second attempt beside one that takes long; the first response wins (J. Dean, L. A. Barroso, "The Tail at Scale", CACM 2013).
/// The slow attempt goes on, because a slow cluster must not do its work twice.
/// </summary>
/// <remarks>
/// A fortieth of the requests can get one as soon as they take longer than 95 % of the others. Beyond that, the attempt has to be late and its
/// coordinator silent. The second attempt goes to a coordinator that answers promptly. So a sick coordinator delays requests only briefly, and
/// a cluster that is slow as a whole gets hardly more work. A request that needs other data centres waits longer for its second attempt.
/// </remarks>
internal sealed class SpeculativeExecutionPolicy(
    ClusterLock core, CqlClusterOptions options, DataCenters dataCenters, LoadBalancingPolicy loadBalancing, RequestExecutor executor, RetryPolicy policy,
    ClientMetrics telemetry)
{
    /// <summary>A response that needs other data centres is late after this time: the way around the Earth takes less.</summary>
    private static readonly TimeSpan s_lateAfterRemote = TimeSpan.FromMilliseconds(250);

    /// <summary>A coordinator is silent when it has answered no request for this time. At 20 requests a second, chance rarely makes such a gap.</summary>
    private static readonly TimeSpan s_silentAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>An attempt that got no second one is looked at again after this time.</summary>
    private static readonly TimeSpan s_again = TimeSpan.FromMilliseconds(20);

    private readonly LatencyPercentile _latency = new();
    private TimeSpan _delay;
    private TimeSpan _hangsUntil;

    /// <summary>True while a request hangs. A coordinator without a connection might serve it.</summary>
    public bool IsHanging => core.Now < _hangsUntil;

    public void OnResponse(Attempt attempt, TimeSpan latency)
    {
        if (attempt.Level.IsLocal())
        {
            _latency.Add(latency, core.Now);
            if (attempt.IsLate)
            {
                attempt.Coordinator.Pool.ServedLate();
            }
            else
            {
                attempt.Coordinator.Promptness.Add(isLate: false, core.Now);
            }
        }
    }

    /// <summary>When the next speculative attempt may follow. The delay grows, so that a request has few attempts.</summary>
    public TimeSpan NextAt(Request request)
    {
        if (options.SpeculativeDelayMin is null)
        {
            return TimeSpan.MaxValue;
        }

        TimeSpan lateAfter = LateAfter(request.Statement.Consistency);
        return core.Now + (request.Out.Count == 0 && request.Statement.Consistency.IsLocal() ? TimeSpan.Min(_delay, lateAfter)
            : TimeSpan.Min(lateAfter * (1 << Math.Clamp(request.Out.Count - 2, 0, 8)), TimeSpan.Max(lateAfter, Attempt.UnansweredAfter)));
    }

    /// <summary>Every tenth of a second.</summary>
    public void Measure() => _delay = TimeSpan.Max(_latency.Read(core.Now) ?? TimeSpan.Zero, options.SpeculativeDelayMin ?? TimeSpan.Zero);

    /// <summary>Every few milliseconds.</summary>
    public void Tick(AttemptTable attempts)
    {
        TimeSpan now = core.Now;

        // First all that are late: whether coordinators are prompt decides about the others.
        for (int i = 0; i < attempts.Count; i++)
        {
            Attempt attempt = attempts[i];
            if (!attempt.IsLate && now - attempt.Sent >= LateAfter(attempt.Level))
            {
                attempt.IsLate = true;
                if (attempt.Level.IsLocal())
                {
                    attempt.Coordinator.Promptness.Add(isLate: true, now);
                    if (attempt.Request is not null)
                    {
                        attempt.Coordinator.Pool.NotServed();
                    }
                }
            }
        }

        for (int i = attempts.Count - 1; i >= 0; i--)
        {
            // The end of one attempt may remove others.
            if (i >= attempts.Count)
            {
                continue;
            }

            Attempt attempt = attempts[i];
            if (now >= attempt.Until)
            {
                attempt.Connection.Abandon(attempt.Stream, attempt);
                executor.Failed(attempt, AttemptOutcome.AttemptTimeout, 0, 0, "no answer in time");
            }
            else if (now >= attempt.NextAt && attempt.Request is { State: RequestState.Running } request)
            {
                Consider(attempt, request);
            }
        }
    }

    /// <summary>
    /// A coordinator serves a range again. Requests that wait for late responses are also sent there. Earlier attempts through the same coordinator
    /// may still wait for a dead replica.
    /// </summary>
    public void CircuitClosed(AttemptTable attempts, ReplicaSetId set, ConsistencyLevel level, Coordinator by)
    {
        for (int i = attempts.Count - 1; i >= 0; i--)
        {
            Attempt attempt = attempts[i];
            if (attempt is { IsLate: true, Request: { State: RequestState.Running } request } && attempt.Set == set && attempt.Level == level
                && request.Out.TrueForAll(other => other.IsLate || other.Coordinator != by) && by.TakesMore && request.Plan.HasTimeAt(core.Now)
                && policy.Budget.TryTake(core.Now))
            {
                attempt.NextAt = TimeSpan.MaxValue;
                executor.TrySend(request, by, isSecond: true);
            }
        }
    }

    private void Consider(Attempt attempt, Request request)
    {
        TimeSpan now = core.Now;
        attempt.NextAt = now + s_again;
        if (!request.Plan.HasTimeAt(now))
        {
            return;
        }

        // If an attempt hangs, or if its coordinator is out of service, the second attempt may go to any coordinator and needs no budget.
        // After an outage, twice the usual delay can be longer than the deadline. So a request also hangs when half of its time is over and its
        // coordinator is silent. With a short deadline, half of the time is enough. An example is a delete that is repeated in the local data centre.
        bool isSilent = attempt.IsLate && now - attempt.Coordinator.LastResponse >= s_silentAfter;
        bool isHalfOver = now - request.Plan.Started >= request.Plan.Total / 2;
        bool isOutlier = now - request.Out[0].Sent >= TimeSpan.Max(_delay * 2, Attempt.UnansweredAfter);
        bool hangs = request.IsTrial || (attempt.IsLate && attempt.Coordinator.Weight == 0) || isOutlier
            || (isHalfOver && (isSilent || request.Plan.Total <= options.Deadline / 2));
        bool isSpare = dataCenters.InUse.UpCount >= 2 && executor.Waiting.OpenCircuitsAt(attempt.Level) == 0 && policy.SpareBudget.HasRoom(now);

        // In a cluster that is slow as a whole, every request seems to hang. More attempts would make it slower.
        // A sick coordinator stands out only while the usual latency is moderate.
        bool standsOut = _delay < Attempt.UnansweredAfter && (isOutlier || now - attempt.Coordinator.LastResponse >= Attempt.UnansweredAfter);
        bool isOnlySlow = !standsOut && executor.Waiting.OpenCircuitsAt(attempt.Level) == 0 && dataCenters.InUse.IsSlow;
        bool isNeeded = (hangs || (isSilent && policy.Budget.HasRoom(now, leave: 0.5))) && !isOnlySlow;
        if (!isNeeded && !isSpare)
        {
            return;
        }

        if (hangs)
        {
            request.ForgetFailures();
            _hangsUntil = now + Attempt.UnansweredAfter;
        }

        // Only when half of the time is over, coordinators out of service are asked before the others are asked again.
        Coordinator? other = hangs && isHalfOver ? loadBalancing.Pick(request) : loadBalancing.Healthy(request, promptOnly: !hangs);
        if (other is null && attempt.IsLate && loadBalancing.Healthy(request) is null)
        {
            // All coordinators in service have been asked. One of them is asked again, or one out of service.
            other = loadBalancing.Again(request, promptOnly: !hangs);
            int before = request.Out.Count;
            if (other is null)
            {
                executor.Next(request);
            }

            attempt.NextAt = request.Out.Count > before ? TimeSpan.MaxValue : attempt.NextAt;
        }

        // Only an attempt that was sent takes from the budget.
        if (other is not null && executor.TrySend(request, other, isSecond: true))
        {
            (isSpare ? policy.SpareBudget : policy.Budget).Take(now);
            attempt.NextAt = TimeSpan.MaxValue;
            telemetry.SpeculativeAttempts++;
        }
    }

    private TimeSpan LateAfter(ConsistencyLevel level) => level.IsLocal() ? options.Health.LateAfter : s_lateAfterRemote;
}

using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Telemetry;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Sends a second attempt beside one that takes long; the first response wins (J. Dean, L. A. Barroso, "The Tail at Scale", CACM 2013).
/// The slow attempt goes on, because a slow cluster must not do its work twice.
/// </summary>
/// <remarks>
/// <see cref="Classify"/> holds the rule. A sick coordinator delays requests only briefly. A cluster that is slow as a whole gets second attempts
/// from the spare budget, except for requests that stand out. Like a retry, each one also needs the <see cref="AttemptBudget"/>.
/// <para>
/// Simpler rules fail. Giving the first attempt up after 0.6 s fails most requests of a slow cluster. Hedging every late request
/// adds 29 % of load if a third of the responses are late. A multiple of the median is no limit when all responses are slow. With
/// one more attempt before each deadline, an overloaded cluster serves over a third fewer requests.
/// </para>
/// <para>
/// If one node becomes slow but still answers, 1 % of the requests take 0.3 to 0.4 s during the first two seconds. Without the
/// early hedge for deletes, a paused node delays a logout by 0.63 s instead of less than 0.35 s.
/// </para>
/// </remarks>
internal sealed class SpeculativeExecutionPolicy(
    ClusterLock core, CqlClusterOptions options, DataCenters dataCenters, LoadBalancingPolicy loadBalancing, RequestExecutor executor, RetryPolicy policy,
    ClientMetrics telemetry)
{
    /// <summary>A response that needs other data centres is late after this time: the way around the Earth takes less.</summary>
    private static readonly TimeSpan s_lateAfterRemote = TimeSpan.FromMilliseconds(250);

    /// <summary>A coordinator is silent when it has answered no request for this time. At 20 requests a second, chance rarely makes such a gap.</summary>
    private static readonly TimeSpan s_silentAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>The attempts of a conditional statement preempt each other in Paxos. So the first delay is this long, and each further one doubles.</summary>
    private static readonly TimeSpan s_conditionalDelay = TimeSpan.FromMilliseconds(300);

    /// <summary>An attempt that got no second one is looked at again after this time.</summary>
    private static readonly TimeSpan s_again = TimeSpan.FromMilliseconds(20);

    private readonly LatencyPercentile _latency = new();
    private TimeSpan _hangsUntil;

    /// <summary>The 95th percentile. It follows a sudden overload only after a second or more.</summary>
    private TimeSpan _usualLatency;

    /// <summary>The moving average of about ten responses.</summary>
    private TimeSpan _recentLatency;

    /// <summary>When the newest of all served attempts was sent.</summary>
    private TimeSpan _newestServedSent;

    /// <summary>Why an attempt has no response yet. This decides the budget and the coordinator of a second attempt.</summary>
    private enum Delay
    {
        /// <summary>Chance, or a cluster that is slow as a whole. Only a prompt coordinator is asked, within the spare budget.</summary>
        Ordinary,

        /// <summary>The coordinator answers no other request either. A prompt coordinator is asked, even if the spare budget is empty.</summary>
        SilentCoordinator,

        /// <summary>It seems to hang, as many do in a slow cluster. Any coordinator is asked, within the spare budget.</summary>
        PerhapsHanging,

        /// <summary>No response is expected. Any coordinator is asked, even if the spare budget is empty.</summary>
        Hanging,
    }

    /// <summary>True while a request hangs. A coordinator without a connection might serve it.</summary>
    public bool IsHanging => core.Now < _hangsUntil;

    public void OnResponse(CqlAttempt attempt, TimeSpan latency)
    {
        if (attempt.Level.IsLocal())
        {
            _latency.Add(latency, core.Now);
            _recentLatency += (latency - _recentLatency) / 10;
            _newestServedSent = TimeSpan.Max(_newestServedSent, attempt.Sent);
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

    /// <summary>When the next speculative attempt may follow one at this coordinator. The delay grows, so that a request has few attempts.</summary>
    public TimeSpan NextAt(CqlRequest request, Coordinator coordinator)
    {
        if (options.SpeculativeDelayMin is null)
        {
            return TimeSpan.MaxValue;
        }

        if (request.Statement.SerialConsistency is not null)
        {
            return core.Now + (s_conditionalDelay * (1 << Math.Min(request.Out.Count, 8)));
        }

        // At the usual pace, the second half of the time would reach only two coordinators out of service.
        bool isLastResort = coordinator.Weight == 0 && request.Plan.IsHalfOverAt(core.Now);
        TimeSpan longest = isLastResort ? CqlAttempt.UnansweredAfter / 2 : CqlAttempt.UnansweredAfter;
        TimeSpan lateAfter = LateAfter(request.Statement.Consistency);
        return core.Now + (request.Out.Count == 0 && request.Statement.Consistency.IsLocal() ? TimeSpan.Min(_usualLatency, lateAfter)
            : TimeSpan.Min(lateAfter * (1 << Math.Clamp(request.Out.Count - 2, 0, 8)), TimeSpan.Max(lateAfter, longest)));
    }

    /// <summary>Every tenth of a second.</summary>
    public void Measure() => _usualLatency = TimeSpan.Max(_latency.Read(core.Now) ?? TimeSpan.Zero, options.SpeculativeDelayMin ?? TimeSpan.Zero);

    /// <summary>Every few milliseconds.</summary>
    public void Tick(AttemptTable attempts)
    {
        TimeSpan now = core.Now;

        // First all that are late: whether coordinators are prompt decides about the others.
        for (int i = 0; i < attempts.Count; i++)
        {
            CqlAttempt attempt = attempts[i];
            if (!attempt.IsLate && now - attempt.Sent >= LateAfter(attempt.Level))
            {
                attempt.IsLate = true;
                attempt.Coordinator.Latest.NotServed(attempt);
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

            CqlAttempt attempt = attempts[i];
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
            CqlAttempt attempt = attempts[i];
            if (attempt is { IsLate: true, Request: { State: RequestState.Running } request } && attempt.Set == set && attempt.Level == level
                && request.Out.TrueForAll(other => other.IsLate || other.Coordinator != by) && by.TakesMore && request.Plan.HasTimeAt(core.Now)
                && (executor.CanPay(request) || policy.CanRangePay(request, core.Now)))
            {
                attempt.NextAt = TimeSpan.MaxValue;
                executor.TrySend(request, by, isSecond: true);
            }
        }
    }

    private Delay Classify(CqlAttempt attempt, CqlRequest request)
    {
        TimeSpan now = core.Now;
        bool isSilent = attempt.IsLate && now - attempt.Coordinator.LastResponse >= s_silentAfter;

        // Some requests end before they become outliers: the steps of a delete, and any request while an outage still raises the usual latency.
        bool isPassedOver = _recentLatency < CqlAttempt.UnansweredAfter && IsOvertaken(attempt.Sent);
        bool endsSoon = request.Plan.IsHalfOverAt(now) && (isSilent || isPassedOver || HasShortDeadline(request));
        bool hangs = IsOutlier(request, _usualLatency) || endsSoon || request.IsTrial || (attempt.IsLate && attempt.Coordinator.Weight == 0);

        if (dataCenters.InUse.IsSlow && !StandsOut(attempt, request) && executor.Waiting.OpenCircuitsAt(attempt.Level) == 0)
        {
            return hangs && !request.Statement.IsOptional ? Delay.PerhapsHanging : Delay.Ordinary;
        }

        return hangs ? Delay.Hanging : isSilent ? Delay.SilentCoordinator : Delay.Ordinary;
    }

    /// <summary>
    /// In a slow cluster, a long wait alone proves nothing. The request or its coordinator must hang while clearly newer attempts are served,
    /// or an earlier step of the same operation has used half of the deadline. At a very high latency, nothing stands out.
    /// </summary>
    private bool StandsOut(CqlAttempt attempt, CqlRequest request)
    {
        TimeSpan lastResponse = attempt.Coordinator.LastResponse;
        bool requestStandsOut = IsOutlier(request, TimeSpan.Max(_usualLatency, _recentLatency)) && IsOvertaken(request.Out[0].Sent);
        bool coordinatorStandsOut = core.Now - lastResponse >= CqlAttempt.UnansweredAfter && IsOvertaken(lastResponse);
        bool earlierStepHung = HasShortDeadline(request) && !request.Statement.IsOptional; // such as a delete that falls back
        bool isVerySlow = TimeSpan.Min(_usualLatency, _recentLatency) >= CqlAttempt.UnansweredAfter; // the percentile stays high long after a peak
        return !isVerySlow && (requestStandsOut || coordinatorStandsOut || earlierStepHung);
    }

    private bool IsOvertaken(TimeSpan moment) => _newestServedSent - moment >= s_silentAfter;

    private bool IsOutlier(CqlRequest request, TimeSpan latency) => core.Now - request.Out[0].Sent >= TimeSpan.Max(latency * 2, CqlAttempt.UnansweredAfter);

    private bool HasShortDeadline(CqlRequest request) => request.Plan.Total <= options.Deadline / 2;

    private void Consider(CqlAttempt attempt, CqlRequest request)
    {
        TimeSpan now = core.Now;
        attempt.NextAt = now + s_again;
        if (!request.Plan.HasTimeAt(now))
        {
            return;
        }

        Delay delay = Classify(attempt, request);
        bool isSpare = dataCenters.InUse.UpCount >= 2 && executor.Waiting.OpenCircuitsAt(attempt.Level) == 0 && policy.SpareBudget.HasRoom(now);
        if (!isSpare && delay is not (Delay.Hanging or Delay.SilentCoordinator))
        {
            return;
        }

        bool hangs = delay is Delay.Hanging or Delay.PerhapsHanging;
        if (hangs)
        {
            request.ForgetFailures();
            _hangsUntil = now + CqlAttempt.UnansweredAfter;
        }

        Coordinator? other = executor.Promising(request) ?? (executor.CanPay(request) ? Choose(attempt, request, delay) : null);

        // Only an attempt that was sent takes from the budget.
        if (other is not null && executor.TrySend(request, other, isSecond: true))
        {
            if (isSpare)
            {
                policy.SpareBudget.Take(now);
            }

            attempt.NextAt = TimeSpan.MaxValue;
            telemetry.SpeculativeAttempts++;
        }
    }

    /// <summary>The coordinator for a second attempt. If there is none, the executor decides how the request goes on.</summary>
    private Coordinator? Choose(CqlAttempt attempt, CqlRequest request, Delay delay)
    {
        bool hangs = delay is Delay.Hanging or Delay.PerhapsHanging;

        // Coordinators out of service are asked before the others are asked again only if this may be the request's last attempt.
        bool mayBeLast = request.Plan.IsHalfOverAt(core.Now) || policy.IsScarce(request, core.Now);
        Coordinator? other = hangs && mayBeLast ? loadBalancing.Pick(request) : loadBalancing.Healthy(request, promptOnly: !hangs);
        if (other is null && attempt.IsLate && loadBalancing.Healthy(request) is null)
        {
            // All coordinators in service have been asked or are full. One of them is asked even so, or one out of service.
            other = delay == Delay.Hanging ? loadBalancing.Stalled(request) : null;
            other ??= loadBalancing.Again(request, promptOnly: !hangs);
            int before = request.Out.Count;
            if (other is null)
            {
                executor.Next(request);
            }

            attempt.NextAt = request.Out.Count > before ? TimeSpan.MaxValue : attempt.NextAt;
        }

        return other;
    }

    private TimeSpan LateAfter(ConsistencyLevel level) => level.IsLocal() ? options.Health.LateAfter : s_lateAfterRemote;
}

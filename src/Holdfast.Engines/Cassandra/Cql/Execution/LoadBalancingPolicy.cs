using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// Chooses the next coordinator: first a replica of the key that is Up, then any coordinator that is Up, then one out of service. It compares
/// at most 8, so the cost does not grow with the cluster.
/// </summary>
internal sealed class LoadBalancingPolicy(ClusterLock core, CqlClusterOptions options, DataCenters dataCenters, Random random)
{
    /// <summary>The maximum number of coordinators that one choice compares.</summary>
    private const int SampleMax = 8;

    private static readonly TimeSpan s_aboveLimitEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Long enough to span the gap between two writes of a range on a quiet instance.</summary>
    private static readonly TimeSpan s_rescueCountsFor = TimeSpan.FromSeconds(3);

    private int _roundRobin;
    private TimeSpan _aboveLimitAt;
    private int _stalledTurn;
    private TimeSpan _stalledAt;

    /// <summary>The next coordinator; null when all have been asked.</summary>
    public Coordinator? Pick(CqlRequest request)
    {
        if (options.RoundRobin)
        {
            return InTurn(request, static candidate => candidate is { Weight: > 0, HasRoom: true });
        }

        if (request.Preferred is { TakesMore: true } preferred && !request.WasTried(preferred)
            && (preferred.State == CoordinatorState.Up || options.LastResort.Contains(preferred.State)))
        {
            return preferred;
        }

        return Healthy(request) ?? LastResort(request) ?? AboveLimit(request);
    }

    /// <summary>
    /// For a new request whose range no coordinator serves: the coordinator for one of the few writes that go ahead to prove a quorum; else null.
    /// Reads alone may have failed, and then the data centre is not lost.
    /// </summary>
    public Coordinator? AheadOfWaiting(CqlRequest request) => dataCenters.Remote.Count > 0 ? AboveLimit(request) : null;

    /// <summary>True if a coordinator in service has not been asked yet and has as many requests as it can take.</summary>
    /// <param name="request">The request.</param>
    /// <param name="orLastResort">Also counts those that get a request after all coordinators in service.</param>
    public bool IsAnyFull(CqlRequest request, bool orLastResort = false)
    {
        foreach (Coordinator candidate in dataCenters.InUse.All)
        {
            bool counts = candidate.Weight > 0 || (orLastResort && options.LastResort.Contains(candidate.State));
            if (counts && candidate.IsFull && !request.WasTried(candidate))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A coordinator in service that has not been asked yet; null if all have been.</summary>
    /// <param name="request">The request.</param>
    /// <param name="promptOnly">Leaves out coordinators that answer late.</param>
    public Coordinator? Healthy(CqlRequest request, bool promptOnly = false)
    {
        Coordinator[] all = dataCenters.InUse.All;
        return Among(dataCenters.InUse.Replicas(request.Set), request, 0, promptOnly)
            ?? (all.Length == 0 ? null : Among(all, request, random.Next(all.Length), promptOnly));
    }

    /// <summary>A coordinator whose latest responses show that it can serve the request; null if there is none.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mayAskAgain">False leaves out those that it has asked. They come last anyway, because a single key can hang at one of them.</param>
    public Coordinator? ServingRange(CqlRequest request, bool mayAskAgain)
    {
        Coordinator? best = null;
        foreach (Coordinator candidate in dataCenters.InUse.All)
        {
            bool mayAsk = !request.WasTried(candidate)
                || (mayAskAgain && (!request.IsOutAt(candidate) || request.MayAskAgain(candidate, core.Now)));
            if (mayAsk && ServesRange(candidate, request) && (candidate.Weight > 0 || options.LastResort.Contains(candidate.State))
                && candidate.TakesMore && (best is null || RankOf(candidate).CompareTo(RankOf(best)) < 0))
            {
                best = candidate;
            }
        }

        return best;

        (TimeSpan AskedAt, double Cost) RankOf(Coordinator one) => (request.IsOutAt(one) ? request.LastAskedAt(one) : TimeSpan.Zero, one.Load.Cost);
    }

    /// <summary>Counts the connected coordinators, and those that have failed requests of this kind since the request began.</summary>
    public (int Connected, int Failing) CountFailing(CqlRequest request)
    {
        (int connected, int failing) = (0, 0);
        foreach (Coordinator coordinator in dataCenters.InUse.All)
        {
            if (coordinator.Connection is { IsReady: true })
            {
                connected++;
                failing += coordinator.Latest.Of(request.Kind).FailsSince(request.Plan.Started) ? 1 : 0;
            }
        }

        return (connected, failing);
    }

    /// <summary>
    /// The coordinator that has worked on this request for the longest time; null if it is too early to ask any coordinator again. A
    /// coordinator may wait for a dead replica, and serve the next attempt without it.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="promptOnly">Leaves out coordinators that answer late or are out of service.</param>
    public Coordinator? Again(CqlRequest request, bool promptOnly)
    {
        (Coordinator? found, TimeSpan asked) = (null, TimeSpan.MaxValue);
        foreach (CqlAttempt attempt in request.Out)
        {
            Coordinator candidate = attempt.Coordinator;
            TimeSpan last = request.LastAskedAt(candidate);
            if (last < asked && candidate.TakesMore && request.MayAskAgain(candidate, core.Now)
                && (promptOnly ? candidate.Weight > 0 && candidate.Promptness.IsPrompt(core.Now)
                    : candidate.Weight > 0 || options.LastResort.Contains(candidate.State)))
            {
                (found, asked) = (candidate, last);
            }
        }

        return found;
    }

    /// <summary>
    /// A coordinator in service that is full and serves nothing; null if there is none, or if one was chosen a moment ago.
    /// Its attempts may all wait for a dead replica. Only a newer attempt can show that it serves again.
    /// </summary>
    public Coordinator? Stalled(CqlRequest request)
    {
        if (core.Now < _stalledAt)
        {
            return null;
        }

        Coordinator[] all = dataCenters.InUse.All;
        for (int i = 0; i < all.Length; i++)
        {
            Coordinator candidate = all[(_stalledTurn++ & int.MaxValue) % all.Length];
            if (candidate is { Weight: > 0, HasRoom: true, IsFull: true } && !request.WasTried(candidate)
                && core.Now - candidate.LastResponse >= CqlAttempt.UnansweredAfter)
            {
                _stalledAt = core.Now + s_aboveLimitEvery;
                return candidate;
            }
        }

        return null;
    }

    /// <summary>
    /// A stall may have begun with the request. So an older response counts only if it has rescued a request, which shows that the coordinator
    /// differs from others.
    /// </summary>
    private static bool ServesRange(Coordinator candidate, CqlRequest request)
    {
        LatestOutcome range = candidate.Latest.Of(request.Kind, request.Set);
        if (request.WasTried(candidate))
        {
            return range.ServedSent > request.LastSent;
        }

        TimeSpan began = request.Plan.Started;
        if (range.FailsSince(began))
        {
            return range.ServedAt > request.LastSent;
        }

        TimeSpan lately = began - s_rescueCountsFor;
        return range.ServedAt > began || range.RescuesSince(lately) || candidate.Latest.Of(request.Kind).RescuesSince(lately);
    }

    private Coordinator? Among(ReadOnlySpan<Coordinator> candidates, CqlRequest request, int start, bool promptOnly)
    {
        Span<CoordinatorLoad> loads = stackalloc CoordinatorLoad[SampleMax];
        Span<int> indices = stackalloc int[SampleMax];
        int count = 0;
        for (int i = 0; i < candidates.Length && count < SampleMax; i++)
        {
            int index = start + i < candidates.Length ? start + i : start + i - candidates.Length;
            Coordinator candidate = candidates[index];
            if (candidate.Weight > 0 && candidate.TakesMore && !request.WasTried(candidate) && (!promptOnly || candidate.Promptness.IsPrompt(core.Now)))
            {
                indices[count] = index;
                loads[count++] = candidate.Load;
            }
        }

        return count == 0 ? null : candidates[indices[CoordinatorChoice.Pick(loads[..count], random)]];
    }

    private Coordinator? LastResort(CqlRequest request) =>
        options.LastResort.Select(state => LastResort(request, state)).FirstOrDefault(found => found is not null);

    private Coordinator? LastResort(CqlRequest request, CoordinatorState state)
    {
        Coordinator[] all = dataCenters.InUse.All;
        int start = all.Length == 0 ? 0 : random.Next(all.Length);
        for (int i = 0; i < all.Length; i++)
        {
            Coordinator candidate = all[(start + i) % all.Length];
            if (candidate.State == state && candidate.TakesMore && !request.WasTried(candidate))
            {
                return candidate;
            }
        }

        return null;
    }

    /// <summary>
    /// Reads that wait for one dead replica can fill all coordinators, and the data centre then seems lost. A write needs no particular replica. So
    /// while nothing is served, a few writes may exceed the in-flight limit to prove a quorum.
    /// </summary>
    private Coordinator? AboveLimit(CqlRequest request)
    {
        CoordinatorPool pool = dataCenters.InUse;
        bool isNewLocalWrite = request is { Timestamp: not null, Attempts: 0 } && request.Statement.Consistency.IsLocal();
        if (!isNewLocalWrite || core.Now < _aboveLimitAt || pool.UnservedFor < s_aboveLimitEvery || pool.IsSlow)
        {
            return null;
        }

        _aboveLimitAt = core.Now + s_aboveLimitEvery;
        request.ProvesQuorum = true;

        // A connection that the reads have filled is opened anew, and its coordinator is then on probation.
        return InTurn(request, static candidate => candidate is { Weight: > 0, Connection.HasReserve: true })
            ?? InTurn(request, static candidate => candidate is { State: CoordinatorState.Probation, Connection.HasReserve: true });
    }

    private Coordinator? InTurn(CqlRequest request, Func<Coordinator, bool> isFit)
    {
        Coordinator[] all = dataCenters.InUse.All;
        for (int i = 0; i < all.Length; i++)
        {
            Coordinator candidate = all[(_roundRobin++ & int.MaxValue) % all.Length];
            if (isFit(candidate) && !request.WasTried(candidate))
            {
                return candidate;
            }
        }

        return null;
    }
}

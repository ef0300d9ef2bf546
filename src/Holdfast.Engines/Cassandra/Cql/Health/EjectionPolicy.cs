namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>Decides when failures eject a coordinator, and when too few others serve for that.</summary>
/// <remarks>
/// Every kind of failure counts, because a node that is cut off can answer each request with ReadTimeout. Unprepared is the
/// exception: it is normal after a restart.
/// </remarks>
internal sealed class EjectionPolicy(HealthOptions options)
{
    /// <summary>The coordinator is bootstrapping.</summary>
    public (StateChangeReason Reason, Evidence Evidence)? Bootstrapping(ConsistencyLevel level, ReplicaSetId set) =>
        Eject(StateChangeReason.Bootstrapping, new Evidence(level, set, 0, 0, null, 1, TimeSpan.Zero));

    /// <summary>One more failure in a row that only the coordinator can be blamed for.</summary>
    public (StateChangeReason Reason, Evidence Evidence)? Attributable(CoordinatorHealth coordinator, ConsistencyLevel level, ReplicaSetId set) =>
        ++coordinator.AttributableInARow >= options.AttributableFailures
            ? Eject(StateChangeReason.AttributableFailures, new Evidence(level, set, 0, 0, null, coordinator.AttributableInARow, TimeSpan.Zero))
            : null;

    /// <summary>One more failed probe that passed through another coordinator.</summary>
    public (StateChangeReason Reason, Evidence Evidence)? ProbeContradicted(CoordinatorHealth coordinator, ReplicaSetId set, HostId by) =>
        ++coordinator.ContradictedProbes >= HealthOptions.ContradictedProbes
            ? Eject(
                StateChangeReason.ProbeContradicted, new Evidence(ConsistencyLevel.LocalQuorum, set, 0, 0, by, coordinator.ContradictedProbes, TimeSpan.Zero))
            : null;

    /// <summary>One more request that another coordinator then served. A few of some kinds are enough, or a large share of any kind.</summary>
    public (StateChangeReason Reason, Evidence Evidence)? Contradicted(
        CoordinatorHealth coordinator, in Contradiction contradiction, IEnumerable<CoordinatorHealth> all, TimeSpan now) =>
        contradiction.Kind switch
        {
            AttemptOutcome.Unavailable => Unavailables(coordinator.Unavailables, contradiction, now),
            AttemptOutcome.AttemptTimeout => Timeouts(coordinator.Timeouts, contradiction, now),
            _ => null,
        } ?? Share(coordinator, contradiction, all, now);

    /// <summary>
    /// True if enough coordinators still serve without this one: half of all are Up, or every one that is Up has served a moment ago.
    /// </summary>
    public bool MayEject(CoordinatorHealth candidate, IReadOnlyCollection<CoordinatorHealth> all, TimeSpan now)
    {
        int known = all.Count(coordinator => coordinator.State != CoordinatorState.Draining);
        int remaining = all.Count(coordinator => coordinator != candidate && coordinator.State == CoordinatorState.Up);
        int succeeding = all.Count(coordinator =>
            coordinator != candidate && coordinator.State == CoordinatorState.Up && coordinator.DemonstrablySucceeds(now));
        return candidate.State != CoordinatorState.Up
            || (succeeding >= options.KeptUp && (remaining * 2 >= known || succeeding == remaining));
    }

    private (StateChangeReason Reason, Evidence Evidence)? Unavailables(Queue<TimeSpan> moments, in Contradiction c, TimeSpan now)
    {
        moments.Enqueue(now);
        while (moments.Count > options.ContradictedUnavailables || now - moments.Peek() > HealthOptions.ContradictionWindow)
        {
            moments.Dequeue();
        }

        return moments.Count == options.ContradictedUnavailables
            ? Eject(StateChangeReason.ContradictedUnavailable, Of(c, moments.Count, HealthOptions.ContradictionWindow))
            : null;
    }

    /// <summary>A few timeouts eject if they are a large part of the coordinator's requests in this time.</summary>
    private (StateChangeReason Reason, Evidence Evidence)? Timeouts(TimeoutWindow window, in Contradiction c, TimeSpan now)
    {
        (int timeouts, int served) = window.Add(c.ReplicaSet, c.Sent, now);
        return timeouts >= HealthOptions.ContradictedTimeouts && timeouts >= (timeouts + served) * HealthOptions.TimeoutShare
            ? Eject(StateChangeReason.ContradictedTimeout, Of(c, timeouts, HealthOptions.ContradictionWindow))
            : null;
    }

    private (StateChangeReason Reason, Evidence Evidence)? Share(
        CoordinatorHealth coordinator, in Contradiction contradiction, IEnumerable<CoordinatorHealth> all, TimeSpan now)
    {
        (int requests, int contradicted) = coordinator.Share(now);
        if (coordinator.State != CoordinatorState.Up || requests < HealthOptions.ShareRequests || contradicted < requests * HealthOptions.Share)
        {
            return null;
        }

        // If the others fail as much, it is the cluster.
        List<double> others = [];
        foreach (CoordinatorHealth other in all)
        {
            (int asked, int failed) = other.Share(now);
            if (other != coordinator && other.State == CoordinatorState.Up && asked > 0)
            {
                others.Add((double)failed / asked);
            }
        }

        others.Sort();
        return others.Count > 0 && others[(others.Count - 1) / 2] <= HealthOptions.ShareOfOthers
            ? Eject(StateChangeReason.ContradictedShare, Of(contradiction, contradicted, HealthOptions.ShareWindow))
            : null;
    }

    private (StateChangeReason Reason, Evidence Evidence)? Eject(StateChangeReason reason, in Evidence evidence) =>
        options.EjectFor.Contains(reason) ? (reason, evidence) : null;

    private static Evidence Of(in Contradiction c, int count, TimeSpan within) =>
        new(c.Level, c.ReplicaSet, c.Required, c.Alive, c.By, count, within);
}

/// <summary>
/// The latest contradicted timeouts of a coordinator, and the requests that it served meanwhile on the same replicas. A paused coordinator serves
/// no request. A healthy one that is short of processor time serves most.
/// </summary>
internal sealed class TimeoutWindow(int capacity, TimeSpan window)
{
    private readonly Queue<(ReplicaSetId Set, TimeSpan Sent, TimeSpan At)> _timeouts = new();
    private readonly (ReplicaSetId Set, TimeSpan At)[] _served = new (ReplicaSetId, TimeSpan)[256];
    private uint _next;

    /// <summary>A request was served.</summary>
    public void Served(ReplicaSetId set, TimeSpan now) => _served[_next++ % _served.Length] = (set, now);

    /// <summary>A request timed out. Returns the latest timeouts, and the requests served since the first of them was sent.</summary>
    public (int Timeouts, int Served) Add(ReplicaSetId set, TimeSpan sent, TimeSpan now)
    {
        _timeouts.Enqueue((set, sent, now));
        while (_timeouts.Count > capacity || now - _timeouts.Peek().At > window)
        {
            _timeouts.Dequeue();
        }

        TimeSpan since = _timeouts.Min(timeout => timeout.Sent);
        return (_timeouts.Count, _served.Count(served => served.At > since && _timeouts.Any(timeout => timeout.Set == served.Set)));
    }

    public void Clear() => _timeouts.Clear();
}

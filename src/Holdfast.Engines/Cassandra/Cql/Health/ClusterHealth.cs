namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>
/// Decides which coordinators get requests. A synchronous state machine: it takes events and the time, and returns state changes.
/// </summary>
/// <remarks>
/// A coordinator is ejected only for failures that another one served, or that are plainly its fault. If no coordinator serves a request, the
/// cluster has lost its quorum. Not thread-safe.
/// </remarks>
internal sealed class ClusterHealth
{
    private readonly HealthOptions _options;
    private readonly Random _random;
    private readonly EjectionPolicy _policy;
    private readonly Dictionary<HostId, CoordinatorHealth> _byId = [];
    private readonly Queue<StateChange> _stateChanges = new();
    private CoordinatorHealth[] _coordinators = [];
    private bool _served;

    /// <summary>Starts with no coordinators.</summary>
    /// <param name="options">The numbers.</param>
    /// <param name="random">For jitter alone; seeded, so that a run can be replayed.</param>
    public ClusterHealth(HealthOptions options, Random random)
    {
        _options = options;
        _random = random;
        _policy = new EjectionPolicy(options);
        Observe = options.Observe;
    }

    /// <summary>While true, everything is decided and reported and <see cref="Weight"/> acts on nothing; may be switched.</summary>
    public bool Observe { get; set; }

    /// <summary>True while <see cref="TryDequeue"/> would give a change.</summary>
    public bool HasStateChanges => _stateChanges.Count > 0;

    /// <summary>The next state change that is not reported yet.</summary>
    public bool TryDequeue(out StateChange change) => _stateChanges.TryDequeue(out change);

    /// <summary>A coordinator was discovered; it begins Down.</summary>
    /// <param name="id">Its host id.</param>
    /// <param name="atStart">True for the first discovery of a process: one good probe round then suffices.</param>
    /// <param name="now">The present moment.</param>
    public void Add(HostId id, bool atStart, TimeSpan now)
    {
        _byId.TryAdd(id, new CoordinatorHealth(id, _options, _random, now) { AtStart = atStart });
        Order();
    }

    /// <summary>A coordinator is gone for good; its evidence goes with it.</summary>
    public void Remove(HostId id)
    {
        _byId.Remove(id);
        Order();
    }

    /// <summary>The state of a coordinator; Down for one that is not known.</summary>
    public CoordinatorState State(HostId id) =>
        _byId.TryGetValue(id, out CoordinatorHealth? coordinator) ? coordinator.State : CoordinatorState.Down;

    /// <summary>The share of traffic a coordinator should get now, 0 to 1.</summary>
    public double Weight(HostId id, TimeSpan now) => _byId.TryGetValue(id, out CoordinatorHealth? coordinator)
        ? Observe && coordinator.State is CoordinatorState.Ejected or CoordinatorState.Probation or CoordinatorState.Up ? 1 : coordinator.Weight(now)
        : 0;

    /// <summary>Its peak-sensitive average latency, which fades while nothing is sent to it; zero while unknown.</summary>
    public TimeSpan PeakEwma(HostId id, TimeSpan now) =>
        _byId.TryGetValue(id, out CoordinatorHealth? coordinator) ? coordinator.Latency.Read(now) : TimeSpan.Zero;

    /// <summary>The ring changed, and replica sets have new numbers. Drops the old numbers.</summary>
    public void RingChanged()
    {
        foreach (CoordinatorHealth coordinator in _coordinators)
        {
            coordinator.KeepSets(0);
        }
    }

    /// <summary>A connection attempt began.</summary>
    public void ConnectBegan(HostId id, TimeSpan now)
    {
        if (Find(id) is { State: CoordinatorState.Down } coordinator)
        {
            Move(coordinator, CoordinatorState.Connecting, StateChangeReason.Connecting, null, now);
        }
    }

    /// <summary>The connection is set up and its statements are prepared: Probation begins.</summary>
    public void Connected(HostId id, TimeSpan now)
    {
        // Down, if an operator gave it back while its connection was being set up.
        if (Find(id) is { State: CoordinatorState.Connecting or CoordinatorState.Down } coordinator)
        {
            coordinator.FailedConnects = 0;
            BeginProbation(coordinator, StateChangeReason.Connected, now);
        }
    }

    /// <summary>The connection attempt failed; the response is how long to wait before the next.</summary>
    /// <param name="id">The coordinator.</param>
    /// <param name="now">The present moment.</param>
    /// <param name="blame">False where the next attempt differs, for instance in its protocol version.</param>
    public TimeSpan ConnectFailed(HostId id, TimeSpan now, bool blame = true)
    {
        CoordinatorHealth? coordinator = Find(id);
        if (coordinator is null)
        {
            return _options.ReconnectMax;
        }

        // Until one coordinator is in service, a failure is no evidence.
        coordinator.AtStart &= !blame || !_served;
        if (coordinator.State == CoordinatorState.Connecting)
        {
            Move(coordinator, CoordinatorState.Down, StateChangeReason.ConnectFailed, null, now);
        }

        return blame ? coordinator.NextReconnect() : TimeSpan.Zero;
    }

    /// <summary>The last connection to the coordinator is gone. A drained one stays drained: it is being restarted.</summary>
    public void ConnectionsLost(HostId id, TimeSpan now)
    {
        if (Find(id) is { State: not (CoordinatorState.Down or CoordinatorState.Draining) } coordinator)
        {
            coordinator.AtStart &= !_served;
            Eject(coordinator, _policy.Attributable(coordinator, ConsistencyLevel.LocalQuorum, default), now);
            Move(coordinator, CoordinatorState.Down, StateChangeReason.ConnectionsLost, null, now);
        }
    }

    /// <summary>The coordinator's connection, or the attempt at one, is over; the response is how long to wait before the next.</summary>
    public TimeSpan ConnectionEnded(HostId id, TimeSpan now)
    {
        if (Find(id) is not { } coordinator)
        {
            return _options.ReconnectMax;
        }

        if (coordinator.State == CoordinatorState.Connecting)
        {
            return ConnectFailed(id, now);
        }

        ConnectionsLost(id, now);
        return coordinator.NextReconnect();
    }

    /// <summary>A live request succeeded through the coordinator.</summary>
    /// <param name="id">The coordinator.</param>
    /// <param name="set">The replica set it was for.</param>
    /// <param name="latency">The duration of the attempt; null if another data centre took part.</param>
    /// <param name="now">The present moment.</param>
    public void Succeeded(HostId id, ReplicaSetId set, TimeSpan? latency, TimeSpan now)
    {
        if (Find(id) is { } coordinator)
        {
            coordinator.Count(now);
            coordinator.Timeouts.Served(set, now);
            coordinator.Succeeded(now);
            if (latency is { } took)
            {
                coordinator.Latency.Add(took, now);
            }
        }
    }

    /// <summary>A request failed through the coordinator. It counts as evidence only if another coordinator serves it later.</summary>
    public void Failed(HostId id, ConsistencyLevel level, ReplicaSetId set, AttemptOutcome kind, TimeSpan now)
    {
        CoordinatorHealth? coordinator = Find(id);
        if (coordinator is null)
        {
            return;
        }

        coordinator.Count(now);
        coordinator.Latency.Failed(now);
        switch (kind)
        {
            case AttemptOutcome.IsBootstrapping:
                Eject(coordinator, _policy.Bootstrapping(level, set), now);
                break;
            case AttemptOutcome.Overloaded or AttemptOutcome.ServerError:
                Eject(coordinator, _policy.Attributable(coordinator, level, set), now);
                break;
            default:
                break; // uncontradicted, it may be the cluster's; a lost connection has been lost once, however many requests were out on it
        }
    }

    /// <summary>A request that a coordinator had failed was served by another at the same consistency level.</summary>
    public void Contradicted(in Contradiction contradiction, TimeSpan now)
    {
        // EACH_QUORUM needs the link between data centres, of which a coordinator is innocent.
        if (!contradiction.Level.IsLocal()
            || Find(contradiction.Coordinator) is not { } coordinator)
        {
            return;
        }

        coordinator.Contradicted(contradiction.ReplicaSet);
        coordinator.Count(now, isContradiction: true);
        Eject(coordinator, _policy.Contradicted(coordinator, contradiction, _coordinators, now), now);
    }

    /// <summary>Every probe of a round passed.</summary>
    /// <param name="id">The coordinator probed.</param>
    /// <param name="now">The present moment.</param>
    /// <param name="covered">The replica sets of the round; null for all.</param>
    public void ProbeRoundPassed(HostId id, TimeSpan now, IReadOnlyCollection<ReplicaSetId>? covered = null)
    {
        if (Find(id) is not { } coordinator)
        {
            return;
        }

        coordinator.Succeeded(now);
        bool served = coordinator.RoundPassed(now, covered);
        if (coordinator.State == CoordinatorState.Ejected && now - coordinator.Since >= HealthOptions.EjectedMin)
        {
            Move(coordinator, CoordinatorState.Probation, StateChangeReason.ProbePassed, null, now);
        }
        else if (coordinator.State == CoordinatorState.Probation && served)
        {
            Move(coordinator, CoordinatorState.Up, StateChangeReason.Proven, null, now);
        }
    }

    /// <summary>At least one probe of a round failed.</summary>
    /// <param name="id">The coordinator probed.</param>
    /// <param name="set">A replica set whose probe failed.</param>
    /// <param name="passedBy">The coordinator that then served the same key; null if there is none.</param>
    /// <param name="now">The present moment.</param>
    public void ProbeRoundFailed(HostId id, ReplicaSetId set, HostId? passedBy, TimeSpan now)
    {
        if (Find(id) is not { } coordinator)
        {
            return;
        }

        // While no coordinator has ever served, a failed round is no evidence against this one.
        coordinator.AtStart &= passedBy is null && !_served;
        coordinator.RoundFailed();
        if (passedBy is not { } by)
        {
            return;
        }

        coordinator.Contradicted(set);
        Eject(coordinator, _policy.ProbeContradicted(coordinator, set, by), now);
    }

    /// <summary>The data centre is lost. All coordinators need probation.</summary>
    public void EjectAll(TimeSpan now)
    {
        foreach (CoordinatorHealth coordinator in _coordinators)
        {
            if (coordinator.State is CoordinatorState.Up or CoordinatorState.Probation)
            {
                Move(coordinator, CoordinatorState.Ejected, StateChangeReason.DataCenterLost, null, now);
            }
        }
    }

    /// <summary>An operator takes the coordinator out.</summary>
    public void Drain(HostId id, TimeSpan now)
    {
        if (Find(id) is { State: not CoordinatorState.Draining } coordinator)
        {
            Move(coordinator, CoordinatorState.Draining, StateChangeReason.Operator, null, now);
        }
    }

    /// <summary>An operator returns the coordinator. It needs probation, or a connection first.</summary>
    public void Undrain(HostId id, bool connected, TimeSpan now)
    {
        if (Find(id) is { State: CoordinatorState.Draining } coordinator)
        {
            if (connected)
            {
                BeginProbation(coordinator, StateChangeReason.Operator, now);
            }
            else
            {
                Move(coordinator, CoordinatorState.Down, StateChangeReason.Operator, null, now);
            }
        }
    }

    /// <summary>
    /// True when the coordinator's next probe round is due, with the replica sets it must cover; the round then counts as
    /// begun.
    /// </summary>
    /// <param name="id">The coordinator.</param>
    /// <param name="replicaSets">How many replica sets the ring has, numbered from zero.</param>
    /// <param name="now">The present moment.</param>
    /// <param name="round">The sets to probe; empty when no round is due.</param>
    /// <param name="coverageMax">The maximum, not counting replica sets of failed requests.</param>
    public bool TryBeginProbeRound(
        HostId id, int replicaSets, TimeSpan now, out IReadOnlyList<ReplicaSetId> round, int coverageMax = int.MaxValue)
    {
        round = [];
        if (Find(id) is not { State: CoordinatorState.Up or CoordinatorState.Probation or CoordinatorState.Ejected } coordinator
            || !coordinator.Probes.IsDue(now))
        {
            return false;
        }

        coordinator.Probes.Began(coordinator.State, now);
        if (coordinator.ContradictedSets.Count > 0)
        {
            coordinator.KeepSets(replicaSets);
        }

        round = coordinator.Probes.Cover(replicaSets, coordinator.ContradictedSets, coverageMax);
        return round.Count > 0;
    }

    /// <summary>Another host reports that this one is down. Probes it at once.</summary>
    public void DownEvent(HostId id, TimeSpan now) => Find(id)?.Probes.Hurry(now);

    private void BeginProbation(CoordinatorHealth coordinator, StateChangeReason reason, TimeSpan now)
    {
        Move(coordinator, CoordinatorState.Probation, reason, null, now);
        if (_options.ProbationRounds == 0)
        {
            Move(coordinator, CoordinatorState.Up, StateChangeReason.Proven, null, now);
        }
    }

    private void Eject(CoordinatorHealth coordinator, (StateChangeReason Reason, Evidence Evidence)? cause, TimeSpan now)
    {
        if (cause is not ({ } reason, { } evidence) || coordinator.State is not (CoordinatorState.Up or CoordinatorState.Probation))
        {
            return;
        }

        if (_policy.MayEject(coordinator, _coordinators, now))
        {
            Move(coordinator, CoordinatorState.Ejected, reason, evidence, now);
            return;
        }

        if (now >= coordinator.WithheldAgainAt)
        {
            coordinator.WithheldAgainAt = now + HealthOptions.WithheldInterval;
            _stateChanges.Enqueue(new StateChange(
                coordinator.Id, coordinator.State, CoordinatorState.Ejected, reason, evidence, now, Withheld: true));
        }
    }

    private void Move(
        CoordinatorHealth coordinator, CoordinatorState to, StateChangeReason reason, Evidence? evidence, TimeSpan now)
    {
        CoordinatorState from = coordinator.State;
        _served |= to == CoordinatorState.Up;
        coordinator.Enter(to, now);
        _stateChanges.Enqueue(new StateChange(coordinator.Id, from, to, reason, evidence, now, Withheld: false));
    }

    private CoordinatorHealth? Find(HostId id) => _byId.GetValueOrDefault(id);

    /// <summary>In the order of their ids, so that a run can be replayed.</summary>
    private void Order() => _coordinators = [.. _byId.Values.OrderBy(coordinator => coordinator.Id)];
}

namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>The state of one coordinator, and the evidence about it. <see cref="ClusterHealth"/> decides what follows.</summary>
internal sealed class CoordinatorHealth
{
    private readonly HealthOptions _options;
    private readonly SortedSet<ReplicaSetId> _contradictedSets = new(Comparer<ReplicaSetId>.Create((a, b) => a.Value - b.Value));
    private readonly SlidingWindow _share;
    private readonly Random _random;
    private int _ejections;
    private int _goodRounds;
    private TimeSpan _firstGoodRound;
    private TimeSpan? _lastSuccess;
    private bool _wasDown;

    public CoordinatorHealth(HostId id, HealthOptions options, Random random, TimeSpan now)
    {
        Id = id;
        _options = options;
        Since = now;
        _random = random;
        Probes = new ProbeSchedule(options, random);
        Timeouts = new TimeoutWindow(HealthOptions.ContradictedTimeouts, HealthOptions.ContradictionWindow);
        _share = new SlidingWindow(HealthOptions.ShareWindow, kinds: 2);
        Latency = new PeakEwma(HealthOptions.LatencyDecay);
    }

    public HostId Id { get; }

    public CoordinatorState State { get; private set; } = CoordinatorState.Down;

    /// <summary>When the state began.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>True until it has been Up once since the process started: one round then suffices.</summary>
    public bool AtStart { get; set; }

    /// <summary>Connection attempts in a row that failed.</summary>
    public int FailedConnects { get; set; }

    public ProbeSchedule Probes { get; }

    /// <summary>When other coordinators last served requests for which this one responded Unavailable.</summary>
    public Queue<TimeSpan> Unavailables { get; } = new();

    public TimeoutWindow Timeouts { get; }

    public PeakEwma Latency { get; }

    /// <summary>When a withheld ejection is told again.</summary>
    public TimeSpan WithheldAgainAt { get; set; }

    /// <summary>Failures in a row that only this coordinator can be blamed for.</summary>
    public int AttributableInARow { get; set; }

    /// <summary>Failed probes in a row that passed elsewhere.</summary>
    public int ContradictedProbes { get; set; }

    /// <summary>
    /// The replica sets of failed requests. Probes have to cover them before the coordinator returns, or in the next round while it is in
    /// service.
    /// </summary>
    public IReadOnlyCollection<ReplicaSetId> ContradictedSets => _contradictedSets;

    /// <summary>Good rounds in a row that this Probation needs.</summary>
    private int RoundsRequired => AtStart
        ? 1
        : Math.Min(HealthOptions.ProbationRoundsMax, _options.ProbationRounds << Math.Clamp(_ejections - 1, 0, 16));

    private TimeSpan SpanRequired => AtStart
        ? TimeSpan.Zero
        : _wasDown ? HealthOptions.ProbationSpanAfterDown : HealthOptions.ProbationSpan;

    public void Enter(CoordinatorState state, TimeSpan now)
    {
        CoordinatorState from = State;
        State = state;
        Since = now;
        _goodRounds = 0;
        Probes.Restart(now);
        switch (state)
        {
            case CoordinatorState.Ejected:
                _ejections++;
                ClearTriggers();
                break;
            case CoordinatorState.Probation:
                _wasDown = from == CoordinatorState.Connecting;
                break;
            case CoordinatorState.Up:
                AtStart = false;
                _contradictedSets.Clear();
                ClearTriggers();
                _share.Clear();
                break;
            default:
                break;
        }
    }

    public void Succeeded(TimeSpan now)
    {
        _lastSuccess = now;
        AttributableInARow = 0;
        if (State == CoordinatorState.Up && now - Since >= HealthOptions.Forgiveness)
        {
            _ejections = 0;
        }
    }

    public void Contradicted(ReplicaSetId set) => _contradictedSets.Add(set);

    /// <summary>Counts a request, or the contradiction of one that was counted before.</summary>
    public void Count(TimeSpan now, bool isContradiction = false) => _share.Add(now, isContradiction ? 1 : 0);

    /// <summary>Requests in the last seconds, and how many of them another coordinator then served.</summary>
    public (int Requests, int Contradicted) Share(TimeSpan now) => (_share.Sum(now, 0), _share.Sum(now, 1));

    /// <summary>
    /// How long to wait before the next connection attempt. The longest wait doubles from failure to failure. Full jitter keeps many clients
    /// of one returning host apart (M. Brooker, "Exponential Backoff And Jitter", 2015).
    /// </summary>
    public TimeSpan NextReconnect() =>
        TimeSpan.Min(_options.ReconnectMax, _options.ReconnectMin * (1 << Math.Min(FailedConnects++, 20))) * _random.NextDouble();

    /// <summary>Drops replica sets that the ring does not have any more.</summary>
    public void KeepSets(int count) => _contradictedSets.RemoveWhere(set => set.Value >= count);

    /// <summary>True when a live request or a probe succeeded through it recently.</summary>
    public bool DemonstrablySucceeds(TimeSpan now) => _lastSuccess is { } at && now - at <= HealthOptions.SuccessWindow;

    /// <summary>A whole probe round passed; true when Probation has been served.</summary>
    /// <param name="now">The present moment.</param>
    /// <param name="covered">The replica sets of the round; null for all.</param>
    public bool RoundPassed(TimeSpan now, IReadOnlyCollection<ReplicaSetId>? covered)
    {
        bool isAllCovered = covered is null || _contradictedSets.IsSubsetOf(covered);
        if (State == CoordinatorState.Up)
        {
            // In service, one passed probe is enough.
            _contradictedSets.ExceptWith(covered ?? ContradictedSets);
        }

        ContradictedProbes = 0;
        if (_goodRounds++ == 0)
        {
            _firstGoodRound = now;
        }

        return isAllCovered && _goodRounds >= RoundsRequired && now - _firstGoodRound >= SpanRequired;
    }

    public void RoundFailed() => _goodRounds = 0;

    /// <summary>The share of traffic it should get, 0 to 1.</summary>
    public double Weight(TimeSpan now)
    {
        if (State != CoordinatorState.Up)
        {
            return 0;
        }

        double progress = Math.Clamp((now - Since) / HealthOptions.SlowStart, 0, 1);
        return _options.SlowStartFrom + ((1 - _options.SlowStartFrom) * progress);
    }

    private void ClearTriggers()
    {
        Unavailables.Clear();
        Timeouts.Clear();
        AttributableInARow = 0;
        ContradictedProbes = 0;
    }
}

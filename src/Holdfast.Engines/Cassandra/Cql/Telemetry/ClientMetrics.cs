using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>
/// Counters and log lines of the client. Counting is a plain addition under the core's lock; a scrape reads the sums. Log lines are
/// deferred until the lock is released.
/// </summary>
internal sealed class ClientMetrics(ClusterLock core, IReadOnlyList<CqlStatement> statements, ILogger logger)
{
    /// <summary>Cassandra repeats such a warning every 30 minutes while it holds.</summary>
    private static readonly TimeSpan s_diskWarningEnds = TimeSpan.FromHours(1);

    /// <summary>An outage is logged after this time, and its end after the other one. An overloaded cluster changes many times a second.</summary>
    private static readonly TimeSpan s_outageLasts = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_outageIsOver = TimeSpan.FromSeconds(5);

    private TimeSpan _diskWarnedUntil;
    private TimeSpan _writesFailUntil;
    private (TimeSpan Since, string Level, string Reason, string? RequestId, string? TraceId)? _outage;
    private TimeSpan? _servedSince;
    private bool _isOutageLogged;

    /// <summary>Warnings by Cassandra that the disk of a replica is nearly full.</summary>
    public long DiskWarnings { get; private set; }

    public bool IsDiskNearlyFull => core.Now < _diskWarnedUntil;

    public long Retries { get; set; }

    public long SpeculativeAttempts { get; set; }

    public long BudgetRefusals { get; set; }

    public long[] Outcomes { get; } = new long[Enum.GetValues<CqlOutcome>().Length];

    public SortedDictionary<(string Host, string From, string To, string Reason, bool Withheld), long> Transitions { get; } = [];

    public SortedDictionary<(string Host, (ConsistencyLevel Level, AttemptOutcome Kind) Of), long> Contradictions { get; } = [];

    public SortedDictionary<(string Host, bool Passed), long> Probes { get; } = [];

    /// <summary>Receives the latency of probe rounds; set by the meter.</summary>
    public ProbeLatency? ProbeLatency { get; set; }

    public RequestDurations Latency { get; } = new(core, statements);

    /// <summary>Counts a warning, and logs it when there was none in the last hour.</summary>
    public void DiskWarned()
    {
        DiskWarnings++;
        if (core.Now >= _diskWarnedUntil)
        {
            Log(logger.DiskWarned);
        }

        _diskWarnedUntil = core.Now + s_diskWarningEnds;
    }

    /// <summary>A write failed although it reached enough replicas. Only the first failure of a series is logged.</summary>
    public void WriteFailed(string reason)
    {
        if (core.Now >= _writesFailUntil)
        {
            Log(() => logger.WritesFail(reason));
        }

        _writesFailUntil = core.Now + FailingWrites.ForgetAfter;
    }

    /// <summary>Logs a failed attempt, at level Debug.</summary>
    public void Failed(CqlAttempt attempt, CqlRequest request, AttemptOutcome result)
    {
        if (logger.IsEnabled(LogLevel.Debug))
        {
            string address = Name(attempt.Coordinator);
            string level = attempt.Level.ToString();
            string outcome = result.ToString();
            string? caller = request.Values.Caller;
            string? trace = request.Caller?.TraceId.ToString();
            Log(() => logger.AttemptFailed(address, outcome, level, caller, trace));
        }
    }

    public void Ended(int statement, CqlOutcome outcome, TimeSpan took)
    {
        Outcomes[(int)outcome]++;
        Latency.Add(statement, outcome, took);
    }

    public void Contradicted(Coordinator coordinator, in Contradiction contradiction)
    {
        coordinator.LastContradiction = (contradiction, core.Now);
        Add(Contradictions, (Name(coordinator), (contradiction.Level, contradiction.Kind)));
    }

    /// <summary>A request found a range that no coordinator serves.</summary>
    public void CircuitOpened(CqlRequest request, string reason)
    {
        _servedSince = null;
        _outage ??= (core.Now, request.Statement.Consistency.ToString(), reason, request.Values.Caller, request.Caller?.TraceId.ToString());
    }

    /// <summary>All circuits are closed.</summary>
    public void CircuitsClosed() => _servedSince ??= core.Now;

    /// <summary>Every tenth of a second: logs an outage that lasts, and its end.</summary>
    /// <param name="unserved">Ranges that no coordinator serves now.</param>
    /// <param name="ranges">All ranges.</param>
    /// <param name="isStarting">True while the first connections are being made. That time is no outage, and a failed one has its own line.</param>
    public void LogOutage(int unserved, int ranges, bool isStarting)
    {
        if (_outage is not { } outage)
        {
            return;
        }

        if (_servedSince is { } since)
        {
            if (!_isOutageLogged || core.Now - since >= s_outageIsOver)
            {
                if (_isOutageLogged)
                {
                    Log(() => logger.CircuitsClosed(outage.Level));
                }

                (_outage, _servedSince, _isOutageLogged) = (null, null, false);
            }
        }
        else if (isStarting)
        {
            _outage = outage with { Since = core.Now };
        }
        else if (!_isOutageLogged && core.Now - outage.Since >= s_outageLasts && ranges > 0) // without a ring, another line has the reason
        {
            _isOutageLogged = true;
            Log(() => logger.CircuitOpened(outage.Level, unserved, ranges, outage.Reason, outage.RequestId, outage.TraceId));
        }
    }

    public void Probed(Coordinator coordinator, bool passed, TimeSpan latency)
    {
        Add(Probes, (Name(coordinator), passed));
        ProbeLatency?.Record(Name(coordinator), latency);
    }

    /// <summary>Drops the counts of hosts that have left, so that changing addresses do not fill the memory.</summary>
    public void Keep(IEnumerable<Coordinator> coordinators)
    {
        HashSet<string> present = [.. coordinators.Select(Name)];
        Prune(Transitions, key => present.Contains(key.Host));
        Prune(Contradictions, key => present.Contains(key.Host));
        Prune(Probes, key => present.Contains(key.Host));
    }

    public void StateChanged(Coordinator? coordinator, StateChange change, Func<HostId, string> nameOf)
    {
        string host = change.Coordinator.ToString();
        string address = coordinator is null ? "gone" : Name(coordinator);
        string from = change.From.ToString();
        string to = change.To.ToString();
        string reason = change.Reason.ToString();
        Add(Transitions, (address, from, to, reason, change.Withheld));
        if (change.Evidence is not { } evidence)
        {
            // Attempts to reach a host that is away have their own level.
            Log(change.Reason is StateChangeReason.Connecting or StateChangeReason.ConnectFailed
                ? () => logger.Tried(host, address, from, to, reason)
                : () => logger.Moved(host, address, StateChangeText.Describe(change), from, to, reason));
            return;
        }

        // Unknown parts are left out: a timeout has no replica counts, and failures in a row have no time window.
        string? by = evidence.ContradictedBy is { } id ? nameOf(id) : null;
        (int? required, int? alive) = evidence.Required > 0 ? (evidence.Required, evidence.Alive) : default((int?, int?));
        string level = evidence.Level.ToString();
        string text = StateChangeText.Describe(change.Reason, evidence, by);
        Log(change.Withheld
            ? () => logger.EjectionWithheld(host, address, reason, text, level, required, alive, by)
            : () => logger.Ejected(
                host, address, from, to, reason, text, evidence.ReplicaSet.Value, evidence.Count, evidence.Within.TotalSeconds, level, required, alive, by));
    }

    /// <summary>Logs once the lock is released.</summary>
    public void Log(Action write) => core.Defer(new DeferredAction(write));

    public static string Name(Coordinator coordinator) => coordinator.Host.EndPoint.ToString();

    private static void Prune<TKey>(SortedDictionary<TKey, long> counts, Func<TKey, bool> stays)
        where TKey : notnull
    {
        foreach (TKey gone in counts.Keys.Where(key => !stays(key)).ToList())
        {
            counts.Remove(gone);
        }
    }

    private static void Add<TKey>(SortedDictionary<TKey, long> counts, TKey key)
        where TKey : notnull =>
        counts[key] = counts.GetValueOrDefault(key) + 1;
}

using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// Runs <see cref="StartupChecks"/> when the cluster first answers, and then every second. Logs and keeps the findings.
/// </summary>
internal sealed class ClusterWatch : IAsyncDisposable
{
    private static readonly TimeSpan s_judgeEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_readEvery = TimeSpan.FromMinutes(10);

    private readonly CqlCluster _cluster;
    private readonly CassandraStoreOptions _options;
    private readonly DeleteReach? _deletes;
    private readonly string? _role;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly FindingLog _log;
    private readonly HostAbsences _absences = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _lock = new();
    private readonly long _began;
    private readonly ITimer _timer;
    private volatile IReadOnlyList<Finding> _findings = [];
    private ClusterFacts? _facts;
    private TimeSpan _readAt;
    private TimeSpan _pausedUntil;
    private Task _round;

    public ClusterWatch(
        CqlCluster cluster,
        CassandraStoreOptions options,
        string? role,
        DeleteReach? deletes,
        TimeProvider time,
        ILogger logger
    )
    {
        _cluster = cluster;
        _options = options;
        _role = role;
        _deletes = deletes;
        _time = time;
        _logger = logger;
        _log = new FindingLog(logger);
        _began = time.GetTimestamp();
        _round = RunRoundAsync();
        _timer = time.CreateTimer(_ => Tick(), null, s_judgeEvery, s_judgeEvery);
    }

    /// <summary>The store notes the life of each write here.</summary>
    public LongestTtl LongestTtl { get; } = new();

    /// <summary>For how long a node may be away without missing writes for good.</summary>
    public TimeSpan HintWindow => HostAbsences.Limit(_facts?.HintWindow, _facts?.GraceSeconds);

    public IReadOnlyList<EngineWarning> Warnings()
    {
        List<EngineWarning> warnings =
        [
            .. _findings.Select(finding => new EngineWarning(
                $"{finding.Check}: {finding.Text}",
                LosesWrites: finding.Subject == ClockCheck.ThisMachine
            )),
        ];
        if (_deletes?.Refusal is { } refusal)
        {
            warnings.Add(new EngineWarning($"{Check.Deletes}: {DeleteReach.Describe(refusal)}", LosesWrites: false));
        }

        return warnings;
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        await _closing.CancelAsync();
        await _round;
        _closing.Dispose();
    }

    private TimeSpan Now => _time.GetElapsedTime(_began);

    /// <summary>An instance that reaches no quorum cannot tell who is away, so the findings stay as they are.</summary>
    private void Tick()
    {
        lock (_lock)
        {
            if (_round.IsCompleted && Now >= _pausedUntil && _cluster.CanServe)
            {
                _round = RunRoundAsync();
            }
        }
    }

    private async Task RunRoundAsync()
    {
        try
        {
            if (_facts is null || Now >= _readAt || IsSchemaNew(_facts))
            {
                ClusterFactsReader reader = new(_cluster, _options, _role, _time);
                _facts = await reader.ReadAsync(_facts, _closing.Token).ConfigureAwait(false);
                _readAt = Now + s_readEvery;
            }

            _findings = [.. StartupChecks.Judge(WithPresentState(_facts), _options, _time.GetUtcNow())];
            _log.Write(_findings, Now);
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // The store was closed before the cluster answered.
        }
        catch (Exception fault)
        {
            _logger.ChecksFailed(fault);
            _pausedUntil = Now + s_readEvery;
        }
    }

    private bool IsSchemaNew(ClusterFacts facts) =>
        facts.LacksSchema && _cluster.Topology is { Replication: not null } or { UnknownStrategy: not null };

    private ClusterFacts WithPresentState(ClusterFacts facts)
    {
        IReadOnlyList<CoordinatorStatus> hosts = _cluster.CoordinatorsEverywhere();
        HostPresence[] presences = [.. hosts.Select(host => new HostPresence(host.Host.ToString(), host.Address, IsAway(host)))];
        return facts with
        {
            Clocks =
            [
                .. from host in hosts
                where host is { ClockOffset: not null, Trouble: null } // the reading of a host without a connection is old
                select new HostClock(host.Address, host.ClockOffset.GetValueOrDefault(), host.ClockUncertainty),
            ],
            LongestTtl = LongestTtl.Value,
            Absences = _absences.Observe(presences, HintWindow, Now),
        };
    }

    /// <summary>A drained host that is connected still gets writes from the others.</summary>
    private static bool IsAway(CoordinatorStatus host) =>
        host is not ({ State: CoordinatorState.Up } or { State: CoordinatorState.Draining, Trouble: null });
}

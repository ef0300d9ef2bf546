using System.Diagnostics.Metrics;
using Holdfast.Health;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Peers;

/// <summary>
/// Keeps asking the peers, gives their answers and the probe's to the <see cref="PoolRule"/>, and takes the instance out of
/// the pool and back. Thread-safe.
/// </summary>
public sealed class PeerWatch : IDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_askInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_signOffTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_firstRoundTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly PoolRule _rule = new();
    private readonly Roster _roster;
    private readonly InstanceRow _own;
    private readonly Func<bool> _readClientsFail;
    private readonly bool _mayLeave;
    private readonly IEntryStore _store;
    private readonly InstanceList _list;
    private readonly PeerClient _client;
    private readonly ServiceHealth _health;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile bool _clientsFail;
    private bool _isListed;

    /// <summary>The clock of the rule. It counts ticks, so that a pause of this process does not look like an outage.</summary>
    private TimeSpan _now;

    /// <param name="roster">Of a shared storage.</param>
    /// <param name="mayLeave"><c>readiness.leave_pool</c>.</param>
    /// <param name="store">As requests see it.</param>
    /// <param name="readClientsFail">For <see cref="PeerAnswer.ClientsFail"/>. Only local failures count, or two peers would keep each other degraded.</param>
    public PeerWatch(
        Roster roster,
        bool mayLeave,
        IEntryStore store,
        ServiceHealth health,
        Func<bool> readClientsFail,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger
    )
    {
        (_roster, _own, _readClientsFail) = (roster, roster.Own!, readClientsFail);
        (_mayLeave, _store, _health, _time, _logger) = (mayLeave, store, health, time, logger);
        _list = new InstanceList(store);
        _client = new PeerClient(_own.Id, time);
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_left_pool",
            () => health.LeftPool is null ? 0 : 1,
            null,
            "1 while the instance sends its clients to other instances, because it cannot read the storage."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_peers_unreachable",
            () => roster.Peers.Count(peer => peer is { State: PeerState.Unreachable, IsRetired: false }),
            null,
            "Other instances on the same storage that do not answer this one."
        );
    }

    public PeerAnswer Answer() => new(_own.Id, _own.Place, ReadOwnState()) { ClientsFail = _clientsFail };

    /// <summary>This instance first, then its peers, except the retired ones.</summary>
    public IReadOnlyList<Peer> Read() => [new(_own, ReadOwnState()) { ClientsFail = _clientsFail }, .. _roster.Current];

    /// <summary>Waits briefly until the listed peers have been asked once. Just after the start, a dead one would go unnoticed.</summary>
    public async Task WaitForFirstRoundAsync(CancellationToken cancellation) =>
        await _roster
            .FirstRound.WaitAsync(s_firstRoundTimeout, _time, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Runs until the service stops.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops() =>
        [
            ("pool", stopping => RepeatAsync(Judge, () => s_tick, stopping)),
            ("instance list", StayListedAsync),
            ("peers", stopping =>
                RepeatAsync(AskAsync, () => CanRead() && _roster.FirstRound.IsCompleted ? s_askInterval : s_tick, stopping)
            ),
        ];

    public void Dispose() => _client.Dispose();

    /// <summary>When the service stops, this removes the instance's row, if the storage answers soon.</summary>
    private async Task StayListedAsync(CancellationToken stopping)
    {
        try
        {
            await RepeatAsync(ListAsync, () => _isListed ? Roster.ListInterval : s_tick, stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            using CancellationTokenSource timeout = new(s_signOffTimeout, _time);
            var removing = _list.RemoveAsync(_own.Id, timeout.Token);
            await removing.WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> step, Func<TimeSpan> pause, CancellationToken stopping)
    {
        while (true)
        {
            await step(stopping);
            await Task.Delay(pause(), _time, stopping);
        }
    }

    private bool CanRead()
    {
        lock (_lock)
        {
            return _rule.CanRead(_now);
        }
    }

    private PeerState ReadOwnState() =>
        _health switch
        {
            { Phase: ServicePhase.Starting } => PeerState.Starting,
            { Phase: ServicePhase.Draining } => PeerState.Stopping,
            { LeftPool: not null } => PeerState.LeftPool,
            { DepoolReason: not null } => PeerState.Depooled,
            { Probe.LacksPrimary: true } => PeerState.NoStorage, // reads from standbys delay the rule
            _ => CanRead() ? PeerState.Serving : PeerState.NoStorage,
        };

    private Task Judge(CancellationToken stopping)
    {
        var (hasRead, lacksAnswer) = _health.Probe.TakeProgress();
        string? reason;
        lock (_lock)
        {
            // The start ends with an answer of the storage. The time before it is no outage.
            if (hasRead || _health.Phase == ServicePhase.Starting)
            {
                _rule.ReadSucceeded();
            }

            if (lacksAnswer)
            {
                _rule.ReadBegan(_now);
            }

            _rule.Judge(_now += s_tick, _store.State.MayLackOneMachine());
            reason = _mayLeave ? _rule.Reason : null;
        }

        if (reason is not null && _health.LeftPool is null)
        {
            _logger.LeftPool(reason);
        }
        else if (reason is null && _health.LeftPool is not null)
        {
            _logger.BackInPool(CanRead() ? "it can read the storage" : "no other instance can serve in its place");
        }

        _health.LeftPool = reason;
        return Task.CompletedTask;
    }

    private async Task ListAsync(CancellationToken stopping)
    {
        if (await _list.UpdateAsync(rows => InstanceList.Renew(rows, _own, !_isListed, _store.NowMs), stopping) is { } listed)
        {
            _roster.Listed = new(
                [.. listed.Where(row => row.Id != _own.Id)],
                _store.NowMs,
                listed.Exists(row => row.Id == _own.Id)
            );
            _isListed |= _roster.Listed.HasOwn;
        }
    }

    private async Task AskAsync(CancellationToken stopping)
    {
        // Once a round and not in Answer, because anybody can ask for an answer.
        _clientsFail = _readClientsFail();
        var (listed, before) = (_roster.Listed, _roster.Peers.ToLookup(peer => peer.Row.Id));
        var peers = await Task.WhenAll(listed.Rows.Select(AskOneAsync));
        _roster.NoteAnswers(peers);
        lock (_lock)
        {
            _rule.PeersAnswered([.. peers.Select(peer => peer.State)], _now);
        }

        if (listed.AtMs > 0)
        {
            _roster.NoteFirstRound();
        }

        async Task<Peer> AskOneAsync(InstanceRow row) =>
            await _client.AskAsync(row, before[row.Id].FirstOrDefault()?.Url, stopping) is var (url, answer)
                ? new(row, answer.State, url) { ClientsFail = answer.ClientsFail }
                : Peer.Silent(row, before[row.Id].FirstOrDefault(), listed.AtMs, _store.NowMs);
    }
}

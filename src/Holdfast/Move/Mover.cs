using Holdfast.Messaging;
using Holdfast.Move.Old;
using Holdfast.Move.Out;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>
/// Leads one instance through a move: it follows the state that all instances share, and takes the steps of a move in. An instance
/// without <c>move.from</c> has one too, so that it never serves half of the sessions.
/// </summary>
/// <remarks>docs/internals/design/moves.md has the reasons.</remarks>
internal sealed class Mover : IAsyncDisposable
{
    private static readonly TimeSpan s_shortInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_idleInterval = TimeSpan.FromSeconds(5);

    private readonly IEntryStore _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Intake _intake;
    private readonly OldStore? _old;
    private readonly MovingStore _moving;
    private readonly MoveRecord _record;
    private readonly MoveStart? _start;
    private readonly SourceWatch? _source;
    private readonly DirectWriters? _writers;
    private readonly Copier? _copier;
    private readonly Departures _departures;
    private readonly RouteChoice _routes;
    private readonly TimeSpan _firstPatience;
    private volatile string? _oldProblem;
    private volatile CopyProblem? _copyProblem;
    private bool _hasWarned;

    /// <exception cref="IOException">A file of <c>move.tls</c> cannot be used.</exception>
    public Mover(MoveOptions options, Intake intake, IEntryStore store, Roster roster, TimeProvider time, ILogger logger)
    {
        (_store, _time, _logger) = (store, time, logger);
        _old = options.From is { } url ? new(RedisUrl.Parse(url), options, intake.MostValueBytes, () => store.NowMs, time) : null;
        _moving = new(store, _old, intake.DatabaseCount);
        _intake = intake.Into(_moving);
        _record = new(store, Follow);
        _start = _old is null ? null : new(_old, store, _record, _intake.DatabaseCount, options.Timeout);
        _source = _old is null ? null : new(_old, _record, time, logger);
        _writers = _old is null ? null : new(_old, time);
        _copier = _old is null ? null : new(_record, _old, store, _intake, time);
        MoveContext context = new(options, _intake, store, _record, roster.ReadNames, time, logger);
        _departures = new(context);
        _routes = new(context, _moving, _old, _departures, ChangeOverAsync);
        OldBus = new MoveBus(() => _routes.Bus);
        _firstPatience = _old is null ? s_interval : options.Timeout;
    }

    /// <summary>Is never written. It is a key as clients have them, so its read takes their route.</summary>
    public static SessionKey ProbeKey => new("holdfast:probe"u8.ToArray());

    /// <summary>The store for both doors. Its calls wait until <see cref="WatchAsync"/> has had its first look.</summary>
    public IEntryStore Store => _moving;

    public IOldBus OldBus { get; }

    /// <inheritdoc cref="Departures.Begun"/>
    public Task MoveOutBegun => _departures.Begun;

    /// <inheritdoc cref="RouteChoice.SwitchedOut"/>
    public Task SwitchedOut => _routes.SwitchedOut;

    /// <summary>Whether the move lets this instance serve.</summary>
    public StoreHealth Health =>
        (_moving.Route, _departures.Current is { } departure ? departure.Outage : _oldProblem) switch
        {
            (null, _) when _old is not null => StoreHealth.Unhealthy("the state of the move is being read"),
            (RefusingRoute refusing, _) => StoreHealth.Unhealthy(refusing.Reason),
            ({ Kind: RouteKind.Forwarding }, { } problem) => StoreHealth.Unhealthy(problem),
            (CopyingRoute, { } problem) => StoreHealth.Degraded(problem),
            _ => StoreHealth.Healthy,
        };

    /// <inheritdoc cref="IRoute.RecentFailure"/>
    public string? RecentFailure => _moving.Route?.RecentFailure;

    private string? CutoverWarning =>
        _record.Current is { Phase: MovePhase.Forwarding } ? _old?.Copies.Warning : _departures.Current?.CutoverWarning;

    public MoveView Describe()
    {
        var view = DescribeState();
        return CutoverWarning is { } warning ? view with { Warnings = [.. view.Warnings, warning] } : view;
    }

    private MoveView DescribeState()
    {
        var move = _record.Current;
        if (move is { IsMovingOut: true })
        {
            return DepartureReport.Describe(move.Out!, _departures.Problem, _departures.Current?.Risks ?? [], _time.GetUtcNow());
        }

        var copyProblem = _copyProblem is { } problem && problem.Seen == move?.Progress?.Seen ? problem.Reason : null;
        return MoveReport.Describe(move, _old?.Url, Health.Reason ?? copyProblem, _time.GetUtcNow());
    }

    /// <summary>Without <c>move.from</c>, one loop only watches for a move that another instance begins.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops() =>
        _old is null
            ? [("move", WatchAsync)]
            : [("move", WatchAsync), ("copy", CopyAsync), ("old primary", FollowSentinelsAsync)];

    /// <summary>Start them after <see cref="MoveOutBegun"/>.</summary>
    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> LoopsOfMoveOut(Broker broker) =>
        [.. _departures.Loops(), ("new bus", stopping => broker.FollowMoveOutAsync(SwitchedOut, stopping))];

    /// <inheritdoc cref="Departures.BeginAsync"/>
    public Task MoveOutAsync(string url, bool replaces, CancellationToken cancellationToken) =>
        _departures.BeginAsync(url, replaces, cancellationToken);

    /// <summary>Follows the state, and watches the old store, until the service stops.</summary>
    public async Task WatchAsync(CancellationToken stopping)
    {
        while (true)
        {
            var look = LookAsync(stopping);
            if (_moving.Route is null)
            {
                await look.WaitAsync(_firstPatience, _time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _routes.ServeWithoutState(
                    _moving.Route as RefusingRoute ?? new("the stores have not answered yet", isPermanent: false)
                );
            }

            await look;
            var warning = CutoverWarning;
            if (warning is not null && !_hasWarned)
            {
                _logger.CutoverWillWait(warning);
            }

            _hasWarned = warning is not null;

            var isIdle = _routes.HasState && _departures.Current is null && _old is null;
            await Task.Delay(isIdle ? s_idleInterval : s_interval, _time, stopping);
        }
    }

    /// <summary>Follows the Sentinels until the service stops. A request to a dead primary can hold up <see cref="WatchAsync"/>.</summary>
    public async Task FollowSentinelsAsync(CancellationToken stopping)
    {
        while (_old is { Url.SentinelName: not null } && _record.Current is not { HasSource: true, Phase: MovePhase.Done })
        {
            await _source!.AskSentinelsAsync(stopping);
            await Task.Delay(s_shortInterval, _time, stopping);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping);
    }

    /// <summary>Copies whenever the state asks for it, until the service stops.</summary>
    public async Task CopyAsync(CancellationToken stopping)
    {
        Invariant.Check(_copier is not null);
        while (true)
        {
            try
            {
                if (_record.Current is { } move && await _copier.RunAsync(move, stopping))
                {
                    await _source!.NoteFieldTtlsAsync(stopping);
                    await EndAsync(move, isAbandoned: false, stopping);
                }

                _copyProblem = null;
            }
            catch (StoreFailedException failure)
            {
                CopyProblem problem = new(failure.Message, _record.Current?.Progress?.Seen);
                if (Interlocked.Exchange(ref _copyProblem, problem) != problem)
                {
                    _logger.CopyWaits(failure.Message);
                }
            }

            await Task.Delay(s_shortInterval, _time, stopping);
        }
    }

    /// <summary>Makes the new store the truth for all instances, if it is not yet. The copy follows by itself.</summary>
    /// <param name="isForced">True if the operator accepts that Redis has other writers, or may evict keys.</param>
    /// <exception cref="StoreFailedException">It cannot be done now.</exception>
    public async Task FinishAsync(bool isForced, CancellationToken cancellationToken)
    {
        var move = await _record.ReadAsync(cancellationToken);
        if (move is { IsMovingOut: true })
        {
            await _departures.FinishAsync(isForced, cancellationToken);
            return;
        }

        // The copy may have ended since that read. The route follows the state, so look at the route first, and then at the state again.
        if (
            _moving.Route is not (ForwardingRoute or CopyingRoute)
            && _record.Current is not { Phase: MovePhase.Done, HasSource: true }
        )
        {
            throw new StoreFailedException(Health.Reason ?? MoveReport.NoMove);
        }

        if (move is { Phase: MovePhase.Forwarding })
        {
            await _copier!.RehearseAsync();
            await SpaceCheck.DemandAsync(_old!, _intake, _store.Capabilities.FreeSpace, _logger);

            // A copy of the state is written even if it is equal. So a store that cannot see its disk shows that it takes a write.
            await _record.UpdateAsync(state => state is null ? null : state with { }, cancellationToken);
            await _source!.FollowAsync(move, cancellationToken);
            await _source.NoteFieldTtlsAsync(cancellationToken);
            await (isForced ? Task.CompletedTask : DemandNoDirectWriterAsync(cancellationToken));
            await _old!.FenceAsync();
            await ChangeOverAsync();
        }
    }

    /// <summary>Ends the move without what is left in the old store. Before the change-over, it is forgotten as if it had never begun.</summary>
    /// <exception cref="StoreFailedException">It cannot be done now.</exception>
    public async Task<MoveView> AbandonAsync(CancellationToken cancellationToken)
    {
        switch (await _record.ReadAsync(cancellationToken))
        {
            case { IsMovingOut: true, Out: { } departure }:
                return await _departures.AbandonAsync(departure) is { } summary
                    ? new(null, summary) { Target = departure.Target }
                    : Describe();
            case null or { HasSource: false }:
                throw new StoreFailedException(MoveReport.NoMove);
            case { Phase: MovePhase.Forwarding } when _old is not null:
                throw new StoreFailedException(
                    "all sessions are still in the old store: point the servers back to it, restart Holdfast without --from, and run this again"
                );
            case { Phase: MovePhase.Forwarding }:
                await _record.UpdateAsync(state => state is { Phase: MovePhase.Forwarding } ? null : state, cancellationToken);
                break;
            case { Phase: MovePhase.Copying } move:
                await EndAsync(move, isAbandoned: true, cancellationToken);
                break;
        }

        return Describe();
    }

    public async ValueTask DisposeAsync()
    {
        await (_old?.DisposeAsync() ?? default);
        await _departures.DisposeAsync();
        _record.Dispose();
    }

    private async Task LookAsync(CancellationToken stopping)
    {
        try
        {
            var move = await _record.ReadAsync(stopping);
            if (move is { IsMovingOut: true })
            {
                await (_departures.Current?.LookAsync() ?? Task.CompletedTask);
            }
            else if (_old is not null)
            {
                await WatchOldStoreAsync(
                    _old,
                    _source!,
                    move is { HasSource: true } ? move : await _start!.BeginAsync(stopping),
                    stopping
                );
            }
        }
        catch (StoreFailedException failure)
        {
            if (failure.IsPermanent && _old is not null && !_routes.HasState && failure.Message != Health.Reason)
            {
                _logger.CannotBegin(failure.Message);
            }

            _routes.ServeWithoutState(new(failure.Message, failure.IsPermanent));
        }
    }

    private async Task DemandNoDirectWriterAsync(CancellationToken cancellationToken)
    {
        // The fence of another instance that finishes at the same time looks like a direct write.
        if (await _writers!.WaitForQuietAsync(cancellationToken) is { } commands && !await _old!.IsFencedAsync())
        {
            throw new StoreFailedException(
                $"nothing was switched, because another program still writes to {_old.Url} ({commands}), and its logins and logouts "
                    + "would be lost. Point it at Holdfast: CLIENT LIST there shows its address. If it keeps no sessions there, add --force"
            );
        }
    }

    private async Task WatchOldStoreAsync(OldStore old, SourceWatch source, MoveState move, CancellationToken stopping)
    {
        try
        {
            switch (_moving.Route)
            {
                case ForwardingRoute when await old.IsFencedAsync():
                    await ChangeOverAsync(); // the instance that set the fence may have been killed
                    break;
                case ForwardingRoute or RefusingRoute when move.Phase == MovePhase.Forwarding:
                    await source.FollowAsync(move, stopping);
                    await _writers!.LookAsync();
                    break;
                case CopyingRoute:
                    await source.GuardFenceAsync(move, stopping);
                    await source.CountForeignWritesAsync(move, stopping);
                    break;
                case DirectRoute when move.IsFrom(old.Url.ToString()):
                    await source.CountForeignWritesAsync(move, stopping);
                    break;
            }

            await source.NoteFieldTtlsAsync(stopping);
            _oldProblem = null;
        }
        catch (StoreFailedException failure)
        {
            // On a full disk, the state cannot be saved. That is no fault of the old store, and the engine reports it.
            _oldProblem = failure.Result.Status == StoreStatus.OutOfSpace ? null : failure.Message;
        }
    }

    /// <summary>Records that the fence is there, and returns the route from now on.</summary>
    private async Task<IRoute> ChangeOverAsync()
    {
        if (_moving.Route is ForwardingRoute)
        {
            var changes = (await _old!.ReadInfoAsync("persistence")).Changes;
            var evicted = _old.HasOnlyStrings ? 0 : (await _old.ReadInfoAsync("stats")).EvictedKeys;
            await _record.UpdateAsync(
                state =>
                    state is { Phase: MovePhase.Forwarding }
                        ? state with
                        {
                            Phase = MovePhase.Copying,
                            ChangedOverMs = _store.NowMs,
                            ForeignWrites = new(changes),
                            EvictedBefore = evicted,
                        }
                        : state,
                CancellationToken.None
            );
        }

        return _moving.Route is { } route and not ForwardingRoute
            ? route
            : throw new StoreFailedException("the state of the move is missing");
    }

    /// <summary>
    /// Closes all databases before it records the end. From the end on, a delete leaves no mark of its own. An instance that has stood still
    /// with an old entry in hand would otherwise store it after its user's logout.
    /// </summary>
    private async Task EndAsync(MoveState move, bool isAbandoned, CancellationToken cancellationToken)
    {
        var closes = Enumerable.Range(0, _intake.DatabaseCount).Select(new Marks(move.Id).Close);
        (await _store.CommitAsync(closes.ToArray(), cancellationToken)).ThrowIfFailed();
        await _record.UpdateAsync(
            state =>
                state is { Phase: MovePhase.Copying } ? state with { Phase = MovePhase.Done, IsAbandoned = isAbandoned } : state,
            cancellationToken
        );
    }

    private void Follow(MoveState? move)
    {
        if (_routes.Follow(move) && Describe() is { IsShown: true } view)
        {
            _logger.MoveChanged(view.Summary);
        }
    }

    /// <param name="Seen">The progress at that time. Once it has grown, the problem is over.</param>
    private sealed record CopyProblem(string Reason, long? Seen);
}

using Holdfast.Move.Old;
using Holdfast.Move.Out;

namespace Holdfast.Move;

/// <summary>Gives the <see cref="MovingStore"/> the route that belongs to the state of the move. Thread-safe.</summary>
/// <param name="old">Null without <c>move.from</c>.</param>
/// <param name="changeOver">For the <see cref="ForwardingRoute"/> of a move in.</param>
internal sealed class RouteChoice(
    MoveContext context,
    MovingStore moving,
    OldStore? old,
    Departures departures,
    Func<Task<IRoute>> changeOver
)
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _switchedOut = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (string? Id, MovePhase? Phase, string? OtherSource, IRoute? Out)? _routed;

    /// <summary>False until a route has been chosen from the state.</summary>
    public bool HasState => _routed is not null;

    /// <summary>That of the last store to which a route could forward; null if there was none.</summary>
    public OldBus? Bus { get; private set; } =
        old is null ? null : new(old, moving.FindRouteAsync, context.Options.Timeout, context.Time, context.Logger);

    /// <summary>Completes when a move out has made Redis the source of truth.</summary>
    public Task SwitchedOut => _switchedOut.Task;

    /// <summary>An instance that is not asked to move serves as always. One entry that cannot be read must not stop all sessions.</summary>
    public void ServeWithoutState(RefusingRoute refusing)
    {
        lock (_lock)
        {
            if (_routed is null)
            {
                moving.Route = old is null ? moving.Route ?? new UncheckedRoute(CheckRouteAsync) : refusing;
            }
        }
    }

    private async Task<IRoute> CheckRouteAsync(CancellationToken cancellationToken)
    {
        if (await Witnesses.ExistAsync(context.Store, cancellationToken) && moving.Route is UncheckedRoute)
        {
            await context.Record.ReadAsync(cancellationToken);
        }

        lock (_lock)
        {
            return moving.Route = moving.Route is { } route and not UncheckedRoute ? route : new DirectRoute(context.Store);
        }
    }

    /// <summary>Chooses the route for a state that has just been read. Returns whether it has changed.</summary>
    public bool Follow(MoveState? move)
    {
        lock (_lock)
        {
            var outward = departures.Follow(move?.Out);
            move = move is { HasSource: true } ? move : null;
            old?.Known = move?.Server;

            // After the change-over, the fence tells the right store under any address.
            var otherSource =
                move is { Phase: MovePhase.Forwarding } && old is not null && !move.IsFrom(old.Url.ToString())
                    ? move.Source
                    : null;
            if ((move is null && outward is null && old is not null) || _routed == (move?.Id, move?.Phase, otherSource, outward))
            {
                return false;
            }

            _routed = (move?.Id, move?.Phase, otherSource, outward);
            moving.Route = outward ?? RouteFor(move, isWrongSource: otherSource is not null);
            if (outward is { Kind: RouteKind.Forwarding })
            {
                Bus = departures.Current!.Bus;
                _switchedOut.TrySetResult();
            }
        }

        return true;
    }

    private IRoute RouteFor(MoveState? move, bool isWrongSource)
    {
        if (move is null or { Phase: MovePhase.Done })
        {
            return new DirectRoute(context.Store);
        }

        if (old is null)
        {
            return new RefusingRoute(
                $"the move from {move.Source} is not finished: start with --from again, or give it up with 'holdfast move abandon'"
            );
        }

        old.Fence = move.Fence;
        if (isWrongSource)
        {
            return new RefusingRoute(
                $"the move has begun from {move.Source}, but this instance names {old.Url}: correct --from. "
                    + (
                        move.Server is null
                            ? "Once this version has run with the first URL, it also takes that of the store's Sentinels. "
                            : "It may also name the Sentinels of that store, or the replica that was promoted in its place. "
                    )
                    + "For another old store, first start without --from and run 'holdfast move abandon'"
            );
        }

        return move.Phase == MovePhase.Forwarding
            ? new ForwardingRoute(old, context.Store, context.Intake, changeOver)
            : new CopyingRoute(new Arrivals(move, old, context.Store, context.Intake), old, context.Store);
    }
}

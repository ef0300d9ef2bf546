using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;
using Holdfast.Storage;

namespace Holdfast.Proxy.Relaying;

/// <summary>Looks at one client's relay while that waits, and applies the rule of a <see cref="Hang"/>. So a command needs no timer.</summary>
/// <remarks>The ticks come from another thread. Between a begin and <see cref="End()"/>, the relay leaves its context as it is.</remarks>
internal sealed class HangWatch(RelayContext context) : IDisposable
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private const int TicksPerPush = 20;

    private readonly Lock _lock = new();

    /// <summary>Null unless the relay waits.</summary>
    private Wait? _wait;
    private HangEvidence? _evidence;

    /// <summary>How the watch has ended the wait. It is <see cref="Remedy.Hedge"/> only when the hedge has won.</summary>
    private Remedy _remedy;
    private Hedge? _hedge;

    /// <summary>The ticks of this wait, and those of all waits of the burst.</summary>
    private (int Wait, int Burst) _ticks;

    /// <summary>Whether the last wait was too short to be a hang.</summary>
    public bool WasQuick => Waited < Hang.Threshold;

    /// <summary>The first tick can come at once.</summary>
    private TimeSpan Waited => (_ticks.Wait - 1) * TickInterval;

    /// <summary>Begins the wait for a link. The watch may abort it.</summary>
    /// <param name="commands">So many of the pending commands are under way.</param>
    public void Begin(ProxiedInstance instance, Link link, int commands) => Begin(new(instance, link, commands));

    /// <summary>Begins the wait for a new link, or for a fence. The watch may cancel it.</summary>
    public void BeginPreparing(ProxiedInstance instance, CancellationTokenSource abandoned, bool raisesFence) =>
        Begin(new(instance, Preparing: abandoned, RaisesFence: raisesFence));

    /// <summary>A wait that counts against no instance.</summary>
    public async Task PauseAsync(TimeSpan pause)
    {
        Begin(new(Instance: null));
        await Task.Delay(pause, context.Services.Time);
        End();
    }

    /// <summary>Ends the wait. Returns <see cref="Remedy.Wait"/> unless the watch has ended it.</summary>
    public Remedy End() => End(out _);

    /// <inheritdoc cref="End()"/>
    /// <param name="winner">The hedge that has answered first, with its link; null for none.</param>
    public Remedy End(out Hedge? winner)
    {
        Hedge? loser;
        Remedy remedy;
        lock (_lock)
        {
            (remedy, winner, loser) = (_remedy, _remedy == Remedy.Hedge ? _hedge : null, _remedy == Remedy.Hedge ? null : _hedge);
            if (remedy is not (Remedy.Wait or Remedy.GiveUp) && _wait is { Link: not null, Instance: var slow })
            {
                context.Attempts.Suspect = slow;
            }

            (_wait, _evidence, _remedy, _hedge) = (null, null, Remedy.Wait, null);
            _ticks.Wait = winner is null ? _ticks.Wait : 0;
        }

        loser?.Dispose();
        return remedy;
    }

    /// <summary>Call this when all commands have their replies.</summary>
    public void EndBurst() => _ticks.Burst = 0;

    /// <summary>Ends a wait that an exception has cut short, and its hedge.</summary>
    public void Dispose() => End();

    /// <summary>Returns whether the client has waited for longer than a command should.</summary>
    public bool Tick()
    {
        if (context.State == RelayState.Idle)
        {
            return false;
        }

        Action? remedy = null;
        bool isHeldUp;
        lock (_lock)
        {
            if (_wait is not { } wait)
            {
                return false;
            }

            _ticks = (_ticks.Wait + 1, _ticks.Burst + 1);
            isHeldUp = _ticks.Burst * TickInterval > Hang.Threshold;
            if (_ticks.Burst % TicksPerPush == 0 && context.Client.Handshake.SkipsPushes && !context.Burst.UsesSubscriptions)
            {
                context.Connection.Push();
            }

            if (wait.Instance is not null && _remedy == Remedy.Wait && !WasQuick)
            {
                remedy = ChooseRemedy(wait);
            }
        }

        remedy?.Invoke(); // outside the lock, because the relay may go on within the call
        return isHeldUp;
    }

    private void Begin(Wait wait)
    {
        lock (_lock)
        {
            Invariant.Check(_wait is null && context.State == (wait.Link is null ? RelayState.Routing : RelayState.Awaiting));
            (_wait, _ticks.Wait) = (wait, 0);
        }
    }

    private Action? ChooseRemedy(Wait wait)
    {
        _evidence ??= new(context, wait.Instance!, wait.Link, context.Burst.Pending[..wait.Commands].ToArray(), wait.RaisesFence);
        var (hang, target) = _evidence.Read(Waited);
        var remedy = hang.Decide();
        if (remedy == Remedy.Hedge)
        {
            return _hedge?.Instance.State.CanServe() is true ? null : CreateHedge(target);
        }

        if (remedy == Remedy.Wait)
        {
            return null;
        }

        _remedy = remedy;
        return wait.Link is { } link ? link.Abort : () => Cancel(wait.Preparing!);
    }

    /// <summary>The relay may have ended its wait meanwhile.</summary>
    private static void Cancel(CancellationTokenSource preparing)
    {
        try
        {
            preparing.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // Nothing waits for it any more.
        }
    }

    private Action CreateHedge(ProxiedInstance other)
    {
        var (services, first, earlier) = (context.Services, context.Burst.First, _hedge);
        var hedge = _hedge = new Hedge(
            other,
            context.Client.Handshake,
            context.Client.Load,
            new RelayedCommand(first.Command, first.Arguments.Copy()),
            services.Time
        );
        return () =>
        {
            earlier?.Dispose();
            services.Metrics.CountRepeat(isWrite: false);
            _ = hedge.RunAsync(services.Scripts, TryWin);
        };
    }

    private bool TryWin(Hedge hedge)
    {
        Link? slow;
        lock (_lock)
        {
            slow = hedge == _hedge && _remedy == Remedy.Wait ? _wait?.Link : null;
            _remedy = slow is null ? _remedy : Remedy.Hedge;
        }

        slow?.Abort();
        return slow is not null;
    }

    /// <param name="Instance">Null for a pause of the proxy's own.</param>
    /// <param name="Link">Null while the relay prepares a link.</param>
    private readonly record struct Wait(
        ProxiedInstance? Instance,
        Link? Link = null,
        int Commands = 0,
        CancellationTokenSource? Preparing = null,
        bool RaisesFence = false
    );
}

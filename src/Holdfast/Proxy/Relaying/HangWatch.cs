using Holdfast.Operations;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Looks at one client's relay while that waits, and applies the rule of a <see cref="Hang"/>. So a command needs no timer.</summary>
/// <remarks>The ticks come from another thread. Between a begin and <see cref="End()"/>, the relay leaves its context as it is.</remarks>
internal sealed class HangWatch(RelayContext context) : IDisposable
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private const int TicksPerPush = 20;

    private readonly Lock _lock = new();
    private bool _isWaiting;
    private Instance? _instance;
    private Link? _link;
    private int _commands;
    private CancellationTokenSource? _preparing;
    private bool _raisesFence;
    private HangEvidence? _evidence;
    private Remedy _remedy;
    private Hedge? _hedge;
    private Hedge? _winner;

    /// <summary>The ticks of this wait, and those of all waits of the burst.</summary>
    private (int Wait, int Burst) _ticks;

    /// <summary>Whether the last wait was too short to be a hang.</summary>
    public bool WasQuick => Waited < Hang.Threshold;

    /// <summary>The first tick can come at once.</summary>
    private TimeSpan Waited => (_ticks.Wait - 1) * TickInterval;

    /// <summary>Begins the wait for a link. The watch may abort it.</summary>
    /// <param name="commands">So many of the pending commands are under way.</param>
    public void Begin(Instance instance, Link link, int commands)
    {
        lock (_lock)
        {
            (_isWaiting, _instance, _link, _commands, _ticks.Wait) = (true, instance, link, commands, 0);
        }
    }

    /// <summary>Begins the wait for a new link, or for a fence. The watch may cancel it.</summary>
    public void BeginPreparing(Instance? instance, CancellationTokenSource? abandoned, bool raisesFence)
    {
        lock (_lock)
        {
            (_isWaiting, _instance, _preparing, _raisesFence, _ticks.Wait) = (true, instance, abandoned, raisesFence, 0);
        }
    }

    /// <summary>Waits for something that ends by itself, and ignores how it ends.</summary>
    public async Task PauseAsync(Task pause)
    {
        BeginPreparing(instance: null, abandoned: null, raisesFence: false);
        await pause.ConfigureAwait(Continuations.Quietly);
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
        Instance? instance;
        lock (_lock)
        {
            (remedy, winner, loser, instance) = (
                _remedy,
                _winner,
                _winner is null ? _hedge : null,
                _link is null ? null : _instance
            );
            (_isWaiting, _instance, _link, _preparing, _remedy, _hedge, _winner) = (
                false,
                null,
                null,
                null,
                Remedy.Wait,
                null,
                null
            );
            (_commands, _raisesFence, _evidence) = (0, false, null);
            _ticks.Wait = winner is null ? _ticks.Wait : 0;
        }

        loser?.Dispose();
        if (remedy == Remedy.GiveUp)
        {
            context.Attempts.HasGivenUp = true;
        }
        else if (remedy != Remedy.Wait)
        {
            context.Attempts.Suspect = instance ?? context.Attempts.Suspect;
        }

        return remedy;
    }

    /// <summary>Call this when all commands have their replies.</summary>
    public void EndBurst() => _ticks.Burst = 0;

    /// <summary>Ends a wait that an exception has cut short, and its hedge.</summary>
    public void Dispose() => End();

    /// <summary>Returns whether the client has waited for longer than a command should.</summary>
    public bool Tick()
    {
        if (!Volatile.Read(ref _isWaiting))
        {
            return false;
        }

        Action? remedy = null;
        bool isHeldUp;
        lock (_lock)
        {
            if (!_isWaiting)
            {
                return false;
            }

            _ticks = (_ticks.Wait + 1, _ticks.Burst + 1);
            isHeldUp = _ticks.Burst * TickInterval > Hang.Threshold;
            if (_ticks.Burst % TicksPerPush == 0 && context.State.Handshake.SkipsPushes && !context.Burst.UsesSubscriptions)
            {
                context.Output.Push();
            }

            if (_instance is not null && _remedy == Remedy.Wait && Waited > TimeSpan.Zero)
            {
                context.Order.HoldPlace();
                remedy = WasQuick ? null : ChooseRemedy(_instance);
            }
        }

        remedy?.Invoke(); // outside the lock, because the relay may go on within the call
        return isHeldUp;
    }

    private Action? ChooseRemedy(Instance instance)
    {
        _evidence ??= new(context, instance, _link, context.Burst.Pending[.._commands].ToArray(), _raisesFence);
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
        var preparing = _preparing;
        return _link is { } link ? link.Abort : () => Cancel(preparing!);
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

    private Action CreateHedge(Instance other)
    {
        var (services, first, earlier) = (context.Services, context.Burst.First, _hedge);
        var hedge = _hedge = new Hedge(other, context.State.Handshake, new Request(first.Arguments.Copy()));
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
            slow = hedge == _hedge && _remedy == Remedy.Wait ? _link : null;
            (_winner, _remedy) = slow is null ? (_winner, _remedy) : (hedge, Remedy.Hedge);
        }

        slow?.Abort();
        return slow is not null;
    }
}

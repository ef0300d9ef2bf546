using Holdfast.Health;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Proxy.Instances;
using Holdfast.Proxy.Links;

namespace Holdfast.Proxy.Relaying;

/// <summary>Gathers the facts for the rule of a <see cref="Hang"/>, during one slow wait of a relay.</summary>
/// <param name="link">Null while the relay prepares a link.</param>
/// <param name="underWay">The commands that the link has not answered.</param>
/// <param name="raisesFence">Whether the preparation includes the fence of a lost link.</param>
internal sealed class HangEvidence(
    RelayContext context,
    ProxiedInstance instance,
    Link? link,
    RelayedCommand[] underWay,
    bool raisesFence
)
{
    /// <summary>A command reads, commits, and may queue for both.</summary>
    private const int RoundTripsPerCommand = 4;

    /// <summary>A command with more arguments, or a transaction with more commands, can take seconds.</summary>
    private const int MaxQuickItems = 1000;

    private readonly RelayedCommand[] _commands = [.. underWay, .. context.Client.Queued ?? []];

    private readonly Repeat _repeat =
        link is not null ? IfLost(context, underWay, RelayContext.HasFence(link, instance))
        : raisesFence ? Repeat.BehindFence
        : Repeat.Freely;

    /// <summary>Only an instance that can stop this attempt may take over. Otherwise the attempt could later undo a logout.</summary>
    private readonly bool _needsFence =
        instance.CanFence && (raisesFence || RepeatRule.StrictestOf(underWay, context.Client.Queued) != Repeat.Freely);

    private TimeSpan? _failsAloneSince;
    private TimeSpan? _silentAloneSince;
    private TimeSpan? _sharedOutageAt;

    /// <summary>Returns the facts, and the instance on which a new link would be tried.</summary>
    public (Hang Hang, ProxiedInstance Target) Read(TimeSpan waited)
    {
        var pool = context.Services.Pool;
        var own = link is null ? instance.State : instance.StateOf(link);
        var failsAlone =
            own >= InstanceState.Ejected
            && pool.Choose(CanTakeOver) is { } best
            && best.State < own
            && UsualLatency.IsHang(waited, best.ReadLatency, Hang.Threshold);
        _failsAloneSince = failsAlone ? _failsAloneSince ?? waited : null;
        _silentAloneSince = failsAlone && own is InstanceState.Silent or InstanceState.Down ? _silentAloneSince ?? waited : null;
        var noneCanWrite = pool.Choose(one => one.CanWrite) is null;
        _sharedOutageAt =
            _needsFence && noneCanWrite && own <= pool.Best && own < InstanceState.Silent ? waited : _sharedOutageAt;
        var untried = pool.Choose(one => one != instance && CanTakeOver(one) && !context.Attempts.HasTried(one));
        Hang hang = new(waited, _repeat, own)
        {
            FailedAlone = waited - _failsAloneSince,
            SilentAlone = waited - _silentAloneSince,
            SinceSharedOutage = waited - _sharedOutageAt,
            HasUntried = untried is not null,
            CanHedge = link is not null && _repeat == Repeat.Freely && context.Client is { Queued: null, IsSubscribed: false },
            IsOverdue = context.IsOverdue,
            HasFailed = context.Attempts.HasFailed,
            MayTakeLong = link is not null && MayTakeLong(context, underWay),
            ClientLeftInOutage = noneCanWrite && context.HasGivenUp(),
            NeedsProvisionalReply = context.NeedsProvisionalReply,
        };
        var target = untried ?? instance;
        return (hang with { ExpectedWait = hang.MayTryNewLink ? ExpectedWaitOn(target, waited) : null }, target);
    }

    /// <summary>With a receipt, any write can move. A flush or a bulk write stays, because it is slow on every instance.</summary>
    private static Repeat IfLost(RelayContext context, RelayedCommand[] underWay, bool hasFence)
    {
        var repeat = RepeatRule.IfLost(underWay, context.Client.Queued, hasFence);
        if (repeat != Repeat.Freely && MayTakeLong(context, underWay))
        {
            return Repeat.Never;
        }

        var hasReceipt =
            hasFence
            && underWay is [{ Place: not null }, ..]
            && context.Services.Pool.Choose(one => one.State.CanServe() && !one.HasReceipts) is null;
        return repeat == Repeat.Never && hasReceipt ? Repeat.BehindFence : repeat;
    }

    private static bool MayTakeLong(RelayContext context, RelayedCommand[] underWay) =>
        (context.Client.Queued?.Count > MaxQuickItems && Array.Exists(underWay, request => request.Name == "EXEC"))
        || underWay
            .Concat(context.Client.Queued ?? [])
            .Any(request => IsAboutAllKeys(request) || request.Arguments.Count > MaxQuickItems);

    private static bool IsAboutAllKeys(RelayedCommand request) =>
        request.Command?.Has(Traits.WholeDatabase) is true || request.Name == "FLUSHALL";

    private bool CanTakeOver(ProxiedInstance other) => _needsFence ? other.CanFenceNow : other.State.CanServe();

    private TimeSpan? ExpectedWaitOn(ProxiedInstance target, TimeSpan waited)
    {
        var roundTrip = _needsFence
            ? context.Services.Trials.Measure(target, ExpectedLogin(), maxAge: waited)
            : target.ReadLatency;
        var commandsWithMargin = Math.Max(_commands.Length, 1) + 1;
        var askedTicks = underWay
            .Where(request => request.Name == "WAIT")
            .Sum(request => WaitTimeout.Of(request.Arguments, context.Services.StorageWait).Ticks);
        var asked = askedTicks == 0 ? TimeSpan.Zero : new TimeSpan(askedTicks) + Hang.Threshold;
        return asked + (roundTrip * RoundTripsPerCommand * commandsWithMargin);
    }

    /// <summary>The client's AUTH may be among the commands under way.</summary>
    private Handshake ExpectedLogin() =>
        underWay
            .Where(request => request.MayLogIn)
            .Aggregate(context.Client.Handshake, (login, request) => login.After(request.Name, request.Arguments, "+OK"u8));
}

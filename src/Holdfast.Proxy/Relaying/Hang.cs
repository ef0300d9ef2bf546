using Holdfast.Protocols.Resp.Commands;
using Holdfast.Proxy.Instances;

namespace Holdfast.Proxy.Relaying;

/// <summary>What to do about commands that an instance has not answered yet.</summary>
internal enum Remedy
{
    Wait,

    /// <summary>Send the first read to another instance too.</summary>
    Hedge,

    /// <summary>Try the commands on a new link, although this instance answers its probes.</summary>
    Move,

    /// <summary>Give up on an instance that has failed.</summary>
    Leave,

    /// <summary>Answer with errors.</summary>
    GiveUp,
}

/// <summary>Commands that an instance has not answered yet, and the rule for them. It does no I/O.</summary>
/// <param name="Waited">Since the last byte from the instance.</param>
/// <param name="Repeat">The strictest rule of the commands. It is <see cref="Repeat.Never"/> if a repeat would fail any of them.</param>
/// <param name="Own">The state of their instance.</param>
internal readonly record struct Hang(TimeSpan Waited, Repeat Repeat, InstanceState Own)
{
    public static readonly TimeSpan Threshold = TimeSpan.FromMilliseconds(250);

    /// <summary>A move cancels the first attempt, so it comes later than a hedge.</summary>
    private static readonly TimeSpan s_moveThreshold = TimeSpan.FromMilliseconds(500);

    /// <summary>An instance or a link that is silent for this long counts as dead.</summary>
    private static readonly TimeSpan s_silenceTimeout = TimeSpan.FromSeconds(2);

    /// <summary>With default settings, an instance without storage has left the pool by then, and has failed its direct clients too.</summary>
    private static readonly TimeSpan s_recoveryTimeout = TimeSpan.FromSeconds(6);

    /// <summary>
    /// The instances find a new primary one by one, and then have a backlog. If all waiting writes moved to the first, the TLS handshakes
    /// of their new links would hold up the reads for a second.
    /// </summary>
    private static readonly TimeSpan s_backlogTimeout = TimeSpan.FromSeconds(2);

    /// <summary>For writes: how long ago no instance could write, while theirs was as well as any. Null if that has not happened in this wait.</summary>
    public TimeSpan? SinceSharedOutage { get; init; }

    /// <summary>How long their instance has failed while another could take them. Null if it has not, as in an outage that all share.</summary>
    public TimeSpan? FailedAlone { get; init; }

    /// <summary>The last part of <see cref="FailedAlone"/>, in which their instance has answered no probe. Null if it answers.</summary>
    public TimeSpan? SilentAlone { get; init; }

    /// <summary>Whether an instance can serve that has not had these commands.</summary>
    public bool HasUntried { get; init; }

    /// <summary>How long they could take on a new link that works. Null while that is unknown.</summary>
    public TimeSpan? ExpectedWait { get; init; }

    /// <summary>Whether they are reads that can run on two links at once.</summary>
    public bool CanHedge { get; init; }

    /// <summary>Whether <c>redis.storage_wait</c> is over, with the time in which an instance answers after that.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Whether this is not their first attempt.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether one of them works on a whole database or very many keys. Its first attempt on a serving instance may take any time.</summary>
    public bool MayTakeLong { get; init; }

    /// <summary>Whether the client has given up, and no instance can both read and write.</summary>
    public bool ClientLeftInOutage { get; init; }

    /// <inheritdoc cref="RelayContext.NeedsProvisionalReply"/>
    public bool NeedsProvisionalReply { get; init; }

    /// <summary>Whether <see cref="ExpectedWait"/> matters.</summary>
    public bool MayTryNewLink => FailedAlone is null && !IsInBacklog && Repeat != Repeat.Never && (HasUntried || MayBeForgotten);

    private bool IsInBacklog => SinceSharedOutage < s_backlogTimeout;

    /// <summary>A firewall can forget one connection, and then drops its packets while the probes pass.</summary>
    private bool MayBeForgotten => Own == InstanceState.Serving && Waited >= s_silenceTimeout && !HasFailed && !MayTakeLong;

    /// <summary>A command that cannot be repeated gets INDOUBT if we leave its instance. An instance that stops in order still answers it.</summary>
    private bool MustLeave =>
        Repeat == Repeat.Never
            ? Own != InstanceState.Stopped && (SilentAlone >= s_silenceTimeout || FailedAlone >= s_recoveryTimeout)
            : FailedAlone is not null;

    public Remedy Decide()
    {
        if (Waited < Threshold)
        {
            return Remedy.Wait;
        }

        if ((MustLeave && !IsInBacklog) || NeedsProvisionalReply)
        {
            return Remedy.Leave;
        }

        if ((IsOverdue && (HasFailed || !MayTakeLong || !Own.CanServe())) || ClientLeftInOutage)
        {
            return Remedy.GiveUp;
        }

        return (MayTryNewLink && Waited >= ExpectedWait) switch
        {
            true when CanHedge && HasUntried => Remedy.Hedge,
            true when Waited >= s_moveThreshold => Remedy.Move,
            _ => Remedy.Wait,
        };
    }
}

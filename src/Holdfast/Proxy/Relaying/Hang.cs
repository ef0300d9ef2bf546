using Holdfast.Proxy.Instances;
using Holdfast.Redis.Commands;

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
/// <param name="Repeat">The strictest rule of the commands.</param>
/// <param name="Own">The state of their instance.</param>
/// <param name="Best">That of the best instance.</param>
internal readonly record struct Hang(TimeSpan Waited, Repeat Repeat, InstanceState Own, InstanceState Best)
{
    public static readonly TimeSpan Threshold = TimeSpan.FromMilliseconds(250);

    /// <summary>A commit takes longer than a read, and its repeat costs two.</summary>
    private static readonly TimeSpan s_writeThreshold = TimeSpan.FromMilliseconds(500);

    /// <summary>To leave a command that cannot be repeated fails it. So it waits, in case its instance only pauses.</summary>
    private static readonly TimeSpan s_lastHope = TimeSpan.FromSeconds(2);

    /// <summary>Whether an instance can serve that has not had these commands.</summary>
    public bool HasUntried { get; init; }

    /// <summary>Whether <c>redis.storage_wait</c> is over, with the time in which an instance answers after that.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Whether this is not their first attempt.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether one of them works on a whole database. Its first attempt on a serving instance may take any time.</summary>
    public bool MayTakeLong { get; init; }

    public bool ClientHasClosed { get; init; }

    /// <summary>A firewall can forget one connection, and then drops its packets while the probes pass.</summary>
    private bool MayBeForgotten => Own == InstanceState.Serving && Waited >= s_lastHope && !HasFailed && !MayTakeLong;

    public Remedy Decide()
    {
        if (Waited < Threshold)
        {
            return Remedy.Wait;
        }

        // An instance that stops in order still answers the commands that it has.
        var isLost = Own >= InstanceState.Ejected && Best.CanServe() && Best < Own;
        if (isLost && (Repeat != Repeat.Never || (Own != InstanceState.Stopped && Waited >= s_lastHope)))
        {
            return Remedy.Leave;
        }

        if ((IsOverdue && (HasFailed || !MayTakeLong || !Own.CanServe())) || (ClientHasClosed && !Best.CanServe()))
        {
            return Remedy.GiveUp;
        }

        return (HasUntried, Repeat) switch
        {
            (true, Repeat.Freely) => Remedy.Hedge,
            (true, Repeat.BehindFence) when Waited >= s_writeThreshold => Remedy.Move,
            (false, not Repeat.Never) when MayBeForgotten => Remedy.Move,
            _ => Remedy.Wait,
        };
    }
}

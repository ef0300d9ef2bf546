using System.Diagnostics.CodeAnalysis;
using Holdfast.Sessions;

namespace Holdfast.Operations.Waiting;

/// <summary>What the waits of one connection share: their time, and their end. Thread-safe.</summary>
/// <param name="requests">Counts a command as failed when it begins to wait, so that alerts do not wait with it.</param>
/// <param name="hasClosed">Whether the client has closed its side of the connection.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and another thread may cancel it at any time.")]
internal sealed class WaitingClient(StorageWaits waits, Limits limits, IRequestCounter requests, Func<bool> hasClosed)
{
    private readonly CancellationTokenSource _stopped = new();
    private long _started;
    private long _arrived;
    private volatile bool _hasTimedOut;

    public StorageWaits Waits => waits;

    public Limits Limits => limits;

    public IRequestCounter Requests => requests;

    /// <summary>Once it is cancelled, no command of this client reaches the storage.</summary>
    public CancellationToken Stopped => _stopped.Token;

    public bool HasClosed => hasClosed();

    /// <summary>Null unless the connection comes from a proxy.</summary>
    public Fence? Fence { get; set; }

    /// <summary>The fences that each commit must pass: its own, or those of the connections that share the commit. Null for none.</summary>
    public Fence[]? Fences
    {
        get => field ??= Fence is null ? null : [Fence];
        init;
    }

    /// <summary>Whether a command of the last receive has used up its wait. The commands behind it have waited as long.</summary>
    public bool HasTimedOut
    {
        get => _hasTimedOut;
        set => _hasTimedOut = value;
    }

    /// <summary>Starts the time of the commands that have just been received. All earlier ones must have been answered.</summary>
    public void NoteReceive() => (_arrived, _hasTimedOut) = (waits.Time.GetTimestamp(), false);

    /// <summary>The time of the last receive, and the next number on this connection. Writes of one key keep this order.</summary>
    public (long Time, long Place) NextArrival() => (_arrived, Interlocked.Increment(ref _started));

    /// <summary>Ends all waits of this client, for good.</summary>
    public void Stop() => _stopped.CancelSoon();
}

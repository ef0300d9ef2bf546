using System.Diagnostics.CodeAnalysis;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Transactions.Requests;

/// <summary>The timeout, the cancellation and the fence for all requests of one connection. Thread-safe.</summary>
/// <param name="requests">Counts the commands that begin to wait. Null for a client that never waits, and that nothing stops.</param>
/// <param name="hasClosed">Whether the client has closed its side of the connection, and has left no logout that must go on.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and another thread may cancel it at any time.")]
public sealed class WaitingClient(StorageWaits waits, Limits limits, IRequestCounter? requests, Func<bool> hasClosed)
{
    private readonly CancellationTokenSource? _stopped = requests is null ? null : new();

    /// <summary>The commands that have arrived up to this timestamp have used up their wait.</summary>
    private long _timedOutUpTo = long.MinValue;

    public StorageWaits Waits => waits;

    public Limits Limits => limits;

    public IRequestCounter? Requests => requests;

    /// <summary>How long after its arrival a command may wait for the storage.</summary>
    public TimeSpan Timeout => requests is null ? TimeSpan.Zero : waits.Limit;

    /// <summary>Once it is cancelled, no command of this client reaches the storage.</summary>
    public CancellationToken Stopped => _stopped?.Token ?? default;

    public ConnectionPast Past { get; } = new();

    public bool HasClosed => hasClosed();

    /// <summary>Null unless the connection comes from a proxy.</summary>
    public Fence? Fence { get; set; }

    /// <summary>The fences that each commit must pass: its own, or those of the connections that share the commit. Null for none.</summary>
    public Fence[]? Fences
    {
        get => field ??= Fence is null ? null : [Fence];
        init;
    }

    /// <summary>Whether a command with this arrival must not reach the storage any more.</summary>
    public bool HasGivenUp(long arrivedAt) =>
        Stopped.IsCancellationRequested || Fence is { IsRaised: true } || arrivedAt <= Volatile.Read(ref _timedOutUpTo);

    /// <summary>Says that a command has waited in vain. Those behind it that have waited as long fail too, without an attempt.</summary>
    public void NoteTimeout(long arrivedAt)
    {
        if (Timeout > TimeSpan.Zero)
        {
            var oldest = waits.Time.GetTimestamp() - (long)(Timeout.TotalSeconds * waits.Time.TimestampFrequency);
            Volatile.Write(ref _timedOutUpTo, Math.Max(arrivedAt, oldest));
        }
    }

    /// <summary>Ends all waits of this client, for good.</summary>
    public void Stop() => _stopped?.CancelSoon();
}

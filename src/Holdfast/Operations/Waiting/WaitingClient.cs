using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Operations.Waiting;

/// <summary>What the waiting commands of one connection share: their order, their memory, and their end. Thread-safe.</summary>
/// <param name="requests">Counts a command as failed when it begins to wait, so that alerts do not wait with it.</param>
/// <param name="hasClosed">Whether the client has closed its side of the connection.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and another thread may cancel it at any time.")]
internal sealed class WaitingClient(StorageWaits waits, Limits limits, IRequestCounter requests, Func<bool> hasClosed)
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Dictionary<long, TaskCompletionSource> _behind = [];
    private long _started;
    private long _answered;
    private long _arrived;
    private long _heldBytes;
    private long _reserved;
    private int _waiting;
    private volatile bool _hasTimedOut;

    public StorageWaits Waits => waits;

    public Limits Limits => limits;

    public IRequestCounter Requests => requests;

    /// <summary>Once it is cancelled, no command of this client reaches the storage.</summary>
    public CancellationToken Stopped => _stopped.Token;

    public bool HasClosed => hasClosed();

    public bool IsWaiting => Volatile.Read(ref _waiting) > 0;

    /// <summary>Whether a command of the last receive has used up its wait. The commands behind it have waited as long.</summary>
    public bool HasTimedOut
    {
        get => _hasTimedOut;
        set => _hasTimedOut = value;
    }

    /// <summary>Starts the time of the commands that have just been received. All earlier ones must have been answered.</summary>
    public void NoteReceive() => (_arrived, _hasTimedOut) = (waits.Time.GetTimestamp(), false);

    /// <summary>Call this for each command, in the order of their replies.</summary>
    /// <param name="bytes">The size of the command.</param>
    public StorageWait Start(long bytes) => new(this, _started++, _arrived, bytes);

    /// <summary>Call this when the oldest command has been answered.</summary>
    public void NoteAnswered()
    {
        // A command counts as waiting before it looks at this number, so one of the two sees the other.
        var answered = Interlocked.Increment(ref _answered);
        if (IsWaiting)
        {
            lock (_lock)
            {
                if (_behind.Remove(answered, out var next))
                {
                    next.SetResult();
                }
            }
        }
    }

    /// <summary>Completes when all commands before a waiting one have been answered.</summary>
    public Task WhenFirstAsync(long place)
    {
        lock (_lock)
        {
            if (Interlocked.Read(ref _answered) >= place)
            {
                return Task.CompletedTask;
            }

            _behind.TryAdd(place, new(TaskCreationOptions.RunContinuationsAsynchronously));
            return _behind[place].Task;
        }
    }

    /// <summary>Counts a command as waiting. Returns false if the budget has no room for it.</summary>
    public bool TryAdd(long bytes)
    {
        lock (_lock)
        {
            // One session for each connection can always wait, because limits.max_connections bounds those.
            if (!limits.Buffers.TryCover(ref _reserved, _heldBytes + bytes, StorageWait.MaxHeldBytes))
            {
                return false;
            }

            _heldBytes += bytes;
            Interlocked.Increment(ref _waiting);
            return true;
        }
    }

    public void Remove(long place, long bytes)
    {
        lock (_lock)
        {
            _behind.Remove(place);
            _heldBytes -= bytes;
            limits.Buffers.TryCover(ref _reserved, _heldBytes, StorageWait.MaxHeldBytes);
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Ends all waits of this client, for good.</summary>
    public void Stop() => _ = _stopped.CancelAsync(); // marks the token now, and runs its callbacks on the thread pool
}

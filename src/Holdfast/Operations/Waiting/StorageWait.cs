using Holdfast.Sessions;

namespace Holdfast.Operations.Waiting;

/// <summary>Lets one command wait while the storage is away, and says when it may try again. Use it from one thread at a time.</summary>
/// <param name="place">The number of the command on its connection.</param>
/// <param name="arrived">The timestamp from which its time runs.</param>
/// <param name="bytes">The size of the command.</param>
internal sealed class StorageWait(WaitingClient client, long place, long arrived, long bytes) : IDisposable
{
    /// <summary>The budget has counted a larger command already, when it was received.</summary>
    public const int MaxHeldBytes = BufferBudget.ExemptBytes + StateBytes;

    /// <summary>The call, its transaction and the frames that wait.</summary>
    private const int StateBytes = 4 * 1024;

    /// <summary>A failed retry keeps its permit for this time, which bounds the rate of retries during an outage.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Stands for the place of a command that has ended, so that it takes none any more.</summary>
    private static readonly IDisposable s_noPlace = default(CancellationTokenRegistration);

    private Deadline? _deadline;
    private IDisposable? _placeAmongWrites;
    private bool _isFollowing;
    private bool _hasPermit;
    private bool _hasFailed;
    private bool _isPermanent;
    private bool _hasGivenUp;

    /// <summary>For the calls of the store. The first attempt has no deadline but the store's own.</summary>
    public CancellationToken Token => _deadline?.Token ?? client.Stopped;

    /// <summary>Whether the command has begun to wait. It has then been counted as a request that the storage failed.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether the command must not reach the storage any more.</summary>
    public bool IsOver => client.HasTimedOut || Token.IsCancellationRequested;

    /// <summary>The turn of the transaction on its keys. It ends before a wait, so that other requests do not wait too.</summary>
    public IDisposable? Turn { get; set; }

    /// <summary>Whether the command must keep its turn while it is in doubt, because the turn is its only lock.</summary>
    public bool KeepsTurn { get; set; }

    /// <summary>Null for a command that only reads. That keeps no order with other connections.</summary>
    public IKeyWriter? Writer { get; set; }

    private StorageWaits Waits => client.Waits;

    private long HeldBytes => Math.Min(bytes + StateBytes, MaxHeldBytes);

    /// <summary>Notes a failure of the storage. Returns whether it is news to the operator: a retry that fails alike is not.</summary>
    public bool Note(in WriteResult failure)
    {
        var isNews = !_hasFailed || !failure.IsOutage();
        (_hasFailed, _isPermanent) = (true, !failure.IsOutage());
        return isNews;
    }

    /// <summary>Lets later writes of the command's keys wait until it has ended. Thread-safe.</summary>
    public void HoldPlace()
    {
        // Commands that only follow a slow one hold no place, or a hot key would stay a queue for ever.
        if (Writer is not { } writer || _placeAmongWrites is not null || (_isFollowing && Waits.Waiting == 0))
        {
            return;
        }

        var held = Waits.Writes.Add(writer.NamedKeys(), (arrived, place));
        if (Interlocked.CompareExchange(ref _placeAmongWrites, held, null) is not null)
        {
            held.Dispose();
        }
    }

    /// <summary>Whether a write of the key that has arrived earlier holds its place.</summary>
    public bool IsBehindWrite(in SessionKey key) => Waits.Writes.HasEarlier(key, (arrived, place));

    /// <summary>Waits for the earlier writes of these keys, or until the command's own wait is over.</summary>
    /// <exception cref="OperationException">The budget has no room for a waiting command.</exception>
    public async Task FollowWritesAsync(IEnumerable<SessionKey> keys, Operation operation)
    {
        EndTurn();
        ReleasePermit();
        _isFollowing = true;
        var following = Waits.Writes.WhenFirstAsync(keys, (arrived, place), client.Stopped);

        // Behind a write that is only slow, the command does not count as waiting for the storage.
        while (!following.IsCompleted && !HasBegun && (Waits.Waiting == 0 || !TryBegin(operation)))
        {
            await following.WaitAsync(s_pause, Waits.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await following.WaitAsync(Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits after the failure that was last noted. Returns true if the command shall try again now.</summary>
    /// <param name="operation">What has failed.</param>
    /// <exception cref="OperationException">The budget has no room for a waiting command.</exception>
    public async ValueTask<bool> TryAgainAsync(Operation operation)
    {
        if (!_hasFailed || _isPermanent || _hasGivenUp || IsOver || (!HasBegun && !TryBegin(operation)))
        {
            return GiveUp();
        }

        if (!KeepsTurn)
        {
            EndTurn();
        }

        try
        {
            await WaitAsync();
        }
        catch (OperationCanceledException)
        {
            return GiveUp();
        }

        if (client.HasClosed)
        {
            client.Stop();
        }

        return !IsOver || GiveUp();
    }

    public void EndTurn()
    {
        Turn?.Dispose();
        (Turn, KeepsTurn) = (null, false);
    }

    /// <param name="isServed">Whether the storage has served the command in the end.</param>
    public void End(bool isServed)
    {
        if (_deadline is not null)
        {
            Waits.End(isServed);
            client.Remove(place, HeldBytes);
        }

        Dispose();
    }

    public void Dispose()
    {
        ReleasePermit();
        _deadline?.Dispose();
        _deadline = null;
        Interlocked.Exchange(ref _placeAmongWrites, s_noPlace)?.Dispose();
    }

    private bool TryBegin(Operation operation)
    {
        var waited = Waits.Time.GetElapsedTime(arrived);
        if (waited >= Waits.Limit)
        {
            return false;
        }

        if (!client.TryAdd(HeldBytes))
        {
            throw OperationException.Busy(client.Limits.BufferedBytes);
        }

        (HasBegun, _deadline) = (true, new Deadline(Waits.Limit - waited, Waits.Time, client.Stopped));
        Waits.Begin();
        HoldPlace();
        client.Requests.Count(operation, Outcome.Unavailable, waited);
        return true;
    }

    /// <summary>Commands that hold a permit may wait for a turn. So one that keeps its turn waits for nobody.</summary>
    private async Task WaitAsync()
    {
        if (_hasPermit || Turn is not null)
        {
            await Task.Delay(s_pause, Waits.Time, Token);
            ReleasePermit();
        }

        if (Turn is null)
        {
            await client.WhenFirstAsync(place).WaitAsync(Token);
            await Waits.Writes.WhenFirstAsync(Writer?.NamedKeys() ?? [], (arrived, place), Token);
            await Waits.Retries.WaitAsync(Token);
            _hasPermit = true;
        }
    }

    private bool GiveUp()
    {
        if (_deadline is { Token.IsCancellationRequested: true })
        {
            client.HasTimedOut = true;
        }

        _hasGivenUp = true;
        return false;
    }

    private void ReleasePermit()
    {
        if (_hasPermit)
        {
            _hasPermit = false;
            Waits.Retries.Release();
        }
    }

    /// <summary>Cancelled when the time is over, or when the client is stopped.</summary>
    private sealed class Deadline : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration _stopped;

        public Deadline(TimeSpan left, TimeProvider time, CancellationToken stopped)
            : base(left, time) => _stopped = stopped.UnsafeRegister(static deadline => ((Deadline)deadline!).Cancel(), this);

        protected override void Dispose(bool disposing)
        {
            _stopped.Dispose();
            base.Dispose(disposing);
        }
    }
}

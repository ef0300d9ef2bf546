using Holdfast.Sessions;

namespace Holdfast.Operations.Waiting;

/// <summary>
/// Lets the commands of one transaction wait while the storage is away, and says when they may try again. Use it from one thread at a time.
/// </summary>
/// <param name="arrival">The timestamp from which their time runs, and their number on their connection.</param>
/// <param name="bytes">The size of the commands.</param>
internal sealed class StorageWait(WaitingClient client, (long Time, long Place) arrival, int commands, long bytes) : IDisposable
{
    /// <summary>
    /// The budget has counted a larger command already, when it was received. So much can always wait, because <c>limits.max_connections</c>
    /// bounds it.
    /// </summary>
    private const int BytesPerCommandMax = BufferBudget.ExemptBytes + StateBytes;

    /// <summary>A call, its part of the transaction and the frames that wait.</summary>
    private const int StateBytes = 4 * 1024;

    /// <summary>A failed retry keeps its permit for this time, which bounds the rate of retries during an outage.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Stands for the place of a command that has ended, so that it takes none any more.</summary>
    private static readonly IDisposable s_noPlace = default(CancellationTokenRegistration);

    private Deadline? _deadline;
    private IDisposable? _placeAmongWrites;
    private long _reserved;
    private bool _isFollowing;
    private bool _hasPermit;
    private bool _hasFailed;
    private bool _isPermanent;
    private bool _hasGivenUp;

    public WaitingClient Client => client;

    public (long Time, long Place) Arrival => arrival;

    /// <summary>For the calls of the store. The first attempt has no deadline but the store's own.</summary>
    public CancellationToken Token => _deadline?.Token ?? client.Stopped;

    /// <summary>Whether the command has begun to wait. It has then been counted as a request that the storage failed.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether the command must not reach the storage any more.</summary>
    public bool IsOver => client.HasTimedOut || Token.IsCancellationRequested || client.Fence is { IsRaised: true };

    /// <summary>Whether the last failure was no outage, so that waiting would not help.</summary>
    public bool HasFailedForGood => _isPermanent;

    /// <summary>Whether the last failure was an outage that has left nothing in doubt.</summary>
    public bool MayTryAgain => _hasFailed && !_isPermanent && !_hasGivenUp && !IsOver;

    /// <summary>The lock of the transaction on its keys. It is released before a wait, so that other requests do not wait too.</summary>
    public IDisposable? Lock { get; set; }

    /// <summary>Whether the command must keep its lock while it is in doubt, because the store checks no condition.</summary>
    public bool KeepsLock { get; set; }

    /// <summary>Null for a command that only reads. That keeps no order with other connections.</summary>
    public IKeyWriter? Writer { get; set; }

    private StorageWaits Waits => client.Waits;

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

        var held = Waits.Writes.Add(writer.NamedKeys(), arrival);
        if (Interlocked.CompareExchange(ref _placeAmongWrites, held, null) is not null)
        {
            held.Dispose();
        }
    }

    /// <summary>Whether later writes of the command's keys wait for it.</summary>
    public bool HoldsPlace => _placeAmongWrites is { } place && place != s_noPlace;

    /// <summary>Whether a write of the key that has arrived earlier holds its place.</summary>
    public bool IsBehindWrite(in SessionKey key) => Waits.Writes.HasEarlier(key, arrival);

    /// <summary>Waits for the earlier writes of these keys, or until the command's own wait is over.</summary>
    /// <exception cref="OperationException">The budget has no room for a waiting command.</exception>
    public async Task FollowWritesAsync(IEnumerable<SessionKey> keys, Operation operation)
    {
        Unlock();
        ReleasePermit();
        _isFollowing = true;
        var following = Waits.Writes.WhenFirstAsync(keys, arrival, client.Stopped);

        // Behind a write that is only slow, the command does not count as waiting for the storage.
        while (!following.IsCompleted && !HasBegun && (Waits.Waiting == 0 || !TryBegin(operation)))
        {
            await following.WaitAsync(s_pause, Waits.Time).ConfigureAwait(Continuations.Quietly);
        }

        await following.WaitAsync(Token).ConfigureAwait(Continuations.Quietly);
    }

    /// <summary>Waits after the failure that was last noted. Returns true if the command shall try again now.</summary>
    /// <param name="operation">What has failed.</param>
    /// <exception cref="OperationException">The budget has no room for a waiting command.</exception>
    public async ValueTask<bool> TryAgainAsync(Operation operation)
    {
        // After the window of its fence, only the proxy can try again.
        if (!MayTryAgain || client.Fence?.Missed is not null || (!HasBegun && !TryBegin(operation)))
        {
            return GiveUp();
        }

        if (!KeepsLock)
        {
            Unlock();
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

    public void Unlock()
    {
        Lock?.Dispose();
        (Lock, KeepsLock) = (null, false);
    }

    /// <param name="isServed">Whether the storage has served the command in the end.</param>
    public void End(bool isServed)
    {
        Unlock();
        if (_deadline is not null)
        {
            Waits.End(isServed, commands);
            client.Limits.Buffers.Release(_reserved);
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
        var waited = Waits.Time.GetElapsedTime(arrival.Time);
        if (waited >= Waits.Limit)
        {
            return false;
        }

        var heldBytes = Math.Min(bytes + ((long)commands * StateBytes), (long)commands * BytesPerCommandMax);
        if (!client.Limits.Buffers.TryCover(ref _reserved, heldBytes, BytesPerCommandMax))
        {
            throw OperationException.Busy(client.Limits.BufferedBytes);
        }

        (HasBegun, _deadline) = (true, new Deadline(Waits.Limit - waited, Waits.Time, client.Stopped));
        Waits.Begin(commands);
        HoldPlace();
        for (var command = 0; command < commands; command++)
        {
            client.Requests.Count(operation, Outcome.Unavailable, waited);
        }

        return true;
    }

    /// <summary>Commands that hold a permit may wait for a lock. So one that keeps its lock waits for nobody.</summary>
    private async Task WaitAsync()
    {
        if (_hasPermit || Lock is not null)
        {
            await Task.Delay(s_pause, Waits.Time, Token);
            ReleasePermit();
        }

        if (Lock is null)
        {
            await Waits.Writes.WhenFirstAsync(Writer?.NamedKeys() ?? [], arrival, Token);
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

using Holdfast.Storage;

namespace Holdfast.Transactions.Requests;

/// <summary>
/// The client, the arrival and the locks of one or more commands on their way to the store. A transaction and its
/// commit know nothing else of their caller. Use it from one thread at a time.
/// </summary>
public abstract class Request(SessionService service, WaitingClient client)
{
    public SessionService Service => service;

    public WaitingClient Client => client;

    /// <summary>The timestamp at which its oldest command reached Holdfast.</summary>
    public long ArrivedAt { get; protected init; }

    public int CommandCount { get; protected init; } = 1;

    /// <summary>The size of the commands, which the budget has counted already.</summary>
    public long Bytes { get; protected init; }

    /// <summary>Ends a request whose client nothing stops. That is no failure of the storage.</summary>
    public CancellationToken Abandoned { get; protected init; }

    public Relaxation Relaxation { get; protected init; }

    /// <summary>True if it may take long. It then leaves the thread of each answer, which serves other clients too.</summary>
    public bool IsLong { get; protected init; }

    /// <summary>True if it finds or edits a few items of a collection, and unpacks none.</summary>
    public bool UsesFewItems { get; protected init; }

    /// <summary>True unless it only reads. It then locks the key of a large value, so that other writers wait without a copy.</summary>
    public bool MayWrite { get; protected init; }

    /// <summary>Null for a request that needs none.</summary>
    public IArbiter? Arbiter { get; set; }

    /// <summary>Its place in the queues of some keys; null for none.</summary>
    public KeyLocks.Ticket? Ticket { get; set; }

    /// <summary>Null until it begins to wait for the storage.</summary>
    public OutageWait? Outage { get; set; }

    /// <summary>The attempts that other clients have spoiled, since the start or since the last outage.</summary>
    public int Conflicts { get; set; }

    public bool IsBatch => CommandCount > 1;

    public StoreCalls Calls => new(this);

    /// <summary>For the calls of the store. The first attempt has only the store's own timeout.</summary>
    public CancellationToken Token => Outage?.Token ?? (Abandoned.CanBeCanceled ? Abandoned : client.Stopped);

    /// <summary>Whether it must not reach the storage any more.</summary>
    public bool IsStopped => client.HasGivenUp(ArrivedAt) || Outage is { Token.IsCancellationRequested: true };

    /// <summary>Whether an outage would make it wait. A write that has missed the window of its fence goes back to its proxy.</summary>
    public bool MayWait => !IsStopped && client.Fence?.Missed is null && (HasWaited || Age < client.Timeout);

    /// <summary>Whether it has begun to wait for the storage. It has then been counted as a failed request.</summary>
    public bool HasWaited => Outage is not null;

    public bool HadConflict => Conflicts > 0;

    public bool HoldsLock => Ticket is { Granted.IsCompleted: true };

    public TimeSpan Age => service.Time.GetElapsedTime(ArrivedAt);

    /// <summary>Takes the lock of a key within an attempt.</summary>
    /// <exception cref="AttemptException">Another request holds the lock.</exception>
    public void Lock(SessionKey key)
    {
        Ticket ??= new(service.Locks, [key]);
        if (!HoldsLock)
        {
            throw new AttemptException(new Attempt.Locked([key]));
        }
    }

    /// <summary>Hands the locks to a request that runs the commands of several clients.</summary>
    public void PassLockTo(Request shared)
    {
        Invariant.Check(HoldsLock && shared.Ticket is null);
        (shared.Ticket, Ticket) = (Ticket, null);
    }

    public void Unlock()
    {
        Arbiter?.Release();
        Ticket?.Dispose();
        Ticket = null;
    }

    /// <summary>Gives up the locks, and ends the wait for the storage.</summary>
    public void Release()
    {
        Unlock();
        Outage?.Dispose();
        Outage = null;
    }
}

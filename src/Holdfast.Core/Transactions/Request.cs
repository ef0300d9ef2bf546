using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Committing;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions;

/// <summary>Whether a request can share a commit with that of other clients.</summary>
public enum Sharing : byte
{
    Never,

    /// <summary>The request writes only named keys, and has no logout.</summary>
    Possible,

    /// <summary>It has the commands of several clients, each of which has its own timeout.</summary>
    Shared,
}

/// <summary>
/// An HTTP request or a batch of Redis commands, with all that lasts over its attempts: its client, its arrival, its locks and its
/// wait for the storage. Use it from one thread at a time.
/// </summary>
public abstract class Request : IDisposable
{
    /// <param name="transaction">It serves only this request until that is disposed.</param>
    protected Request(StoreGate gate, Transaction transaction, WaitingClient client)
    {
        (Gate, Transaction, Client) = (gate, transaction, client);
        transaction.Open(this);
    }

    public StoreGate Gate { get; }

    public Transaction Transaction { get; }

    public WaitingClient Client { get; }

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

    public Sharing Sharing { get; protected init; }

    /// <summary>Whether a proxy must be able to learn from the store that the request has taken effect.</summary>
    public bool NeedsReceipts { get; protected init; }

    /// <summary>The keys that the request may change, as far as its commands name them.</summary>
    public virtual IEnumerable<SessionKey> WrittenKeys => [];

    /// <summary>Null for a request that needs none.</summary>
    public IArbiter? Arbiter { get; set; }

    /// <summary>Its place in the queues of some keys; null for none.</summary>
    public KeyLocks.Ticket? Ticket { get; set; }

    /// <summary>Null until it begins to wait for the storage.</summary>
    public OutageWait? Outage { get; set; }

    /// <summary>The attempts that other clients have spoiled, since the start or since the last outage.</summary>
    public int Conflicts { get; set; }

    /// <summary>The last plan of the present attempt.</summary>
    public CommitPlan Plan { get; set; }

    /// <summary>Null until the present attempt commits, and again after the store has reported a conflict.</summary>
    public Commit? Commit { get; set; }

    /// <summary>Whether the store has reported a conflict for the commit of an earlier attempt.</summary>
    public bool WasCommitRefused { get; set; }

    /// <summary>The timestamp of the first of its <see cref="Conflicts"/>.</summary>
    public long FirstConflictAt { get; set; }

    /// <summary>Whether the runner has once suggested sharing a commit with other clients.</summary>
    public bool WasOfferedSharing { get; set; }

    /// <summary>Whether the store may have got the changes of the present attempt.</summary>
    public bool HasSentCommit => Commit is not null;

    /// <summary>What the present attempt has to commit. Its plan can demand more than its commands have.</summary>
    public Changes Changes => Plan.Changes > Transaction.Changes ? Plan.Changes : Transaction.Changes;

    public bool IsBatch => CommandCount > 1;

    public StoreCalls Calls => new(this);

    /// <summary>For the calls of the store. The first attempt has only the store's own timeout.</summary>
    public CancellationToken Token => Outage?.Token ?? (Abandoned.CanBeCanceled ? Abandoned : Client.Stopped);

    /// <summary>Whether it must not reach the storage any more.</summary>
    public bool IsStopped => Client.HasGivenUp(ArrivedAt) || Outage is { Token.IsCancellationRequested: true };

    /// <summary>Whether an outage would make it wait. A write that has missed the window of its fence goes back to its proxy.</summary>
    public bool MayWait => !IsStopped && Client.Fence?.Missed is null && (HasWaited || Age < Client.Timeout);

    /// <summary>Whether it has begun to wait for the storage. It has then been counted as a failed request.</summary>
    public bool HasWaited => Outage is not null;

    public bool HadConflict => Conflicts > 0;

    public bool HoldsLock => Ticket is { Granted.IsCompleted: true };

    public TimeSpan Age => Gate.Time.GetElapsedTime(ArrivedAt);

    /// <summary>Runs once for each attempt, so it must have no lasting effect outside the transaction.</summary>
    public abstract ValueTask RunAsync();

    /// <summary>The puts that record the replies of the last attempt, one for each connection that needs them.</summary>
    public virtual Change[] ListReceipts() => [];

    /// <summary>Describes a failure of the attempt's last call of the store.</summary>
    public StorageError ErrorOf(WriteResult failure)
    {
        var commit = Changes == Changes.Deletes ? StoreOperation.Delete : StoreOperation.Write;
        return new(
            HasSentCommit ? commit : StoreOperation.Read,
            failure,
            Transaction.Slots is [var first, ..] ? first.Key : default
        );
    }

    /// <summary>Forgets an attempt that has not taken effect, and gives back its memory.</summary>
    public void DropAttempt()
    {
        (Plan, Commit) = (default, null);
        Transaction.Clear();
    }

    /// <summary>Takes the lock of a key within an attempt.</summary>
    /// <exception cref="AttemptException">Another request holds the lock.</exception>
    public void Lock(SessionKey key)
    {
        Ticket ??= new(Gate.Locks, [key]);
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

    /// <summary>The replies of the request use the transaction's memory until now.</summary>
    public void Dispose()
    {
        Release();
        Transaction.Close(this);
    }

    /// <summary>Call this for each connection whose commands have taken effect, before their replies.</summary>
    protected void NoteUses(ConnectionPast past)
    {
        if (Transaction.Flushes is not null || (!Transaction.Slots.IsEmpty && !LogoutRule.IsLate(Age)))
        {
            past.NoteUseOfAny(Gate.Time);
            return;
        }

        foreach (var slot in Transaction.Slots)
        {
            if (slot.DroppedBy is null)
            {
                past.NoteUse(slot.Key, Gate.Time);
            }
        }
    }
}

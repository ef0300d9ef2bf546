using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Committing;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>A request with the commands that a <see cref="Runner"/> runs: an HTTP request, or a batch of Redis commands.</summary>
public abstract class Work : Request, IDisposable
{
    /// <param name="transaction">It serves only this work until that is disposed.</param>
    protected Work(Transaction transaction, WaitingClient client)
        : base(transaction.Service, client)
    {
        Transaction = transaction;
        transaction.Open(this);
    }

    public Transaction Transaction { get; }

    public Sharing Sharing { get; protected init; }

    /// <summary>Whether a proxy must be able to learn from the store that the work has taken effect.</summary>
    public bool NeedsReceipts { get; protected init; }

    /// <summary>The keys that the work may change, as far as its commands name them.</summary>
    public virtual IEnumerable<SessionKey> WrittenKeys => [];

    /// <summary>The last plan of the present attempt.</summary>
    public CommitPlan Plan { get; set; }

    /// <summary>Null until the present attempt commits, and again after the store has reported a conflict.</summary>
    public Commit? Commit { get; set; }

    /// <summary>Whether the store has reported a conflict for the commit of an earlier attempt.</summary>
    public bool WasCommitRefused { get; set; }

    /// <summary>The timestamp of the first of its <see cref="Request.Conflicts"/>.</summary>
    public long FirstConflictAt { get; set; }

    /// <summary>Whether the runner has once suggested sharing a commit with other clients.</summary>
    public bool WasOfferedSharing { get; set; }

    /// <summary>Whether the store may have got the changes of the present attempt.</summary>
    public bool HasSentCommit => Commit is not null;

    /// <summary>What the present attempt has to commit. Its plan can demand more than its commands have.</summary>
    public Changes Changes => Plan.Changes > Transaction.Changes ? Plan.Changes : Transaction.Changes;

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

    /// <summary>The replies of the work use the transaction's memory until now.</summary>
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
            past.NoteUseOfAny(Service.Time);
            return;
        }

        foreach (var slot in Transaction.Slots)
        {
            if (slot.DroppedBy is null)
            {
                past.NoteUse(slot.Key, Service.Time);
            }
        }
    }
}

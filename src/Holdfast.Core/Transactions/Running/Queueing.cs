using Holdfast.Storage;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>Decides when a work must queue up for the <see cref="KeyLocks"/>. Usually nobody holds one, and no work does.</summary>
internal static class Queueing
{
    /// <summary>The keys whose locks an attempt respects. A logout needs none, because its tombstone keeps the order.</summary>
    public static SessionKey[] KeysOf(Transaction transaction) =>
        [
            .. from slot in transaction.UsedSlots()
            where slot.Stores || (slot.Deletes && slot.Order.Leaves is null)
            select slot.Key,
        ];

    /// <summary>A write of a hot key does not even read the value while another writer has the lock.</summary>
    public static Attempt.Locked? FindLockOfNamedKeys(Work work) =>
        work.Service.Locks is { IsAnyTaken: true } locks
        && work.Sharing != Sharing.Never
        && !work.HoldsLock
        && work.WrittenKeys.Any(locks.IsTaken)
            ? new([.. work.WrittenKeys])
            : null;

    /// <summary>A write queues up behind the holder of a lock. Otherwise it could starve that holder, or overtake it in an outage.</summary>
    public static Attempt.Locked? FindLockOfChanges(Work work)
    {
        var (transaction, locks) = (work.Transaction, work.Service.Locks);
        var mustLock = transaction.CreatesWithoutCondition;
        if (
            work.HoldsLock
            || !(mustLock || locks.IsAnyTaken)
            || (transaction.Changes < Changes.Deletes && work.Service.Waits.Waiting > 0)
        )
        {
            return null;
        }

        var keys = KeysOf(transaction);
        return mustLock || keys.Any(locks.IsTaken) ? new(keys) : null;
    }
}

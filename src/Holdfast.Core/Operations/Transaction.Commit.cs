using System.Runtime.CompilerServices;
using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <content>How an attempt ends: with a commit, or with a check of what it has read.</content>
internal sealed partial class Transaction
{
    /// <summary>Whether the store has got changes that a failure may have left in effect.</summary>
    public bool HasSentCommit { get; private set; }

    /// <summary>Returns false after a conflict.</summary>
    private ValueTask<bool> TryEndAsync()
    {
        if (_hasChange || _needsCommit)
        {
            return TryCommitAsync();
        }

        return _moments <= 1 ? new(true) : AreReadsCurrentAsync();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> TryCommitAsync()
    {
        CommitNeeds.Check(service.Store, _slots.All, Relaxation);
        if (!TryPlanCommit(out var changes, out var tombstones))
        {
            return false;
        }

        HasSentCommit = true;
        var outcome = await service.CommitAsync(changes, tombstones, _needsCommit ? wait : null, wait.Client.Fences);
        await YieldIfLongAsync(hasWaited: true);
        if (outcome is Outcome.Missing or Outcome.Exists)
        {
            HasSentCommit = false;
            return false;
        }

        return outcome == Outcome.Done || !_needsCommit ? true : throw OperationException.StorageFailed(outcome);
    }

    /// <summary>Returns false if the transaction must lock its keys first.</summary>
    private bool TryPlanCommit(out Change[] changes, out List<Mark>? tombstones)
    {
        (changes, tombstones) = (new Change[int.PopCount(_flushed) + _slots.Count], null);
        var count = 0;
        for (var database = 0; _flushed >> database != 0; database++)
        {
            if (IsFlushed(database))
            {
                changes[count++] = new Change(ChangeKind.Flush, Databases.KeyOf(database, default));
            }
        }

        foreach (var slot in _slots.All)
        {
            if (!slot.IsUsed)
            {
                continue;
            }

            // Without a condition, only the lock gives a creation one winner within this instance.
            var hasConditions = service.Store.Supports(slot.Key, Need.Conditions);
            var needsLock = !hasConditions && (slot.Intent & Intent.Create) != 0;
            if (wait.Lock is null && (needsLock || service.Locks.IsTaken(slot.Key)))
            {
                return false;
            }

            wait.KeepsLock |= needsLock;
            changes[count] = slot.ToChange(hasConditions);
            service.Logouts.Plan(changes[count], count, slot.Intent, ref tombstones);
            count++;
        }

        Array.Resize(ref changes, count);
        return true;
    }

    /// <summary>If all that the commands have seen holds in one snapshot, they took effect at its moment. That works on a full disk, too.</summary>
    private async ValueTask<bool> AreReadsCurrentAsync()
    {
        List<KeySlot> seen =
        [
            .. _slots.All.ToArray().Where(slot => slot.IsUsed && service.Store.Supports(slot.Key, Need.Conditions)),
        ];
        if (seen.Count <= 1)
        {
            return true;
        }

        var snapshot = await ReadManyAsync(seen, static (_, _) => false);
        snapshot.DisposeValues();
        await YieldIfLongAsync(hasWaited: true);
        return seen.Index().All(pair => pair.Item.HoldsFor(snapshot.Entries[pair.Index]));
    }
}

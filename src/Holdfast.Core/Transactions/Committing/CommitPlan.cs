using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Paged;

namespace Holdfast.Transactions.Committing;

/// <summary>How an attempt ends: with nothing to do, with a check of its reads, or with a commit and its guards.</summary>
/// <param name="Changes">What the commit has to do. That can be more than the commands have asked for.</param>
public readonly record struct CommitPlan(CommitStep Step, Changes Changes)
{
    /// <summary>True if the commit only keeps a proxy from sending the messages twice. Its receipt must not say that they have left.</summary>
    public bool OnlyPublishes { get; private init; }

    /// <inheritdoc cref="Storage.Change.NeedsCommit"/>
    public bool NeedsCommit { get; private init; }

    /// <summary>Whether the commit stores a receipt for each proxy.</summary>
    public bool NeedsReceipts { get; private init; }

    /// <summary>The keys that the commit changes or depends on. Only for a commit, and for <see cref="CommitStep.SavePages"/>.</summary>
    public KeySlot[] Slots { get; private init; } = [];

    /// <summary>The databases that the commit flushes.</summary>
    public int[] Flushed { get; private init; } = [];

    /// <summary>The tombstones that the commit checks or leaves.</summary>
    public TombstoneGuard[] Guards { get; private init; } = [];

    /// <summary>The first rule that applies decides. This function does no I/O, reads no clock, and changes no value.</summary>
    /// <exception cref="Operations.OperationException">The changes need more than the store offers.</exception>
    public static CommitPlan For(Transaction transaction, in CommitFacts facts)
    {
        if (transaction.IsStale)
        {
            return new(CommitStep.Repeat, transaction.Changes);
        }

        // A write that finds nothing to do, as a repeated HDEL, must have the primary confirm that.
        var needsPrimary = transaction.HasReadToWrite && facts.HasReadStandby;
        var changes = needsPrimary ? AtLeastDeletes(transaction.Changes) : transaction.Changes;
        var hasPublished = transaction.UsedOutbox is { HasPublished: true };
        var mustSucceed = changes > Changes.OptionalRenewals;
        if (!mustSucceed && hasPublished && facts.NeedsReceipts)
        {
            return ForCommit(transaction, facts, Changes.Deletes) with { OnlyPublishes = true, NeedsCommit = true };
        }

        if (!mustSucceed && transaction.HasUncheckedReads)
        {
            return new(CommitStep.ConfirmCopies, changes);
        }

        return changes != Changes.None
            ? ForCommit(transaction, facts, changes) with
            {
                NeedsCommit = needsPrimary || hasPublished,
            }
            : new(transaction.Moments <= 1 ? CommitStep.Finish : CommitStep.CheckReads, changes);
    }

    private static CommitPlan ForCommit(Transaction transaction, in CommitFacts facts, Changes changes)
    {
        var slots = transaction.UsedSlots();
        foreach (var slot in slots)
        {
            slot.Recognize(transaction.Recognizer);
        }

        CommitNeeds.Check(transaction.Store, slots, transaction.Relaxation);
        if (!facts.HasSavedPages && TransactionPages.MustSave(slots, transaction.PagePolicy))
        {
            return new(CommitStep.SavePages, changes) { Slots = slots };
        }

        if (HasTooOldSave(slots, facts))
        {
            return new(CommitStep.RefuseAsTooOld, changes);
        }

        // An optional renewal may run twice. Its commit can also end in doubt, and must then not replace a later receipt.
        var (needsReceipts, isAtomic) = (
            facts.NeedsReceipts && changes > Changes.OptionalRenewals,
            transaction.Tombstones.AreAtomic
        );
        if (needsReceipts && !isAtomic)
        {
            return new(CommitStep.RefuseReceipt, changes);
        }

        int[] flushed = transaction.Flushes is { } flushes ? [.. flushes.Keys] : [];
        return new(isAtomic ? CommitStep.CommitAtOnce : CommitStep.CommitInSteps, changes)
        {
            NeedsReceipts = needsReceipts,
            Slots = slots,
            Flushed = flushed,
            Guards = isAtomic
                ? GuardPlan.ForAtomicCommit(transaction.Tombstones, slots, flushed, facts)
                : GuardPlan.ForStepwiseCommit(transaction.Tombstones, slots, facts),
        };
    }

    private static Changes AtLeastDeletes(Changes changes) => changes > Changes.Deletes ? changes : Changes.Deletes;

    private static bool HasTooOldSave(KeySlot[] slots, in CommitFacts facts)
    {
        var age = facts.Clocks.Since(facts.ArrivedAt);
        foreach (var slot in slots)
        {
            if (LogoutRule.IsTooOld(age + slot.Order.Arrival.Uncertainty) && LogoutRule.IsSave(slot, facts.IsBatch))
            {
                return true;
            }
        }

        return false;
    }
}

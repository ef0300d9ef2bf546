using Holdfast.Frameworks;
using Holdfast.Limiting;
using Holdfast.Operations;
using Holdfast.Storage;

namespace Holdfast.Transactions.Committing;

/// <summary>Refuses a transaction whose changes need more than the store offers.</summary>
internal static class CommitNeeds
{
    /// <exception cref="OperationException">The changes cannot be committed.</exception>
    public static void Check(IEntryStore store, ReadOnlySpan<KeySlot> slots, Relaxation relaxation)
    {
        var changed = 0;
        foreach (var slot in slots)
        {
            changed += slot.Change == ChangeKind.Check ? 0 : 1;
            if (slot.Change is ChangeKind.Check or ChangeKind.Renew)
            {
                continue;
            }

            if (slot.Value is { Kind: not EntryKind.Bytes })
            {
                Require(slot.Key, Need.Collections, "a hash, set, list or sorted set");
            }

            Require(slot.Key, Need.Key, "this key");
            if (slot.Dependency != Dependency.None && (relaxation & Relaxation.ReadThenWrite) == 0)
            {
                Require(slot.Key, Need.Conditions, "a script or transaction that changes a key which it has read");
            }

            // Clients race for a lock. They never race for the random id of a new session, so a read before its write is enough.
            if (
                slot.Change == ChangeKind.Put
                && slot.Order.Has(Intent.Create)
                && (slot.Session is null || !KeyNames.EndsInRandomId(Databases.NameOf(slot.Key).Span))
            )
            {
                Require(slot.Key, Need.Conditions, "SET NX for a key that is no session with a random id");
            }
        }

        if (
            changed > 1
            && (relaxation & Relaxation.KeyByKey) == 0
            && store.WhyUnsupported(default, Need.MultiKeyCommits) is { } limitation
        )
        {
            // Clients of Redis Cluster know this error.
            var refusal = Refusal.Unsupported(limitation, "a change of several keys");
            throw new OperationException(
                $"Keys in request don't hash to the same slot: {refusal.Cause}",
                Outcome.Invalid,
                refusal
            )
            {
                Code = "CROSSSLOT",
            };
        }

        void Require(SessionKey key, Need need, string asked)
        {
            if (store.WhyUnsupported(key, need) is { } reason)
            {
                throw new OperationException(reason.Explain(asked), Outcome.Invalid, Refusal.Unsupported(reason, asked));
            }
        }
    }
}

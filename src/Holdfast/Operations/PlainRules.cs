using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>What a transaction may not ask of a plain store, because that could not do it in one step.</summary>
internal static class PlainRules
{
    /// <param name="what">Has nothing that a client sent.</param>
    public static Refusal NotOnPlainKey(string what) =>
        new(
            RefusalKind.UnknownCommand,
            $"Kask's table on Cassandra cannot serve {what}",
            "Add a pattern for the key to cassandra.atomic_keys; 'holdfast status' says when one is not in force yet."
        );

    /// <exception cref="OperationException">The changes cannot be committed.</exception>
    public static void Check(IEntryStore store, IEnumerable<KeySlot> slots, Leniency leniency)
    {
        var changed = 0;
        foreach (var slot in slots)
        {
            changed += slot.Change == ChangeKind.Check ? 0 : 1;
            if (slot.Change is ChangeKind.Check or ChangeKind.Renew || !store.IsPlainKey(slot.Key))
            {
                continue;
            }

            if (slot.Current is { Kind: not EntryKind.Bytes })
            {
                throw Refuse(NotOnPlainKey("a hash, set or list"));
            }

            if (!Databases.IsPlainName(slot.Key.Utf8.Span))
            {
                throw Refuse(NotOnPlainKey("a key that is empty, has a NUL or is not UTF-8"));
            }

            if (slot.IsRead && (leniency & Leniency.ReadThenWrite) == 0)
            {
                throw Refuse(NotOnPlainKey("a script or transaction that changes a key which it has read"));
            }
        }

        if (changed > 1 && (leniency & Leniency.KeyByKey) == 0)
        {
            Refusal refusal = new(
                RefusalKind.UnknownCommand,
                "on Cassandra, a command, transaction or script changes only one key",
                "Set the application up as for Redis Cluster, or use PostgreSQL."
            );
            throw new OperationException(
                $"Keys in request don't hash to the same slot: {refusal.Cause}",
                Outcome.Invalid,
                refusal
            )
            {
                Code = "CROSSSLOT",
            };
        }
    }

    private static OperationException Refuse(Refusal refusal) =>
        new($"{refusal.Cause}. {refusal.Remedy}", Outcome.Invalid, refusal);
}

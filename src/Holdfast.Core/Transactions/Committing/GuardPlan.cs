using Holdfast.Storage;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Transactions.Committing;

/// <summary>Lists the tombstones that a commit checks or leaves. It is the part of the <see cref="CommitPlan"/> that concerns logouts.</summary>
internal ref struct GuardPlan
{
    private readonly Tombstones _tombstones;
    private readonly CommitFacts _facts;
    private TombstoneGuard[] _guards = [];
    private int _count;

    private GuardPlan(Tombstones tombstones, in CommitFacts facts)
    {
        _tombstones = tombstones;
        _facts = facts;
    }

    /// <summary>Each save has the condition that its key and its database have no later tombstone.</summary>
    /// <remarks>Checking only writes that have waited would not do: a first attempt can lie unnoticed in the socket of a frozen PostgreSQL.</remarks>
    public static TombstoneGuard[] ForAtomicCommit(Tombstones tombstones, KeySlot[] slots, int[] flushed, in CommitFacts facts)
    {
        GuardPlan plan = new(tombstones, facts);
        var saves = 0;
        foreach (var slot in slots)
        {
            var isSave = LogoutRule.IsSave(slot, facts.IsBatch);
            plan.AddKey(slot, checksWrite: isSave, slots.Length);
            saves += isSave ? 1 : 0;
        }

        plan.AddDatabases(saves == slots.Length ? slots : SavesAmong(slots, saves, facts.IsBatch), slots, flushed);
        return plan.ToArray();
    }

    /// <summary>Here a check costs a call of the store. So a save looks for its tombstone first only after its own last check has failed.</summary>
    public static TombstoneGuard[] ForStepwiseCommit(Tombstones tombstones, KeySlot[] slots, in CommitFacts facts)
    {
        GuardPlan plan = new(tombstones, facts);
        foreach (var slot in slots)
        {
            var checksWrite = facts.WasCommitRefused && LogoutRule.IsSave(slot, facts.IsBatch) && facts.IsHeldUp(slot);
            plan.AddKey(slot, checksWrite, slots.Length);
        }

        return plan.ToArray();
    }

    private static KeySlot[] SavesAmong(KeySlot[] slots, int count, bool isBatch)
    {
        var (saves, found) = (count == 0 ? [] : new KeySlot[count], 0);
        foreach (var slot in slots)
        {
            if (LogoutRule.IsSave(slot, isBatch))
            {
                saves[found++] = slot;
            }
        }

        return saves;
    }

    private static int DatabaseOf(KeySlot slot) => Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value;

    private static bool AreOfOneDatabase(KeySlot[] saves)
    {
        for (var index = 1; index < saves.Length; index++)
        {
            if (DatabaseOf(saves[index]) != DatabaseOf(saves[0]))
            {
                return false;
            }
        }

        return true;
    }

    /// <param name="checksWrite">Whether the commit looks for a logout that has arrived after the key's write.</param>
    /// <param name="keys">The number of keys in the commit.</param>
    private void AddKey(KeySlot slot, bool checksWrite, int keys)
    {
        // The last change of the key decides. So a delete and a write in one transaction are a write.
        var (order, arrival) = (slot.Order, _facts.Clocks.ArrivalOf(slot.Order.Arrival.Latest));
        var logout = slot.FinalLogout is { Protection: not Protection.LaterDelete } ? slot.FinalLogout : null;
        var isFinal = logout is not null || _tombstones.Final.Concern(slot);
        var isTimed = checksWrite || order.Leaves is not null;
        if (!isTimed && !isFinal)
        {
            return;
        }

        // The keys of a commit are usually alike, and of one database.
        _guards = _count > 0 ? _guards : new TombstoneGuard[(keys * (isTimed && isFinal ? 2 : 1)) + (checksWrite ? 1 : 0)];
        if (isTimed)
        {
            var lookBackMs =
                LogoutRule.LookBackMs(hasFoundKey: !slot.StaysMissing) + (long)order.Arrival.Uncertainty.TotalMilliseconds;
            Add(
                new(_tombstones.KeyOf(slot.Key), checksWrite ? slot.Alone : [], arrival)
                {
                    Leaves = order.Leaves,
                    Connection = _facts.Connection,
                    LookBackMs = order.Leaves is null ? 0 : lookBackMs,
                }
            );
        }

        if (isFinal)
        {
            var key = Tombstones.FinalKeyOf(slot.Key);
            Add(logout is null ? new(key, slot.Alone, arrival) : TombstoneGuard.OfFinalLogout(key, arrival, logout.Ttl));
        }
    }

    /// <summary>A flush leaves one tombstone for its database, and each save of that database checks it.</summary>
    private void AddDatabases(KeySlot[] saves, KeySlot[] slots, int[] flushed)
    {
        if (flushed.Length > 0 || !AreOfOneDatabase(saves))
        {
            var byDatabase = saves.ToLookup(DatabaseOf);
            foreach (var database in flushed.Union(byDatabase.Select(group => group.Key)))
            {
                AddDatabase(
                    database,
                    [.. byDatabase[database]],
                    flushed.Contains(database) ? LogoutRule.TombstoneAfter(slots) : null
                );
            }
        }
        else if (saves.Length > 0)
        {
            AddDatabase(DatabaseOf(saves[0]), saves, leaves: null); // the usual commit needs no lookup
        }
    }

    private void AddDatabase(int database, KeySlot[] saves, TombstoneKind? leaves) =>
        Add(
            new(Tombstones.KeyOfFlush(database), saves, _facts.Clocks.ArrivalOf(_facts.ArrivedAt))
            {
                Leaves = leaves,
                Connection = _facts.Connection,
            }
        );

    private void Add(in TombstoneGuard guard)
    {
        if (_count == _guards.Length)
        {
            Array.Resize(ref _guards, (2 * _count) + 1);
        }

        _guards[_count++] = guard;
    }

    private readonly TombstoneGuard[] ToArray() => _count == _guards.Length ? _guards : _guards[.._count];
}

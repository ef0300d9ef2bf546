using Holdfast.Sessions;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions.Logouts;

/// <summary>The commit of the embedded store and PostgreSQL: sessions, tombstones and records in one call.</summary>
/// <remarks>
/// Each plain write has the condition that its key has no later tombstone, and reads the tombstone only after a conflict.
/// Checking only writes that have waited would not do: a first attempt can lie unnoticed in the socket of a frozen PostgreSQL.
/// </remarks>
internal sealed class AtomicCommit(SessionService service, Runner runner, KeySlot[] slots, int[] flushed)
    : Commit(service, runner, slots, flushed)
{
    public override ValueTask<WriteResult> SendAsync(bool afterConflict)
    {
        foreach (var slot in Slots)
        {
            Plan(slot, checksWrite: MayDrop(slot));
        }

        PlanFlushes();
        return afterConflict || UnsentRecords is not null || Tombstones.Exists(static slot => slot.Leaves is not null)
            ? SendWithCareAsync(afterConflict)
            : SendAllAsync(records: null);
    }

    /// <summary>Flushes are rare, so only late writes look for the tombstone of their database.</summary>
    private void PlanFlushes()
    {
        var arrivedAt = Runner.ArrivedAt;
        foreach (var database in Flushed)
        {
            Tombstones.Add(
                new(Logouts.Tombstones.KeyOfFlush(database), [], ArrivalOf(arrivedAt)) { Leaves = TombstoneKind.Logout }
            );
        }

        if (Tombstones.Count > 0 && LogoutRule.IsLate(ArrivalOf(arrivedAt).Age))
        {
            var byDatabase = Slots.Where(slot => MayDrop(slot)).GroupBy(slot => Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value);
            foreach (var writes in byDatabase.Where(writes => !Flushed.Contains(writes.Key)))
            {
                Tombstones.Add(new(Logouts.Tombstones.KeyOfFlush(writes.Key), [.. writes], ArrivalOf(arrivedAt)));
            }
        }
    }

    private async ValueTask<WriteResult> SendWithCareAsync(bool afterConflict)
    {
        if (afterConflict && !await TryObeyAsync(Tombstones))
        {
            return WriteResult.Exists;
        }

        // A logout must work on a full disk, so it goes on without its tombstones and records.
        var result = await SendAllAsync(UnsentRecords);
        if (result.Status != StoreStatus.OutOfSpace || Array.Exists(Slots, slot => slot.Stores))
        {
            UnsentRecords = null;
            return result;
        }

        if (Tombstones.RemoveAll(slot => slot.Leaves is not null) > 0)
        {
            Service.Tombstones.ReportMissing(result);
        }

        return await SendAllAsync(records: null);
    }

    private ValueTask<WriteResult> SendAllAsync(List<Change>? records)
    {
        var changes = BuildChanges(spare: Tombstones.Count + (records?.Count ?? 0));
        records?.CopyTo(changes, Flushed.Length + Slots.Length);
        for (var index = 1; index <= Tombstones.Count; index++)
        {
            changes[^index] = Tombstones[^index].ToChange(Service.Tombstones.FinalTtl);
        }

        if (Array.Exists(Slots, static slot => slot.Paged is not null || slot.ChangedCollection is not null))
        {
            changes =
            [
                .. changes,
                .. Slots.Where(slot => slot.Stores).SelectMany(slot => slot.Paged?.Changes ?? []),
                .. Slots.Select(slot => slot.ChangedCollection).OfType<long>().Select(Runner.Lease.ChangeFor),
            ];
        }

        return Runner.Calls.CommitAsync(changes);
    }
}

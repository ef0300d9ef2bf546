using Holdfast.Sessions;
using Holdfast.Transactions.Paged;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions.Logouts;

/// <summary>The commit of the embedded store and PostgreSQL: sessions, tombstones, records and receipts in one call.</summary>
/// <remarks>
/// Each save has the condition that its key and its database have no later tombstone, and reads them only after a conflict.
/// Checking only writes that have waited would not do: a first attempt can lie unnoticed in the socket of a frozen PostgreSQL.
/// </remarks>
internal sealed class AtomicCommit(SessionService service, Runner runner, KeySlot[] slots, int[] flushed, Change[] receipts)
    : Commit(service, runner, slots, flushed)
{
    /// <summary>The receipt of a logout may use the disk's reserve. A larger one could use it up.</summary>
    private const int MaxReceiptBytesInReserve = 256;

    /// <inheritdoc cref="Change.CallerWaits"/>
    public bool RunnerWaits { get; init; }

    /// <summary>Null for a transaction without paged collections.</summary>
    public TransactionPages? Pages { get; init; }

    private bool OnlyRemoves => Array.TrueForAll(Slots, static slot => !slot.Stores || slot.OnlyShrinks);

    private bool LeavesTombstones => Tombstones.Exists(static slot => slot.Leaves is not null);

    public override ValueTask<WriteResult> SendAsync(bool afterConflict)
    {
        var saves = 0;
        foreach (var slot in Slots)
        {
            var isSave = IsSave(slot);
            Plan(slot, checksWrite: isSave);
            saves += isSave ? 1 : 0;
        }

        PlanFlushes(saves == Slots.Length ? Slots : Array.FindAll(Slots, IsSave));
        return afterConflict || OnlyRemoves || UnsentRecords is not null || LeavesTombstones
            ? SendWithCareAsync(afterConflict)
            : Runner.Calls.CommitAsync(ListChanges(records: null));
    }

    private static int DatabaseOf(KeySlot slot) => Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value;

    /// <summary>A flush leaves one tombstone for its database, and each save of that database checks it.</summary>
    private void PlanFlushes(KeySlot[] saves)
    {
        if (Flushed.Length > 0 || !AreOfOneDatabase(saves))
        {
            var byDatabase = saves.ToLookup(DatabaseOf);
            foreach (var database in Flushed.Union(byDatabase.Select(group => group.Key)))
            {
                PlanFlush(database, [.. byDatabase[database]]);
            }
        }
        else if (saves.Length > 0)
        {
            PlanFlush(DatabaseOf(saves[0]), saves); // the usual commit needs no lookup
        }
    }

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

    private void PlanFlush(int database, KeySlot[] saves) =>
        Tombstones.Add(
            new(Logouts.Tombstones.KeyOfFlush(database), saves, ArrivalOf(Runner.ArrivedAt))
            {
                Leaves = Flushed.Contains(database) ? LogoutRule.TombstoneAfter(Slots) : null,
                Connection = Runner.Client.Past.Id,
            }
        );

    private async ValueTask<WriteResult> SendWithCareAsync(bool afterConflict)
    {
        if (afterConflict && !await TryObeyAsync(Tombstones))
        {
            return WriteResult.Exists;
        }

        var result = await Runner.Calls.CommitAsync(ListChanges(UnsentRecords));
        if (result.Status == StoreStatus.OutOfSpace && OnlyRemoves)
        {
            return await SendOnFullDiskAsync(result);
        }

        UnsentRecords = null;
        return result;
    }

    /// <summary>
    /// Sends only what a logout needs, and lets it use the disk's reserve. If even a final tombstone finds no room, the session
    /// is still deleted, and <see cref="UnsavedTombstones"/> keeps the tombstone.
    /// </summary>
    private async ValueTask<WriteResult> SendOnFullDiskAsync(WriteResult refusal)
    {
        var hadTombstones = LeavesTombstones;
        var freesSpace = Flushed.Length > 0 || Array.Exists(Slots, static slot => slot.Change != ChangeKind.Check);
        var result = Array.Exists(receipts, receipt => !freesSpace || receipt.Value.Length > MaxReceiptBytesInReserve)
            ? refusal
            : await SendWithoutAsync(slot => slot.Leaves is not (null or TombstoneKind.Final));
        if (result.Status == StoreStatus.OutOfSpace && receipts.Length > 0)
        {
            refusal = result.Resolve is null ? refusal : result;
            return refusal.Resolve is null ? throw new AttemptException(new Attempt.NoReceipt()) : refusal;
        }

        if (result is { Status: StoreStatus.OutOfSpace } && LeavesTombstones)
        {
            refusal = result.Resolve is null ? refusal : result;
            result = await SendWithoutAsync(slot => slot.Leaves is not null);
        }

        if (hadTombstones && !LeavesTombstones)
        {
            result = await result.ThenAsync(NoteMissing, Runner.Token);
        }

        // A refusal in doubt may have taken effect and caused the conflict. A command such as LPOP must then not run again.
        return result.IsConflict() && refusal.Resolve is not null ? refusal : result;

        ValueTask<WriteResult> NoteMissing(CancellationToken _)
        {
            Service.Tombstones.NoteMissing(Slots, refusal);
            return new(WriteResult.Ok);
        }
    }

    private ValueTask<WriteResult> SendWithoutAsync(Predicate<TombstoneSlot> isOmitted)
    {
        Tombstones.RemoveAll(isOmitted);
        return Runner.Calls.CommitAsync(
            Array.ConvertAll(ListChanges(records: null), change => change with { MayUseDiskReserve = true })
        );
    }

    private Change[] ListChanges(List<Change>? records)
    {
        var changes = BuildChanges(spare: receipts.Length + Tombstones.Count + (records?.Count ?? 0));
        receipts.AsSpan().CopyTo(changes.AsSpan(Flushed.Length + Slots.Length));
        records?.CopyTo(changes, Flushed.Length + Slots.Length + receipts.Length);
        for (var index = 1; index <= Tombstones.Count; index++)
        {
            changes[^index] = Tombstones[^index].ToChange(Service.Tombstones.FinalTtl);
        }

        if (Pages is not null)
        {
            changes = [.. changes, .. Pages.ListChanges(Slots)];
        }

        if (changes.Length > 0)
        {
            changes[0] = changes[0] with { CallerWaits = RunnerWaits };
        }

        return changes;
    }
}

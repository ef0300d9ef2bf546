using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Committing;

/// <summary>The commit of the embedded store and PostgreSQL: sessions, tombstones, records and receipts in one call.</summary>
/// <remarks>The guards are conditions of that call. The commit reads the tombstones themselves only after a conflict.</remarks>
internal sealed class AtomicCommit(Request request, in CommitPlan plan, Change[] receipts) : Commit(request, plan)
{
    /// <summary>The receipt of a logout may use the disk's reserve. A larger one could use it up.</summary>
    private const int MaxReceiptBytesInReserve = 256;

    /// <inheritdoc cref="Change.CallerWaits"/>
    private readonly bool _runnerWaits = plan.Changes > Changes.OptionalRenewals;

    private readonly bool _needsCommit = plan.NeedsCommit;

    /// <summary>On a full disk, the sessions that the index ends are deleted first without its records, and then without their tombstones.</summary>
    private bool _omitsIndexRecords;
    private bool _omitsIndexTombstones;

    private bool OnlyRemoves =>
        Array.TrueForAll(Slots, static slot => !slot.Stores || slot.OnlyShrinks)
        && (IndexChanges is not { IsDemanded: true } || Request.Transaction.Changes < Changes.Writes);

    private bool LeavesTombstones =>
        Array.Exists(Guards, static guard => guard.Leaves is not null)
        || (IndexChanges is { IsDemanded: true } && !_omitsIndexTombstones);

    private bool SavesSession { get; } = Array.Exists(plan.Guards, IsOfSessionSave);

    protected override ValueTask<WriteResult> SendChangesAsync(bool afterConflict)
    {
        Ended = SavesSession ? Tombstones.Ended : Ended;
        return
            afterConflict
            || OnlyRemoves
            || UnsentRecords is not null
            || LeavesTombstones
            || !Ended.IsEmpty
            || IndexChanges is not null
            ? SendWithCareAsync(afterConflict)
            : Request.Calls.CommitAsync(ListChanges(records: null));
    }

    private static bool IsOfSessionSave(TombstoneGuard guard) => guard is { Writes: [_], IsFinal: true };

    private async ValueTask<WriteResult> SendWithCareAsync(bool afterConflict)
    {
        if (afterConflict && SavesSession)
        {
            Ended = Tombstones.Ended = await EndedLists.ReadAsync(Request.Calls.ReadRecordAsync);
        }

        if ((afterConflict || !Ended.IsEmpty) && !await TryObeyAsync(guard => afterConflict || IsOfSessionSave(guard)))
        {
            return WriteResult.Exists;
        }

        var result = await Request.Calls.CommitAsync(ListChanges(UnsentRecords));
        if (result is { Status: StoreStatus.OutOfSpace, Resolve: null } && IndexChanges is { IsDemanded: false } logins)
        {
            logins.GiveUp();
            result = await Request.Calls.CommitAsync(ListChanges(UnsentRecords));
        }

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
        _omitsIndexRecords = true;
        var freesSpace =
            Flushed.Length > 0 || IndexChanges is not null || Array.Exists(Slots, static slot => slot.Change != ChangeKind.Check);
        var result = Array.Exists(receipts, receipt => !freesSpace || receipt.Value.Length > MaxReceiptBytesInReserve)
            ? refusal
            : await SendWithoutAsync(guard => guard.Leaves is not (null or TombstoneKind.Final));
        if (result.Status == StoreStatus.OutOfSpace && receipts.Length > 0)
        {
            refusal = result.Resolve is null ? refusal : result;
            return refusal.Resolve is null ? throw new AttemptException(new Attempt.NoReceipt()) : refusal;
        }

        if (result is { Status: StoreStatus.OutOfSpace } && LeavesTombstones)
        {
            (refusal, _omitsIndexTombstones) = (result.Resolve is null ? refusal : result, true);
            result = await SendWithoutAsync(guard => guard.Leaves is not null);
        }

        if (hadTombstones && !LeavesTombstones)
        {
            result = await result.ThenAsync(NoteMissing, Request.Token);
        }

        // A refusal in doubt may have taken effect and caused the conflict. A command such as LPOP must then not run again.
        return result.IsConflict() && refusal.Resolve is not null ? refusal : result;

        ValueTask<WriteResult> NoteMissing(CancellationToken _)
        {
            Tombstones.NoteMissing(Slots, refusal);
            return new(WriteResult.Ok);
        }
    }

    private ValueTask<WriteResult> SendWithoutAsync(Predicate<TombstoneGuard> isOmitted)
    {
        Guards = Array.FindAll(Guards, guard => !isOmitted(guard));
        return Request.Calls.CommitAsync(
            Array.ConvertAll(ListChanges(records: null), change => change with { MayUseDiskReserve = true })
        );
    }

    private Change[] ListChanges(List<Change>? records)
    {
        var own = Request.Transaction.OwnChanges;
        var changes = BuildChanges(
            spare: receipts.Length + own.Length + (records?.Count ?? 0) + (SavesSession ? 1 : 0) + Guards.Length
        );
        var rest = changes.AsSpan(Flushed.Length + Slots.Length);
        receipts.CopyTo(rest);
        own.CopyTo(rest[receipts.Length..]);
        records?.CopyTo(rest[(receipts.Length + own.Length)..]);
        if (SavesSession)
        {
            changes[^(Guards.Length + 1)] = Ended.ToCheck();
        }

        for (var index = 1; index <= Guards.Length; index++)
        {
            changes[^index] = Guards[^index].ToChange();
        }

        if (Request.Transaction.UsedPages is { } pages)
        {
            changes = [.. changes, .. pages.ListChanges(Slots)];
        }

        if (IndexChanges?.Complete() is { } edit)
        {
            // The session's own guard can have the same tombstone, and a commit has one change for each key.
            var tombstones = _omitsIndexTombstones ? [] : edit.ListTombstones();
            var stale = tombstones.ConvertAll(put => put.Key).ToHashSet();
            changes =
            [
                .. Array.FindAll(changes, change => !stale.Contains(change.Key)),
                .. _omitsIndexRecords ? [] : (Change[])[.. edit.ListRecordChanges(), .. edit.ListHistory()],
                .. tombstones,
                .. edit.ListDeletes(),
            ];
        }

        if (changes.Length > 0)
        {
            changes[0] = changes[0] with { CallerWaits = _runnerWaits, NeedsCommit = _needsCommit };
        }

        return changes;
    }
}

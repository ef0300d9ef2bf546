using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions.Indexing;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Transactions.Committing;

/// <summary>The commit of Cassandra, and of a move that forwards: tombstones and sessions in separate calls.</summary>
/// <remarks>
/// A logout writes its tombstone, and then deletes. A late write takes its timestamp or its row's version, and then looks for the
/// tombstone. If it finds none, the delete is still to come, and wins.
/// <para>
/// A write cannot simply take its arrival as its timestamp. It would lose to an earlier DEL of the same pipeline, and to a lost
/// attempt within the proxy's window. Atomic rows have no timestamps, and would still need the tombstone.
/// </para>
/// </remarks>
internal sealed class StepwiseCommit(Request request, in CommitPlan plan) : Commit(request, plan)
{
    /// <summary>After so many, a login goes on without its row.</summary>
    private const int RetriesOfIndex = 4;

    private bool IsFinalLogout => Array.Exists(Guards, guard => guard.Leaves == TombstoneKind.Final);

    protected override ValueTask<WriteResult> SendChangesAsync(bool afterConflict) =>
        IndexChanges is { } index ? SendIndexFirstAsync(index) : SendSlotsAsync();

    /// <summary>A row without its session does no harm, so the index goes first. Each of its records can be written twice.</summary>
    private async ValueTask<WriteResult> SendIndexFirstAsync(IndexChanges index)
    {
        var edit = index.Complete();
        foreach (var change in edit.ListRecordChanges().Where(change => change.Kind != ChangeKind.Check))
        {
            var result = await Request.Calls.CommitAsync([change]) with { Resolve = null };
            if (
                result.IsConflict()
                || (result.IsOutage() && index.IsDemanded)
                || (result.Status != StoreStatus.Ok && Slots is [] && edit.ListDeletes() is [])
            )
            {
                return result;
            }

            // Logins of one user compete for the record, and Cassandra can answer the loser with a timeout.
            if (result.IsOutage() && Request.Conflicts < RetriesOfIndex)
            {
                return WriteResult.Exists;
            }

            if (result.Status != StoreStatus.Ok)
            {
                index.GiveUp();
                break;
            }
        }

        // As for any logout, the tombstones come before the deletes, and a full disk does not stop the deletes.
        UnsentRecords = [.. UnsentRecords ?? [], .. edit.ListHistory()];
        foreach (var change in (Change[])[.. edit.ListTombstones(), .. edit.ListDeletes()])
        {
            var result = await Request.Calls.CommitAsync([change]) with { Resolve = null };
            if (
                index.IsDemanded
                && result.Status != StoreStatus.Ok
                && (result.Status, change.Kind) != (StoreStatus.OutOfSpace, ChangeKind.Put)
            )
            {
                return result;
            }
        }

        return Slots is [] ? WriteResult.Ok : await SendSlotsAsync();
    }

    private ValueTask<WriteResult> SendSlotsAsync()
    {
        foreach (var slot in Slots)
        {
            slot.Pin(); // the store can run a last check after the request has timed out
        }

        foreach (var slot in Slots)
        {
            if (
                slot is { Change: ChangeKind.Put, Session: { } session }
                && slot.Order.Has(Intent.Create)
                && Tombstones.Final.ProtectionOf(slot.Key, session) == Protection.LaterDelete
            )
            {
                return CreateAndConfirmAsync(slot.Key, slot.ExpiresAtMs);
            }
        }

        return SendAllAsync();
    }

    private ValueTask<WriteResult> SendAllAsync() => Guards.Length == 0 ? SendSessionsAsync() : SendInStepsAsync();

    /// <summary>A delete with a timestamp in the future discards a write, and no read shows that delete. So a creation reads its key back.</summary>
    /// <exception cref="OperationException">The store has discarded the write.</exception>
    private async ValueTask<WriteResult> CreateAndConfirmAsync(SessionKey key, long expiresAtMs)
    {
        const string Discarded = "a final logout has ended the session with this id, so nothing was stored: draw a new id";
        return await (await SendAllAsync()).ThenAsync(
            async _ =>
                await ReadAsync(key) is { Status: not StoreStatus.NotFound } read ? read
                : expiresAtMs != 0 && expiresAtMs <= Store.NowMs + TimeSpan.MillisecondsPerSecond ? WriteResult.Ok
                : throw new OperationException(Discarded, Outcome.Overtaken),
            Request.Token
        );
    }

    private async ValueTask<WriteResult> SendInStepsAsync()
    {
        if (!await TryObeyAsync(guard => guard.Writes.Length > 0))
        {
            return WriteResult.Exists;
        }

        if (await SendAsync(guard => guard is { IsRemoved: true, Found: not null }) is { Status: not StoreStatus.Ok } notRemoved)
        {
            return notRemoved;
        }

        // A script or MULTI that has read its keys may decide otherwise after a conflict. So its tombstones follow its commit.
        if (Array.Exists(Slots, slot => slot.Order.Has(Intent.Look)))
        {
            var committed = await UndoAfterFinalLogoutAsync(await SendSessionsAsync());
            return await committed.ThenAsync(
                async _ => ResultOfLogout(await SendAsync(guard => guard.Leaves is not null)),
                Request.Token
            );
        }

        var left = await SendAsync(guard => guard.Leaves is not null);
        if (left.IsOutage() && Request.MayWait)
        {
            // Other replicas hold the tombstone than the session. If only those are down, the logout does not wait for them.
            if (IsFinalLogout || (await ReadAsync(Slots[0].Key)).IsOutage())
            {
                return left;
            }

            left = await SendAsync(guard => guard.Leaves is not null);
        }

        var result = await UndoAfterFinalLogoutAsync(await SendSessionsAsync());
        return await result.ThenAsync(_ => new(ResultOfLogout(left)), Request.Token);
    }

    /// <summary>The result of a logout whose delete has succeeded. Only a final one fails for its tombstone, and not on a full disk.</summary>
    private WriteResult ResultOfLogout(WriteResult tombstone)
    {
        if (tombstone.Status != StoreStatus.Ok)
        {
            Tombstones.NoteMissing(Slots, tombstone);
        }

        return IsFinalLogout && tombstone.Status != StoreStatus.OutOfSpace ? tombstone : WriteResult.Ok;
    }

    /// <summary>A tombstone can be written twice, so a failure leaves nothing in doubt.</summary>
    private async ValueTask<WriteResult> SendAsync(Predicate<TombstoneGuard> isDue)
    {
        var changes = Array.FindAll(Guards, isDue).Select(guard => guard.ToChange() with { Condition = Condition.Always });
        return changes.ToArray() is [_, ..] due ? await Request.Calls.CommitAsync(due) with { Resolve = null } : WriteResult.Ok;
    }

    private ValueTask<WriteResult> SendSessionsAsync()
    {
        var changes = BuildChanges();
        for (var index = 1; index <= Slots.Length; index++)
        {
            if (Slots[^index] is { DroppedBy: null } write && LogoutRule.IsSave(write, Request.IsBatch))
            {
                changes[^index] = changes[^index] with
                {
                    LastCheck = (store, key, token) => FindLogoutAsync(write, store, key, token),
                };
            }
        }

        return Request.Calls.CommitAsync(changes);
    }

    /// <summary>Returns null unless a logout has overtaken the write. After a conflict, the next attempt splits or refuses it.</summary>
    private async ValueTask<WriteResult?> FindLogoutAsync(
        KeySlot write,
        IEntryStore store,
        SessionKey key,
        CancellationToken token
    )
    {
        if (!CommitFacts.Read(Request).IsHeldUp(write))
        {
            return null;
        }

        var read = await store.ReadAsync(Tombstones.KeyOf(key), token).ConfigureAwait(false);
        using var value = read.Entry?.Value;
        if (value is null)
        {
            return read.Status == StoreStatus.NotFound ? null : read.Result;
        }

        var tombstone = Tombstone.Decode(value.ToMemory().Span);
        var verdict = Judge(write, tombstone);
        if (verdict == Verdict.Drop && !Request.IsBatch)
        {
            write.DroppedBy = tombstone.Kind;
            return WriteResult.Ok;
        }

        return verdict == Verdict.Store ? null : WriteResult.Exists;
    }

    /// <summary>A final logout must hold whatever the clocks say. So a write looks for that tombstone again, and then deletes its value.</summary>
    /// <param name="written">The result of the writes. Even a failed one may have taken effect.</param>
    private async ValueTask<WriteResult> UndoAfterFinalLogoutAsync(WriteResult written)
    {
        foreach (
            var guard in written.IsConflict()
                ? []
                : Array.FindAll(Guards, guard => guard is { IsFinal: true, Writes: [{ DroppedBy: null }] })
        )
        {
            var read = await Request.Calls.ReadAsync(guard.Key);
            var step = read.Result;
            if (guard.After(read.Entry, nowMs: 0).Found is { } tombstone && IsStopped(guard.Writes[0], tombstone))
            {
                step = await Request.Calls.CommitAsync([new(ChangeKind.Delete, guard.Writes[0].Key)]);
                guard.Writes[0].DroppedBy = step.Status == StoreStatus.Ok && written.Resolve is null ? TombstoneKind.Final : null;
            }

            if (written.Status == StoreStatus.Ok && step.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
            {
                return step.InDoubt(_ => UndoAfterFinalLogoutAsync(written));
            }
        }

        return written.Resolve is { } resolve
            ? written.InDoubt(async token => await UndoAfterFinalLogoutAsync(await resolve(token)))
            : written;
    }

    private async ValueTask<WriteResult> ReadAsync(SessionKey key)
    {
        var read = await Request.Calls.ReadAsync(key);
        read.Entry?.Value.Dispose();
        return read.Result;
    }
}

using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions;

/// <content>The deletes, logouts and flushes of a transaction.</content>
public sealed partial class Transaction
{
    /// <summary>The record of each database that the attempt flushes; null for none.</summary>
    public SortedList<int, KeyRecord>? Flushes { get; private set; }

    /// <summary>Changes of Holdfast's own records, which an atomic commit takes along.</summary>
    public Change[] OwnChanges { get; set; } = [];

    /// <summary>Returns whether the key had an entry. On a store without conditions it reads nothing, and returns true.</summary>
    /// <remarks>
    /// A key that seems missing gets its delete too. It could come back: after a crash with the later expiry of a renewal, from a write
    /// that has failed, or by a failover that undoes an earlier delete.
    /// </remarks>
    /// <param name="isRenamed">True if the value goes to another key. That sends no event <c>del</c>.</param>
    /// <param name="endsSession">True if the delete is a logout where the key is a session.</param>
    public async ValueTask<bool> DeleteAsync(SessionKey key, bool isRenamed = false, bool endsSession = false)
    {
        if (IsTooLong(key))
        {
            return false;
        }

        var slot = SlotOf(key);
        try
        {
            await (endsSession && MayEndSession(key) ? LookBeforeDeleteAsync(slot) : default);
            if (store.Supports(key, Need.Conditions) && !await ExistsAsync(key))
            {
                // If changes are applied one by one, a further one could meet a key that another client has created meanwhile.
                if (store.Supports(Need.MultiKeyCommits))
                {
                    slot.KeepMissing();
                }

                Require(slot.StaysMissing || store.Traits.MayReadUnconfirmed ? Changes.Deletes : Changes.None);
                return false;
            }
        }
        catch (AttemptException read) when (read.Attempt is Attempt.Refused { Error.Result.IsDamaged: true } && _slots.Count == 1)
        {
            // A delete is the remedy for a damaged entry.
        }

        Delete(slot);
        slot.NoteRenamed(isRenamed);
        if (!isRenamed)
        {
            NoteDelete(key);
        }

        return true;
    }

    /// <summary>As <see cref="DeleteAsync"/>, for a TTL of zero. That is a logout only if the key is a session.</summary>
    public async ValueTask<bool> ExpireNowAsync(SessionKey key)
    {
        var existed = await DeleteAsync(key, endsSession: true);
        if (_slots.Find(key) is { } slot)
        {
            LogOutIfFinal(slot);
        }

        return existed;
    }

    /// <summary>As <see cref="DeleteAsync"/>, for a client that asks for the delete of this very key.</summary>
    /// <remarks>
    /// A missing key gets its tombstone too, because the first write of a session can be the slow one. It gets its delete too, if its
    /// write can still be on the way from another data centre.
    /// </remarks>
    /// <param name="returnsString">True if the client gets the string that it deletes.</param>
    public async ValueTask<bool> LogOutAsync(SessionKey key, bool isRenamed = false, bool returnsString = false)
    {
        if (IsTooLong(key))
        {
            return false;
        }

        var slot = SlotOf(key);
        var valueRead = slot.Value?.Kind ?? (returnsString ? EntryKind.Bytes : null);
        var hasRead = returnsString || isRenamed || (slot.Order.Has(Intent.Look) && slot.Dependency >= Dependency.Value);

        // A store without conditions deletes in any case. This read only makes the reply right, and the commit does not depend on it.
        await (store.Supports(key, Need.Conditions) ? default : PeekAsync(slot));
        var isMissing = slot.IsMissing is true;
        var existed = await DeleteAsync(key, isRenamed, endsSession: true);
        if (!existed && store.Traits.MayLag)
        {
            Delete(slot);
            slot.ForgetDeletion();
        }

        var unlocks = slot.Order.Has(Intent.Unlock) && _slots.Count == 1;
        if (unlocks)
        {
            slot.ForgetDeletion(); // a lock needs no history
            slot.PlanFinalLogout(null);
        }

        NoteLogout(slot, unlocks ? null : LogoutRule.TombstoneOfDelete(slot, drains: hasRead && valueRead != EntryKind.Bytes));
        return existed && !isMissing;
    }

    /// <summary>A logout whose client does not learn whether the key existed. It reads the key only for the event <c>del</c>, or to tell a session.</summary>
    public async ValueTask LogOutWithoutCountAsync(SessionKey key, TombstoneKind tombstone = TombstoneKind.Logout)
    {
        if (broker.Events.Classes.SendsDel)
        {
            await DeleteAsync(key, endsSession: true);
        }
        else
        {
            try
            {
                await (MayEndSession(key) ? LookBeforeDeleteAsync(SlotOf(key)) : default);
            }
            catch (AttemptException read) when (read.Attempt is Attempt.Refused { Error.Result.IsDamaged: true })
            {
                // A delete is the remedy for a damaged entry.
            }

            Delete(SlotOf(key));
        }

        NoteLogout(SlotOf(key), tombstone);
    }

    /// <summary>Says that the client has already sent the next save of a key. As within one commit, a delete is then no logout.</summary>
    public void ExpectSave(SessionKey key)
    {
        if (_slots.Find(key) is { FinalLogout: null } slot)
        {
            slot.LeaveNoTombstone();
        }
    }

    /// <param name="keys">The number of its keys, for the history; null if that is unknown.</param>
    public void Flush(int database, long? keys)
    {
        _effect.Done |= Operation.Delete;
        (Flushes ??= []).TryAdd(database, new(RecordKind.Flushed, NowMs) { By = _command.Requester.Origin, Keys = keys });
        Require(Changes.Deletes);
        foreach (var slot in SlotsIn(database).Where(slot => slot.Exists)) // a watch of a missing key holds
        {
            Delete(slot);
            slot.ForgetDeletion();
        }
    }

    public bool IsFlushed(int database) => Flushes?.ContainsKey(database) is true;

    private void NoteLogout(KeySlot slot, TombstoneKind? tombstone)
    {
        slot.NoteLogout(tombstone, _command.Arrival);
        Require(Changes.Deletes);
    }

    private void Delete(KeySlot slot)
    {
        _effect.Done |= Operation.Delete;
        Change(slot, ChangeKind.Delete, value: null, expiresAtMs: 0, Changes.Deletes);
    }

    private void NoteDelete(SessionKey key)
    {
        if (broker.Events.Classes.SendsDel)
        {
            Outbox.QueueDelete(key);
        }
    }
}

using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Transactions;

/// <content>What a transaction notes about sessions, so that their logouts are final.</content>
public sealed partial class Transaction
{
    /// <summary>Call this after a command has read a key as a page reads its session.</summary>
    /// <remarks>Where the id of an ended session is used again, this read tells the next login from a slow page.</remarks>
    public void NoteLoaded(SessionKey key)
    {
        if (_command.Requester.Notes is not { } notes)
        {
            return;
        }

        if (
            _slots.Find(key) is { Exists: true, Value: { } value }
            && tombstones.OfPages.Recognize(key, ValueView.Of(value)) is not null
        )
        {
            notes.NoteLoaded(key, store.NowMs + store.State.ClockErrorMs());
        }
        else
        {
            notes.Forget(key);
        }
    }

    /// <summary>Whether a final logout would drop a write of this value.</summary>
    public async ValueTask<bool> IsLoggedOutAsync(SessionKey key, ValueView value)
    {
        var loadedAtMs = _command.Requester.Notes?.LoadedAtMs(key);
        if (
            recognizer.Recognize(key, value) is not { } session
            || !tombstones.Final.LooksForTombstone(key, session)
            || _slots.Find(key)?.Order.Has(Intent.Create) is true
        )
        {
            return false;
        }

        var name = Tombstones.FinalKeyOf(key);
        var found = (await Calls.ReadRecordAsync(name)).Bytes is { } stored
            ? Tombstone.Decode(stored)
            : tombstones.Unsaved.Find(name);
        return Tombstones.Latest(found, await tombstones.Ended.FindAsync(Calls.ReadRecordAsync, key)) is { } tombstone
            && tombstones.Final.Stops(tombstone, session, loadedAtMs);
    }

    private bool MayEndSession(SessionKey key) => tombstones.Final.IsOn && recognizer.MayBeSession(key);

    /// <summary>Call this before a delete. It reads the value, because that tells whether the delete is the logout of a session.</summary>
    /// <remarks>The commit does not depend on this read, so a busy session cannot hold up its own logout.</remarks>
    private async ValueTask LookBeforeDeleteAsync(KeySlot slot)
    {
        _command.Requester.Notes?.Forget(slot.Key);
        NoteOwnersBeforeDelete(slot);

        // A listed prefix needs no value. On Kask's table, the read would be a further round trip, so an unmistakable key suffices too.
        var byKey = recognizer.Recognize(slot.Key, ValueView.Unknown);
        var isSure = byKey is { Reuse: IdReuse.Never, IsCertain: true, Framework.LendsKeys: false };
        if (byKey is { IsListed: true } || (isSure && !store.Supports(slot.Key, Need.Conditions)))
        {
            NoteEnd(slot, ValueView.Unknown);
            return;
        }

        await PeekAsync(slot);
        NoteOwnersBeforeDelete(slot);
        if (slot.Exists && !IsFlushed(slot))
        {
            NoteEnd(slot, ValueView.Of(slot.Value));
        }
        else if (isSure && store.Traits.MayLag)
        {
            NoteEnd(slot, ValueView.Unknown); // its write can still be on the way from another data centre
        }

        // A bulk delete must not keep all its values in memory.
        if (slot is { Change: ChangeKind.Check, Dependency: < Dependency.Value, Value: { Edited: null } value })
        {
            Hold(-value.Size);
            slot.ForgetValue();
        }
    }

    /// <summary>Makes the delete of the slot final if this value is a session.</summary>
    private void NoteEnd(KeySlot slot, in ValueView value)
    {
        var session = recognizer.Recognize(slot.Key, value);

        // A tombstone drops nothing but sessions. So it does no harm to a hash that is not in memory, and that may be one.
        session ??= value is { Shape: ValueShape.Hash, Fields: null } ? new(UnknownFramework.Row, IsCertain: false, value) : null;
        slot.PlanFinalLogout(session is null ? null : tombstones.PlanLogout(slot.Key, session.Value));
    }

    private void LogOutIfFinal(KeySlot slot)
    {
        if (slot.FinalLogout is not null)
        {
            NoteLogout(slot, LogoutRule.TombstoneAfter([slot]));
        }
    }
}

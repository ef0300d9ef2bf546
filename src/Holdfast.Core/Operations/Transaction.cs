using Holdfast.Operations.Waiting;
using Holdfast.Sessions;
using Holdfast.Telemetry.Writers;
using Holdfast.Values;

namespace Holdfast.Operations;

/// <summary>
/// Reads entries, collects changes, and commits them if what it has seen still holds. It serves one command, several that share a commit, a
/// queue of commands, or a script. Use it from one thread at a time.
/// </summary>
/// <remarks>
/// The first attempt takes no lock, so a simple read or write is one call of the store. Limits and failures of the storage end it with an
/// <see cref="OperationException"/>. This file has the changes, and the memory.
/// </remarks>
/// <param name="borrowedBytes">The size of the requests, which the budget has counted already.</param>
internal sealed partial class Transaction(SessionService service, long borrowedBytes, StorageWait wait)
    : IMemoryMeter,
        IDisposable
{
    /// <summary>A slot, its value, its change, and their places in the dictionary and the commit.</summary>
    private const int SlotBytes = 400;

    private KeySlots _slots;
    private int _flushed; // a bit for each database
    private long _heldBytes;
    private long _writtenBytes;
    private long _replyBytes;
    private long _reserved;
    private bool _hasChange;
    private bool _needsCommit;
    private bool _hasDelete;
    private CommandEffect _effect;
    private Operation _doneBefore;

    public SessionService Service => service;

    public StorageWait Wait => wait;

    public StoreCalls Calls => new(service, wait);

    /// <summary>The one time of all commands of an attempt.</summary>
    public long NowMs { get; private set; }

    /// <summary>What the attempt has asked of its keys so far.</summary>
    public Operation Done => _doneBefore | _effect.Done;

    /// <summary>The memory of what the attempt has read.</summary>
    public long HeldBytes => _heldBytes;

    public Relaxation Relaxation { get; init; }

    /// <summary>Returns what was done since the last call, and begins anew.</summary>
    public CommandEffect EndCommand()
    {
        var effect = _effect;
        (_doneBefore, _effect) = (Done, default);
        return effect;
    }

    /// <summary>Replaces what the key has. An expiry in the past deletes it. Call this after each edit of a value, too.</summary>
    /// <param name="expiresAtMs">0 for never.</param>
    public void Put(SessionKey key, EntryValue value, long expiresAtMs, Intent intent = Intent.None)
    {
        if (service.Limits.KeyBytes.Refuses(Databases.NameOf(key).Length))
        {
            throw OperationException.TooLong("key", service.Limits.KeyBytes);
        }

        CheckValueSize(value.Size);
        _effect.Done |= Operation.Write;
        var slot = SlotOf(key);
        slot.Intent |= intent;
        _effect.Written += IsOver(expiresAtMs) ? default : WriteTally.One(value.Size, isNew: slot.IsMissing);
        Change(slot, ChangeKind.Put, value, expiresAtMs);
    }

    /// <inheritdoc cref="Put(SessionKey, EntryValue, long, Intent)"/>
    /// <param name="bytes">Must not change until the transaction is disposed.</param>
    public void Put(SessionKey key, ReadOnlyMemory<byte> bytes, long expiresAtMs, Intent intent = Intent.None) =>
        Put(key, new StringValue(bytes, this), expiresAtMs, intent);

    /// <summary>Gives another expiry to an entry that <see cref="ReadAsync"/> has found. One in the past deletes it.</summary>
    /// <param name="isOptional">True if the client must get the value that it read, even if the renewal fails.</param>
    /// <param name="isAbsolute">True if the client has named the time, and not a TTL.</param>
    public void Renew(SessionKey key, long expiresAtMs, bool isOptional = false, bool isAbsolute = false)
    {
        var slot = SlotOf(key);
        var neededCommit = _needsCommit;
        DependOn(slot, Dependency.Expiry);
        slot.IsExpiryAbsolute = isAbsolute;
        _effect.Done |= Operation.Renew;
        Change(slot, slot.Change == ChangeKind.Put ? ChangeKind.Put : ChangeKind.Renew, slot.Value, expiresAtMs);
        _needsCommit = neededCommit || !isOptional || IsOver(expiresAtMs);
        if (IsOver(expiresAtMs))
        {
            NoteDelete(key);
        }
    }

    /// <summary>Returns whether the key had an entry. A store without conditions is not asked, so that a logout needs no read. The answer is then true.</summary>
    /// <remarks>
    /// A key that seems missing gets its delete too. It could come back: after a crash with the later expiry of a renewal, from a write
    /// that has failed, or by a failover that undoes an earlier delete.
    /// </remarks>
    /// <param name="isRenamed">True if the value goes to another key. That is no event <c>del</c>.</param>
    public async ValueTask<bool> DeleteAsync(SessionKey key, bool isRenamed = false)
    {
        if (IsTooLong(key))
        {
            return false;
        }

        _hasDelete = true;
        if (service.Store.Supports(key, Need.Conditions) && !await ExistsAsync(key))
        {
            // If changes are applied one by one, a further one could meet a key that another client has created meanwhile.
            var staysMissing = SlotOf(key).StaysMissing = service.Store.Supports(Need.MultiKeyCommits);
            _needsCommit |= staysMissing || service.Store.Capabilities.MayReadUnconfirmed;
            return false;
        }

        var slot = SlotOf(key);
        Delete(slot);
        slot.IsRenamed = isRenamed;
        if (!isRenamed)
        {
            NoteDelete(key);
        }

        return true;
    }

    /// <summary>As <see cref="DeleteAsync"/>, for a client that asks for the delete of this very key.</summary>
    /// <remarks>
    /// A missing key gets its logout tombstone too, because the first write of a session can be the slow one. It gets its delete too, if its
    /// write can still be on the way from another data centre.
    /// </remarks>
    public async ValueTask<bool> LogOutAsync(SessionKey key, bool isRenamed = false)
    {
        if (IsTooLong(key))
        {
            return false;
        }

        if (service.Logouts.Covers(key))
        {
            SlotOf(key).Intent |= Intent.LogOut;
            _needsCommit = true;
        }

        var existed = await DeleteAsync(key, isRenamed);
        if (!existed && service.Store.Capabilities.MayLag)
        {
            Delete(SlotOf(key));
        }

        return existed;
    }

    public void Flush(int database)
    {
        _effect.Done |= Operation.Delete;
        _flushed |= 1 << database;
        _needsCommit = true;
        foreach (var slot in SlotsIn(database).Where(slot => slot.Exists)) // a watch of a missing key holds
        {
            Delete(slot);
        }
    }

    public bool IsFlushed(int database) => (_flushed & (1 << database)) != 0;

    public IEnumerable<KeySlot> SlotsIn(int database) =>
        _slots.All.ToArray().Where(slot => Databases.DatabaseOf(slot.Key.Utf8.Span) == database);

    /// <summary>Call this before a large value is built.</summary>
    public void CheckValueSize(long bytes)
    {
        if (service.Limits.CommandValueBytes.Refuses(bytes))
        {
            throw OperationException.TooLong("value", service.Limits.CommandValueBytes, Outcome.ValueTooLarge);
        }
    }

    /// <summary>Counts memory in the budget that the work keeps until the attempt ends.</summary>
    public void Hold(long bytes)
    {
        _heldBytes += bytes;
        Cover();
    }

    /// <summary>Makes sure that the budget has room for the replies. Before the commit, so that no change loses its reply.</summary>
    public void CoverReplies(long bytes)
    {
        _replyBytes = bytes;
        Cover();
    }

    /// <summary>Hands a part of the reservation in the budget to the caller, who releases it when a reply has left.</summary>
    public long TakeReservation(long maxBytes)
    {
        var taken = Math.Min(_reserved, maxBytes);
        _reserved -= taken;
        return taken;
    }

    public void Dispose() => Clear();

    private void Cover()
    {
        var bytes = Math.Max(_replyBytes, _heldBytes + Math.Max(0, _writtenBytes - borrowedBytes));
        if (!service.Limits.Buffers.TryCover(ref _reserved, bytes))
        {
            throw OperationException.Busy(service.Limits.BufferedBytes);
        }
    }

    private bool IsOver(long expiresAtMs) => expiresAtMs != 0 && expiresAtMs <= NowMs;

    private bool IsTooLong(SessionKey key) => Databases.NameOf(key).Length > service.Limits.KeyBytes.Most;

    private KeySlot SlotOf(SessionKey key)
    {
        if (_slots.Find(key) is not { } slot)
        {
            Hold(_slots.Count == 0 ? 0 : SlotBytes);
            _slots.Add(slot = new KeySlot(key));
        }

        return slot;
    }

    private void Delete(KeySlot slot)
    {
        _effect.Done |= Operation.Delete;
        Change(slot, ChangeKind.Delete, value: null, expiresAtMs: 0);
    }

    private void Change(KeySlot slot, ChangeKind kind, EntryValue? value, long expiresAtMs)
    {
        (slot.Change, slot.Value, slot.ExpiresAtMs) = IsOver(expiresAtMs)
            ? (ChangeKind.Delete, null, 0)
            : (kind, value, expiresAtMs);
        var writtenBytes = slot.Change == ChangeKind.Put ? value!.Size : 0;
        _writtenBytes += writtenBytes - slot.WrittenBytes;
        slot.WrittenBytes = writtenBytes;
        _hasChange = _needsCommit = true;
        Cover();
    }

    /// <summary>Drops all that the attempt has read and changed, and gives back its memory.</summary>
    private void Clear()
    {
        foreach (var slot in _slots.All)
        {
            slot.ReleaseValue();
        }

        _slots = default;
        _expected?.Clear();
        (_flushed, _heldBytes, _writtenBytes, _replyBytes, _moments) = (0, 0, 0, 0, 0);
        (_messages, _audience, Subscriptions) = (null, null, null);
        _isStale = _hasChange = _needsCommit = _hasDelete = _hasPublished = false;
        service.Limits.Buffers.Release(TakeReservation(long.MaxValue));
    }
}

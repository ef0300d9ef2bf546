using System.Runtime.CompilerServices;
using Holdfast.Operations.Waiting;
using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>
/// Reads entries, collects changes, and commits them if nothing that it read has changed. Otherwise it runs again. It serves one command, a
/// queue of commands, or a script. Use it from one thread at a time.
/// </summary>
/// <remarks>
/// The first attempt takes no lock, so a plain read or write is one call of the store. After a conflict, the transaction takes turns with the
/// others of this instance. While the storage is away, it waits and runs again. Limits and all other failures of the storage end it with an
/// <see cref="OperationException"/>.
/// </remarks>
/// <param name="borrowedBytes">The size of the request, which the budget has counted already.</param>
internal sealed partial class Transaction(SessionService service, long borrowedBytes, StorageWait wait) : IDisposable
{
    /// <summary>A slot, its item, its change, and their places in the dictionary and the commit.</summary>
    private const int SlotBytes = 400;

    private readonly Dictionary<SessionKey, KeySlot> _slots = [];
    private int _flushed; // a bit for each database
    private long _heldBytes;
    private long _writtenBytes;
    private long _reserved;
    private bool _isStale;
    private bool _needsCommit;
    private bool _hasDelete;

    public SessionService Service => service;

    public StorageWait Wait => wait;

    public StoreCalls Calls => new(service, wait);

    /// <summary>The one time of all commands of an attempt.</summary>
    public long NowMs { get; private set; }

    /// <summary>What the attempt has asked of the store so far.</summary>
    public Operation Done { get; private set; }

    /// <summary>Whether any read has found an entry.</summary>
    public bool HasFound { get; private set; }

    /// <summary>Counts only on a plain store.</summary>
    public Leniency Leniency { get; set; }

    /// <summary>Returns null for a missing key. A key beyond the limit is missing too, because keys come from cookies.</summary>
    public ValueTask<Item?> ReadAsync(SessionKey key) => FindAsync(key, needsValue: true);

    /// <summary>As <see cref="ReadAsync"/>, but it keeps no value in memory.</summary>
    public async ValueTask<bool> ExistsAsync(SessionKey key) => await FindAsync(key, needsValue: false) is not null;

    /// <summary>The version and the end that the store has for a key; null for nothing.</summary>
    public async ValueTask<(long Version, long EndsAtMs)?> ReadStampAsync(SessionKey key) =>
        await ExistsAsync(key) && _slots[key].Basis is { } basis ? (basis.Version, basis.EndsAtMs) : null;

    /// <summary>Replaces what the key has. An end in the past deletes it.</summary>
    /// <param name="bytes">Must not change until the transaction is disposed.</param>
    public void Put(SessionKey key, EntryKind kind, ReadOnlyMemory<byte> bytes, long endsAtMs, Intent intent = Intent.None)
    {
        if (service.Limits.KeyBytes.Refuses(Databases.NameOf(key).Length))
        {
            throw OperationException.TooLong("key", service.Limits.KeyBytes);
        }

        CheckValueSize(bytes.Length);
        Done |= Operation.Write;
        var slot = SlotOf(key);
        slot.Intent |= intent;
        Change(slot, IsOver(endsAtMs) ? null : new Item(kind, bytes, endsAtMs), ChangeKind.Put);
    }

    /// <summary>Gives another end to an entry that <see cref="ReadAsync"/> has found. An end in the past deletes it.</summary>
    /// <param name="isOptional">True if the client must get the value that it read, even if the renewal fails.</param>
    /// <param name="isAbsolute">True if the client has named the time, and not a TTL.</param>
    public void Renew(SessionKey key, long endsAtMs, bool isOptional = false, bool isAbsolute = false)
    {
        var slot = _slots[key];
        slot.IsExpiryAbsolute = isAbsolute;
        var neededCommit = _needsCommit;
        Done |= Operation.Renew;
        Change(
            slot,
            IsOver(endsAtMs) ? null : slot.Current! with { EndsAtMs = endsAtMs },
            slot.Change == ChangeKind.Put ? ChangeKind.Put : ChangeKind.Renew
        );
        _needsCommit = neededCommit || !isOptional || IsOver(endsAtMs);
    }

    /// <summary>Returns whether the key had an entry. For a plain key the store is not asked, so that a logout needs no read, and the answer is true.</summary>
    /// <remarks>
    /// A key that seems missing gets its delete too. It could come back: after a crash with the later expiry of a renewal, from a write
    /// that has failed, or by a failover that undoes an earlier delete.
    /// </remarks>
    public async ValueTask<bool> DeleteAsync(SessionKey key)
    {
        if (IsTooLong(key))
        {
            return false;
        }

        _hasDelete = true;
        if (!service.Store.IsPlainKey(key) && !await ExistsAsync(key))
        {
            // A plain store applies changes one by one, so a further one could meet a key that another client has created meanwhile.
            _slots[key].StaysMissing = !service.Store.IsPlain;
            _needsCommit |= !service.Store.IsPlain || service.Store.MayReadUnconfirmed;
            return false;
        }

        Done |= Operation.Delete;
        Change(SlotOf(key), null, ChangeKind.Delete);
        return true;
    }

    /// <summary>As <see cref="DeleteAsync"/>, for a client that asks for the delete of this very key.</summary>
    /// <remarks>
    /// A missing key gets its mark too, because the first write of a session can be the slow one. It gets its delete too, if its write can
    /// still be on the way from another data centre.
    /// </remarks>
    public async ValueTask<bool> LogOutAsync(SessionKey key)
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

        var existed = await DeleteAsync(key);
        if (!existed && service.Store.MayLag)
        {
            Done |= Operation.Delete;
            Change(SlotOf(key), null, ChangeKind.Delete);
        }

        return existed;
    }

    /// <summary>Whether a write of the key would be dropped. A write with <see cref="Intent.MoveTo"/> demands that it still is not.</summary>
    public async ValueTask<bool> IsLoggedOutAsync(SessionKey key)
    {
        if (!service.Logouts.Covers(key) || (_slots.TryGetValue(key, out var slot) && (slot.Intent & Intent.Create) != 0))
        {
            return false;
        }

        var mark = Found(await service.ReadAsync(FinalLogouts.MarkOf(key), wait, CancellationToken.None));
        mark?.Value.Dispose();
        return mark is not null;
    }

    /// <summary>Says that the change of a key that was read does not depend on what it had.</summary>
    public void ForgetRead(SessionKey key) => _slots[key].IsRead = false;

    public void Flush(int database)
    {
        Done |= Operation.Delete;
        _flushed |= 1 << database;
        _needsCommit = true;
        foreach (var slot in SlotsIn(database).Where(slot => slot.Current is not null)) // a watch of a missing key holds
        {
            Change(slot, null, ChangeKind.Delete);
        }
    }

    public bool IsFlushed(int database) => (_flushed & (1 << database)) != 0;

    public IEnumerable<KeySlot> SlotsIn(int database) =>
        _slots.Values.Where(slot => Databases.DatabaseOf(slot.Key.Utf8.Span) == database);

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
        Cover(0);
    }

    /// <summary>Makes sure that the budget has room for an answer. Before the commit, so that no change loses its answer.</summary>
    public void Cover(long answerBytes)
    {
        var bytes = Math.Max(answerBytes, _heldBytes + Math.Max(0, _writtenBytes - borrowedBytes));
        if (!service.Limits.Buffers.TryCover(ref _reserved, bytes))
        {
            throw OperationException.Busy(service.Limits.BufferedBytes);
        }
    }

    /// <summary>Hands the reservation in the budget to the caller, who releases it when the answer has left.</summary>
    public long TakeReservation() => Interlocked.Exchange(ref _reserved, 0);

    public void Dispose()
    {
        Clear();
        service.Limits.Buffers.Release(TakeReservation());
    }

    private bool IsOver(long endsAtMs) => endsAtMs != 0 && endsAtMs <= NowMs;

    private bool IsTooLong(SessionKey key) => Databases.NameOf(key).Length > service.Limits.KeyBytes.Most;

    private KeySlot SlotOf(SessionKey key)
    {
        if (!_slots.TryGetValue(key, out var slot))
        {
            Hold(_slots.Count == 0 ? 0 : SlotBytes);
            _slots.Add(key, slot = new KeySlot(key));
        }

        return slot;
    }

    private void Change(KeySlot slot, Item? item, ChangeKind kind)
    {
        _writtenBytes -= slot.Change == ChangeKind.Put ? slot.Current!.Bytes.Length : 0;
        slot.Current = item;
        slot.Change = item is null ? ChangeKind.Delete : kind;
        _writtenBytes += slot.Change == ChangeKind.Put ? item!.Bytes.Length : 0;
        _needsCommit = true;
        Cover(0);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Item?> FindAsync(SessionKey key, bool needsValue)
    {
        Done |= Operation.Read;
        if (IsTooLong(key))
        {
            return null;
        }

        var slot = SlotOf(key);
        var isKnown = slot.Change != ChangeKind.Check || (slot.IsRead && (slot.Basis is null || slot.HoldsValue || !needsValue));
        if (isKnown || (_flushed != 0 && IsFlushed(Databases.DatabaseOf(key.Utf8.Span)!.Value)))
        {
            return slot.Current;
        }

        var entry = Found(await service.ReadAsync(key, wait, CancellationToken.None));
        _isStale |= slot.IsRead && !slot.IsSameAs(entry) && !service.Store.IsPlainKey(key);
        (slot.IsRead, slot.Basis, slot.HoldsValue, slot.Current) = (true, entry, entry is not null, null);
        if (entry is { } found)
        {
            HasFound = true;
            Hold(needsValue ? found.Value.Length : 0);
            slot.Current = new Item(found.Kind, needsValue ? found.Value.ToMemory() : default, found.EndsAtMs);
        }

        if (!needsValue)
        {
            slot.ReleaseValue();
        }

        return slot.Current;
    }

    private static Entry? Found((Outcome Outcome, Entry? Entry) read) =>
        read.Outcome is Outcome.Done or Outcome.Missing ? read.Entry : throw OperationException.StorageFailed(read.Outcome);

    /// <summary>Returns false after a conflict.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> TryCommitAsync()
    {
        if ((Done & ~Operation.Read) == Operation.None && !_needsCommit)
        {
            return _slots.Count <= 1 || await AreReadsCurrentAsync();
        }

        if (service.Store.IsPlain)
        {
            PlainRules.Check(service.Store, _slots.Values, Leniency);
        }

        var changes = new Change[int.PopCount(_flushed) + _slots.Count];
        var count = 0;
        for (var database = 0; _flushed >> database != 0; database++)
        {
            if (IsFlushed(database))
            {
                changes[count++] = new Change(ChangeKind.Flush, Databases.KeyOf(database, default));
            }
        }

        List<Mark>? marks = null;
        foreach (var slot in _slots.Values)
        {
            // A plain key has no condition. Only a turn gives its creation one winner within this instance.
            var isPlain = service.Store.IsPlainKey(slot.Key);
            var isLock = isPlain && (slot.Intent & Intent.Create) != 0;
            if (wait.Turn is null && (isLock || service.Turns.IsTaken(slot.Key)))
            {
                return false;
            }

            wait.KeepsTurn |= isLock;
            changes[count] = slot.ToChange(isPlain);
            service.Logouts.Plan(changes[count], count, slot.Intent, ref marks);
            count++;
        }

        var outcome = await service.CommitAsync(changes, marks, _needsCommit ? wait : null);
        if (outcome is Outcome.Missing or Outcome.Exists)
        {
            return false;
        }

        return outcome == Outcome.Done || !_needsCommit ? true : throw OperationException.StorageFailed(outcome);
    }

    /// <summary>If a second read of each key finds the same, all were so at one moment. That needs no write, so it works on a full disk.</summary>
    private async ValueTask<bool> AreReadsCurrentAsync()
    {
        foreach (var slot in _slots.Values.Where(slot => !service.Store.IsPlainKey(slot.Key)))
        {
            var entry = Found(await service.ReadAsync(slot.Key, wait, CancellationToken.None));
            entry?.Value.Dispose();
            if (!slot.IsSameAs(entry))
            {
                return false;
            }
        }

        return true;
    }

    private void Clear()
    {
        foreach (var slot in _slots.Values)
        {
            slot.ReleaseValue();
        }

        _slots.Clear();
        (_flushed, _heldBytes, _writtenBytes, _isStale, _needsCommit) = (0, 0, 0, false, false);
        (Done, HasFound, _hasDelete) = (Operation.None, false, false);
    }
}

using System.Buffers;
using Holdfast.Limiting;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Telemetry.Writers;
using Holdfast.Transactions.Paged;
using Holdfast.Transactions.Running;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>
/// Reads entries, collects changes, and commits them if the reads are still valid. A transaction serves one command, several that share a
/// commit, a queue of commands, or a script. Use it from one thread at a time.
/// </summary>
/// <remarks>
/// It knows only the present attempt. The <see cref="Runner"/> decides about the next one. A limit ends the attempt with an
/// <see cref="OperationException"/>, and a failed read with an <see cref="AttemptException"/>. This file has the writes, and the memory.
/// </remarks>
/// <param name="borrowedBytes">The size of the requests, which the budget has counted already.</param>
internal sealed partial class Transaction(SessionService service, long borrowedBytes, Runner runner) : IMemoryMeter, IDisposable
{
    /// <summary>A slot, its value, its tombstone, its record, and their places in the dictionary and the commit.</summary>
    private const int SlotBytes = 1000;

    private KeySlots _slots;
    private long _heldBytes;
    private long _writtenBytes;
    private long _replyBytes;
    private long _reserved;
    private int _command;
    private CommandEffect _effect;
    private Operation _doneBefore;
    private Deletion? _deletion;
    private TransactionPages? _pages;
    private Outbox? _outbox;

    public SessionService Service => service;

    public StoreCalls Calls => runner.Calls;

    /// <summary>The timestamp at which the running command reached Holdfast.</summary>
    public long ArrivedAt { get; set; }

    /// <inheritdoc cref="Threading.ArrivalTime.Uncertainty"/>
    public TimeSpan Uncertainty { get; set; }

    /// <summary>The client of the running command.</summary>
    public IRequester Requester { get; set; } = null!;

    public Changes Changes { get; private set; }

    /// <summary>Whether the attempt creates a key whose store checks no condition. Only a lock then gives the creation one winner.</summary>
    public bool CreatesWithoutCondition { get; private set; }

    /// <summary>The one time of all commands of an attempt.</summary>
    public long NowMs { get; private set; }

    /// <summary>What the attempt has asked of its keys so far.</summary>
    public Operation Done => _doneBefore | _effect.Done;

    /// <summary>The memory of what the attempt has read.</summary>
    public long HeldBytes => _heldBytes;

    public Relaxation Relaxation { get; init; }

    public Outbox Outbox => _outbox ??= new(this, runner);

    private TransactionPages Pages => _pages ??= new(service, runner, this);

    /// <summary>Begins an attempt. The earlier one must have been cleared.</summary>
    public void Begin()
    {
        Invariant.Check(_slots.Count == 0 && _reserved == 0 && !HasSentCommit);
        (NowMs, _effect, _doneBefore, _deletion) = (service.Store.NowMs, default, Operation.None, null);
    }

    /// <summary>Returns what was done since the last call, and begins anew.</summary>
    public CommandEffect EndCommand()
    {
        var effect = _effect;
        (_doneBefore, _effect, _deletion) = (Done, default, null);
        _command++;
        return effect;
    }

    /// <summary>Replaces what the key has. An expiry in the past deletes it. Call this after each edit of a value, too.</summary>
    /// <param name="expiresAtMs">0 for never.</param>
    public void Put(SessionKey key, EntryValue value, long expiresAtMs, Intent intent = Intent.Edit)
    {
        if (service.Limits.KeyBytes.Refuses(Databases.NameOf(key).Length))
        {
            throw OperationException.TooLong("key", service.Limits.KeyBytes);
        }

        service.Pages.CheckSize(value);
        var slot = SlotOfWrite(key, intent);
        _effect.Written += IsOver(expiresAtMs) ? default : WriteTally.One(value.Size, isNew: slot.IsMissing);
        Change(slot, ChangeKind.Put, value, expiresAtMs, Changes.Writes);
    }

    /// <inheritdoc cref="Put(SessionKey, EntryValue, long, Intent)"/>
    /// <param name="bytes">Must not change until the transaction is disposed.</param>
    public void Put(SessionKey key, ReadOnlyMemory<byte> bytes, long expiresAtMs, Intent intent = Intent.Edit) =>
        Put(key, new StringValue(bytes, this), expiresAtMs, intent);

    /// <summary>Stores the body of an HTTP request without a copy. HTTP has checked its own limits.</summary>
    public void PutBody(SessionKey key, in ReadOnlySequence<byte> body, long expiresAtMs, Intent intent)
    {
        var slot = SlotOfWrite(key, intent);
        slot.Body = body;
        Change(slot, ChangeKind.Put, value: null, expiresAtMs, Changes.Writes);
    }

    /// <summary>Says that a script or MULTI has read or watched a key. Later changes of the key may depend on that read.</summary>
    public void NoteSeen(SessionKey key, bool isOwnLock = false)
    {
        if (_slots.Find(key) is { Change: not ChangeKind.Put } slot)
        {
            slot.Intent |= isOwnLock ? Intent.Look | Intent.Unlock : Intent.Look;
        }
    }

    /// <summary>Gives another expiry to an entry that <see cref="ReadAsync"/> has found. One in the past deletes it.</summary>
    /// <param name="isOptional">True if the client must get the value that it read, even if the renewal fails.</param>
    /// <param name="isAbsolute">True if the client has named the time, and not a TTL.</param>
    public void Renew(SessionKey key, long expiresAtMs, bool isOptional = false, bool isAbsolute = false)
    {
        var slot = SlotOf(key);

        // A store that edits in place takes an unchanged expiry for one to keep.
        slot.DependOn(slot.IsInPlace && expiresAtMs != slot.Basis?.EndsAtMs ? Dependency.Value : Dependency.Expiry);
        slot.IsExpiryAbsolute = isAbsolute;
        _effect.Done |= Operation.Renew;
        var kind = slot.Change == ChangeKind.Put ? ChangeKind.Put : ChangeKind.Renew;
        Change(slot, kind, slot.Value, expiresAtMs, isOptional ? Changes.OptionalRenewals : Changes.Writes);
        if (IsOver(expiresAtMs))
        {
            NoteDelete(key);
        }
    }

    /// <summary>Call this after a put or a renewal whose client has named a TTL, and not a time.</summary>
    /// <param name="allowsSlack">False if <c>sessions.renewal_slack</c> does not apply to the command.</param>
    public void NoteTtl(SessionKey key, bool allowsSlack = true)
    {
        var slot = SlotOf(key);
        (slot.HasNamedTtl, slot.AllowsSlack) = (true, allowsSlack && service.Store.Traits.RenewalSlack.IsOn);
    }

    /// <summary>Call this after a put that gives a key the expiry of another key, which was read.</summary>
    public void NoteExpiryCopied(SessionKey from, SessionKey to) => SlotOf(to).CopiedSlack = SlotOf(from).SlackOrigin;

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

    /// <summary>A large work leaves an eighth of the budget to the other clients.</summary>
    public void DemandRoom(long bytes)
    {
        if (bytes < LargeCollectionBytes)
        {
            return;
        }

        var limit = service.Limits.BufferedBytes;
        var needed = bytes + (limit.Most / 8);
        if (limit.Refuses(_heldBytes + needed) || bytes > Array.MaxLength)
        {
            throw OperationException.TooManyItems(limit);
        }

        Hold(needed);
        Hold(-needed);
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

    /// <summary>The slot of a key that the running command uses.</summary>
    public KeySlot SlotOf(SessionKey key)
    {
        var slot = FindOrAddSlot(key);
        slot.NoteUseBy(_command);
        return slot;
    }

    private KeySlot FindOrAddSlot(SessionKey key)
    {
        if (_slots.Find(key) is not { } slot)
        {
            CheckKeyCount(_slots.Count + 1);
            Hold(_slots.Count == 0 ? 0 : SlotBytes);
            _slots.Add(slot = new KeySlot(key));
        }

        slot.Requester = Requester;
        return slot;
    }

    /// <summary>Such a request would find no room on an idle instance either. A batch is split instead.</summary>
    private void CheckKeyCount(long keys)
    {
        var (limit, bytes) = (service.Limits.BufferedBytes, keys * SlotBytes);
        if (bytes > BufferBudget.ExemptBytes && !runner.IsBatch && limit.Refuses(bytes + borrowedBytes + (limit.Most / 8)))
        {
            throw OperationException.NeverFits(limit);
        }
    }

    private KeySlot SlotOfWrite(SessionKey key, Intent intent)
    {
        _effect.Done |= Operation.Write;
        CreatesWithoutCondition |= intent == Intent.Create && !service.Store.Supports(key, Need.Conditions);
        var slot = SlotOf(key);
        if (intent == Intent.Save && (slot.Intent & Intent.Save) == 0)
        {
            // Some frameworks delete a session before they save it. That is no logout.
            (slot.ArrivedAt, slot.Uncertainty, slot.Leaves) = (ArrivedAt, TimeSpan.Zero, null);
        }

        slot.Intent |= intent;
        slot.Uncertainty = intent == Intent.Save && Uncertainty > slot.Uncertainty ? Uncertainty : slot.Uncertainty;
        if (intent == Intent.Save || (slot.Intent & Intent.Save) == 0)
        {
            slot.ArrivedAt = Math.Min(slot.ArrivedAt, ArrivedAt);
        }

        return slot;
    }

    private void Require(Changes level) => Changes = level > Changes ? level : Changes;

    private void Change(KeySlot slot, ChangeKind kind, EntryValue? value, long expiresAtMs, Changes level)
    {
        slot.HasNamedTtl &= expiresAtMs == slot.ExpiresAtMs;
        (slot.Change, slot.Value, slot.ExpiresAtMs) = IsOver(expiresAtMs)
            ? (ChangeKind.Delete, null, 0)
            : (kind, value, expiresAtMs);
        slot.DeletedBy = slot.Change == ChangeKind.Delete ? _deletion ??= new(Requester.Origin) : null;
        slot.DeletedBy?.Keys += 1;
        slot.AllowsSlack = false;
        var writtenBytes = slot.Change == ChangeKind.Put ? value?.Size ?? 0 : 0;
        _writtenBytes += writtenBytes - slot.WrittenBytes;
        slot.WrittenBytes = writtenBytes;
        Require(IsOver(expiresAtMs) ? Changes.Deletes : level);
        Cover();
    }

    /// <summary>Drops all that the attempt has read and changed, and gives back its memory.</summary>
    public void Clear()
    {
        foreach (var slot in _slots.All)
        {
            slot.ReleaseValue();
        }

        _slots = default;
        _expected?.Clear();
        _pages?.Clear();
        (_flushes, _heldBytes, _writtenBytes, _replyBytes, Moments) = (null, 0, 0, 0, 0);
        (_outbox, LazyReads, _commit, Changes) = (null, null, null, Changes.None);
        _isStale = _hasReadToWrite = _hasPlannedSlack = OnlyPublishes = HasUncheckedReads = CreatesWithoutCondition = false;
        service.Limits.Buffers.Release(TakeReservation(long.MaxValue));
    }
}

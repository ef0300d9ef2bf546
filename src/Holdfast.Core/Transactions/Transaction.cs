using System.Buffers;
using Holdfast.Frameworks;
using Holdfast.Limiting;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Telemetry.Writers;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Paged;
using Holdfast.Transactions.Requests;
using Holdfast.Users;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>
/// Reads entries for commands, and collects their changes. It serves one command, several that share a commit, a queue of commands, or a
/// script. Use it from one thread at a time.
/// </summary>
/// <remarks>
/// It knows only the present attempt, and commits nothing: the runner does that, and decides about the next attempt. A limit ends the attempt
/// with an <see cref="OperationException"/>, and a failed read with an <see cref="AttemptException"/>. A connection uses one transaction for
/// one request after the other. This file has the writes, and the memory.
/// </remarks>
public sealed partial class Transaction(
    IEntryStore store,
    Limits limits,
    SessionRecognizer recognizer,
    Tombstones tombstones,
    PagedCollections pages,
    Broker broker,
    UserIndex userIndex
) : IMemoryMeter
{
    /// <summary>A slot, its value, its tombstone, its record, and their places in the dictionary and the commit.</summary>
    private const int SlotBytes = 1000;

    private KeySlots _slots;
    private long _heldBytes;
    private long _writtenBytes;
    private long _replyBytes;
    private long _reserved;

    /// <summary>What the attempt will hold when it has read all the values that its commands have named.</summary>
    private long _foreseenBytes;
    private Request _request = null!;
    private CommandContext _command;
    private int _commandNumber;
    private CommandEffect _effect;
    private Operation _doneBefore;
    private Deletion? _deletion;

    public IEntryStore Store => store;

    public Limits Limits => limits;

    public SessionRecognizer Recognizer => recognizer;

    public Tombstones Tombstones => tombstones;

    public PagePolicy PagePolicy => pages.Policy;

    public Broker Broker => broker;

    public StoreGate Gate => _request.Gate;

    public StoreCalls Calls => _request.Calls;

    public Relaxation Relaxation => _request.Relaxation;

    /// <summary>All keys that the commands have named. Valid until the next command runs.</summary>
    public ReadOnlySpan<KeySlot> Slots => _slots.All;

    public Changes Changes { get; private set; }

    /// <summary>Whether the attempt creates a key whose store checks no condition. Only a lock then gives the creation one winner.</summary>
    public bool CreatesWithoutCondition { get; private set; }

    /// <summary>The one time of all commands of an attempt.</summary>
    public long NowMs { get; private set; }

    /// <summary>What the attempt has asked of its keys so far.</summary>
    public Operation Done => _doneBefore | _effect.Done;

    /// <summary>The memory of what the attempt has read.</summary>
    public long HeldBytes => _heldBytes;

    public Outbox Outbox => UsedOutbox ??= new(_request);

    /// <summary>Null unless the attempt has used its <see cref="Outbox"/>.</summary>
    public Outbox? UsedOutbox { get; private set; }

    public TransactionPages Pages => UsedPages ??= new(pages, _request);

    /// <summary>Null unless the request has met a paged collection.</summary>
    public TransactionPages? UsedPages { get; private set; }

    /// <summary>Begins to serve a request.</summary>
    public void Open(Request request)
    {
        Invariant.Check(_request is null);
        _request = request;
    }

    /// <summary>Forgets a request, unless that has happened already.</summary>
    public void Close(Request request)
    {
        if (_request == request)
        {
            Clear();
            (_request, UsedPages, _expected, _command, _commandNumber) = (null!, null, null, default, 0);
            (_effect, _doneBefore, _deletion) = (default, Operation.None, null);
        }
    }

    /// <summary>Begins an attempt. The earlier one must have been cleared.</summary>
    public void Begin()
    {
        Invariant.Check(_slots.Count == 0 && _reserved == 0);
        (NowMs, _effect, _doneBefore, _deletion) = (store.NowMs, default, Operation.None, null);
    }

    /// <summary>All reads and writes until <see cref="EndCommand"/> belong to this command.</summary>
    public void BeginCommand(in CommandContext command) => _command = command;

    /// <summary>The running script or queue goes on with another command.</summary>
    public void BeginNestedCommand(Operation operation) => _command = _command with { Operation = operation };

    /// <summary>Returns what was done since the last call, and begins anew.</summary>
    public CommandEffect EndCommand()
    {
        var effect = _effect;
        (_doneBefore, _effect, _deletion) = (Done, default, null);
        _commandNumber++;
        return effect;
    }

    /// <summary>Replaces what the key has. An expiry in the past deletes it. Call this after each edit of a value, too.</summary>
    /// <param name="expiresAtMs">0 for never.</param>
    public void Put(SessionKey key, EntryValue value, long expiresAtMs, Intent intent = Intent.Edit)
    {
        if (limits.KeyBytes.Refuses(Databases.NameOf(key).Length))
        {
            throw OperationException.TooLong("key", limits.KeyBytes);
        }

        pages.Policy.CheckSize(value);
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
        slot.PlanBody(body);
        Change(slot, ChangeKind.Put, value: null, expiresAtMs, Changes.Writes);
    }

    /// <summary>Says that a script or MULTI has read or watched a key. Later changes of the key may depend on that read.</summary>
    public void NoteSeen(SessionKey key, bool isOwnLock = false)
    {
        if (_slots.Find(key) is { Change: not ChangeKind.Put } slot)
        {
            slot.NoteLook(isOwnLock);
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
        slot.Terms = slot.Terms with { IsAbsolute = isAbsolute };
        _effect.Done |= Operation.Renew;
        var kind = slot.Change == ChangeKind.Put ? ChangeKind.Put : ChangeKind.Renew;
        Change(slot, kind, slot.Value, expiresAtMs, isOptional ? Changes.OptionalRenewals : Changes.Writes);
        if (IsOver(expiresAtMs))
        {
            NoteDelete(key);
        }
    }

    /// <summary>Call this after a put or a renewal whose client has named a TTL, and not a time.</summary>
    /// <param name="mayBeLate">False if the key must expire exactly after that TTL, as a lock must.</param>
    public void NoteTtl(SessionKey key, bool mayBeLate = true)
    {
        var slot = SlotOf(key);
        slot.HasNamedTtl = true;
        slot.Terms = slot.Terms with { MayBeLate = mayBeLate && slot.Role != ExpiryRole.Timer };
    }

    /// <summary>Call this after a plain renewal to a time that the client has named. It may be late only if its framework checks the age.</summary>
    public void NoteTime(SessionKey key)
    {
        var slot = SlotOf(key);
        slot.Terms = slot.Terms with { MayBeLate = slot.Role == ExpiryRole.CheckedByFramework };
    }

    /// <summary>Call this after a put that gives a key the expiry of another key, which was read.</summary>
    public void NoteExpiryCopied(SessionKey from, SessionKey to)
    {
        var slot = SlotOf(to);
        slot.Terms = slot.Terms with { Copied = SlotOf(from).SlackOrigin is { } origin ? new(origin) : null };
    }

    /// <summary>Renews an entry that the caller has read, and keeps. Only a new value is a conflict. It counts as no further request.</summary>
    public void RenewServed(SessionKey key, in Entry served, long expiresAtMs)
    {
        var slot = FindOrAddSlot(key, command: null);
        slot.Borrow(served, expired: null);
        slot.DependOn(Dependency.Value);
        _effect.Done |= Operation.Renew;
        Change(slot, ChangeKind.Renew, value: null, expiresAtMs, Changes.OptionalRenewals);
        (slot.Terms, slot.HasNamedTtl, slot.Role) = (new() { MayBeLate = true }, true, ExpiryRole.Plain);
    }

    /// <summary>The keys that the commit changes or depends on.</summary>
    public KeySlot[] UsedSlots() =>
        _slots.All is [{ IsUsed: true } only] ? only.Alone : Array.FindAll(_slots.All.ToArray(), slot => slot.IsUsed);

    /// <summary>The keys whose locks the attempt respects. A logout needs none, because its tombstone keeps the order.</summary>
    public SessionKey[] ListKeysToLock() =>
        [
            .. from slot in UsedSlots() where slot.Stores || (slot.Deletes && slot.Order.Leaves is null) select slot.Key,
            .. IndexKeys,
        ];

    public Attempt.Conflict Conflict() => new([.. _slots.Keys, .. IndexKeys]);

    public IEnumerable<KeySlot> SlotsIn(int database) =>
        _slots.All.ToArray().Where(slot => Databases.DatabaseOf(slot.Key.Utf8.Span) == database);

    /// <summary>Call this before a large value is built.</summary>
    public void CheckValueSize(long bytes)
    {
        if (limits.CommandValueBytes.Refuses(bytes))
        {
            throw OperationException.TooLong("value", limits.CommandValueBytes, Outcome.ValueTooLarge);
        }
    }

    /// <summary>Counts memory in the budget that the request keeps until the attempt ends.</summary>
    public void Hold(long bytes)
    {
        _heldBytes += bytes;
        Cover();
    }

    /// <summary>A large request leaves an eighth of the budget to the other clients.</summary>
    public void DemandRoom(long bytes)
    {
        if (bytes < LargeCollectionBytes)
        {
            return;
        }

        var limit = limits.BufferedBytes;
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

    private void Cover()
    {
        var bytes = Math.Max(_replyBytes, _heldBytes + Math.Max(0, _writtenBytes - _request.Bytes));
        if (!limits.Buffers.TryCover(ref _reserved, bytes))
        {
            throw RefusalOf(Math.Max(bytes, _foreseenBytes));
        }
    }

    /// <summary>Only a request that could fit later is told to try again. A batch is split, and each of its commands is judged alone.</summary>
    private OperationException RefusalOf(long bytes)
    {
        _wasRefused = true;
        return !_request.IsBatch && limits.Buffers.IsTooLarge(bytes + _request.Bytes)
            ? OperationException.ReadsTooMuch(limits.BufferedBytes)
            : OperationException.Busy(limits.BufferedBytes);
    }

    private bool IsOver(long expiresAtMs) => expiresAtMs != 0 && expiresAtMs <= NowMs;

    private bool IsTooLong(SessionKey key) => Databases.NameOf(key).Length > limits.KeyBytes.Most;

    /// <summary>The slot of a key that the running command uses.</summary>
    private KeySlot SlotOf(SessionKey key) => FindOrAddSlot(key, _commandNumber);

    /// <param name="command">Null if the use counts as no request.</param>
    private KeySlot FindOrAddSlot(SessionKey key, int? command)
    {
        if (_slots.Find(key) is not { } slot)
        {
            CheckKeyCount(_slots.Count + 1);
            Hold(_slots.Count == 0 ? 0 : SlotBytes);
            slot = _slots.Add(key);
        }

        slot.NoteUseBy(_command.Requester, command);
        return slot;
    }

    /// <summary>Such a request would find no room on an idle instance either. A batch is split instead.</summary>
    private void CheckKeyCount(long keys)
    {
        var (limit, bytes) = (limits.BufferedBytes, keys * SlotBytes);
        if (bytes > BufferBudget.ExemptBytes && !_request.IsBatch && limit.Refuses(bytes + _request.Bytes + (limit.Most / 8)))
        {
            throw OperationException.NeverFits(limit);
        }
    }

    private KeySlot SlotOfWrite(SessionKey key, Intent intent)
    {
        _effect.Done |= Operation.Write;
        CreatesWithoutCondition |= intent == Intent.Create && !store.Supports(key, Need.Conditions);
        var slot = SlotOf(key);
        slot.NoteWrite(intent, _command.Arrival);
        return slot;
    }

    private ExpiryRole RoleOf(KeySlot slot) =>
        slot.Value is { Kind: EntryKind.Hash }
        && slot.Recognize(recognizer) is { Framework.Renewal: RenewalStyle.SaveAndExpireAt }
            ? ExpiryRole.CheckedByFramework
        : FrameworkLookup.IsTimer(slot.Key.Utf8.Span) ? ExpiryRole.Timer
        : ExpiryRole.Plain;

    internal void Require(Changes level) => Changes = level > Changes ? level : Changes;

    private void Change(KeySlot slot, ChangeKind kind, EntryValue? value, long expiresAtMs, Changes level)
    {
        _writtenBytes -= slot.WrittenBytes;
        if (kind == ChangeKind.Delete || IsOver(expiresAtMs))
        {
            (_deletion ??= new(_command.Requester.Origin)).Keys++;
            slot.Plan(ChangeKind.Delete, value: null, expiresAtMs: 0, _deletion);
            if (value is not null && MayEndSession(slot.Key))
            {
                NoteEnd(slot, ValueView.Of(value));
                LogOutIfFinal(slot); // an expiry in the past ends a session as a delete does
            }
        }
        else
        {
            slot.Plan(kind, value, expiresAtMs);
        }

        _writtenBytes += slot.WrittenBytes;
        slot.Role = RoleOf(slot);
        Require(IsOver(expiresAtMs) ? Changes.Deletes : level);
        Cover();
    }

    /// <summary>Drops all that the attempt has read and changed, and gives back its memory.</summary>
    public void Clear()
    {
        _slots.Clear();
        _expected?.Clear();
        UsedPages?.Clear();
        (Flushes, _heldBytes, _writtenBytes, _replyBytes, _foreseenBytes, Moments) = (null, 0, 0, 0, 0, 0);
        (UsedOutbox, UsedIndexChanges, LazyReads, OwnChanges, Changes) = (null, null, null, [], Changes.None);
        IsStale = HasReadToWrite = HasUncheckedReads = CreatesWithoutCondition = false;
        limits.Buffers.Release(TakeReservation(long.MaxValue));
    }
}

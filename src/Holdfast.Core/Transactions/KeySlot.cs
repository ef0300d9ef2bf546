using System.Buffers;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions.Logouts;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>One key in a transaction: the entry as read, and the planned change.</summary>
/// <remarks>A transaction uses its first slot again, because most transactions have one key. So <see cref="Reset"/> must cover each member.</remarks>
public sealed class KeySlot
{
    /// <summary>Whether the value of the basis has not been given back to the store.</summary>
    private bool _holdsValue;

    /// <summary>The number of the last command that has used it.</summary>
    private int _lastCommand;

    /// <summary>The bytes that an HTTP request puts, in place of a <see cref="Value"/>.</summary>
    private ReadOnlySequence<byte> _body;

    /// <summary>Whether <see cref="Session"/> is about the present change.</summary>
    private bool _isRecognized;

    /// <summary>True if the recognizer has seen enough of the key or the value to rule a session out.</summary>
    private bool _isNoSession;

    public KeySlot(SessionKey key) => Reset(key);

    public SessionKey Key { get; private set; }

    /// <summary>An array with only this slot. The usual commit needs no other.</summary>
    public KeySlot[] Alone => field ??= [this];

    /// <summary>True if the store may still use the slot after its request has ended. It then serves no other key.</summary>
    public bool IsPinned { get; private set; }

    /// <summary>The client of the last command that has named it. A batch can have commands of several.</summary>
    public IRequester Requester { get; private set; } = null!;

    /// <summary>Whether the commands of several clients have named it.</summary>
    public bool IsShared { get; private set; }

    public KeyUsage Usage { get; private set; }

    // What was read

    /// <summary>Whether the store was asked.</summary>
    public bool IsRead { get; private set; }

    /// <summary>Whether the value of the basis stays with the caller, who keeps it until the request has ended.</summary>
    public bool IsBorrowed { get; private set; }

    /// <summary>What the store had; null for nothing.</summary>
    public Entry? Basis { get; private set; }

    /// <summary>Whether the bytes of the basis can still be read.</summary>
    public bool HoldsValue => _holdsValue && Basis!.Value.Value != BytesValue.Omitted;

    /// <summary>The users of the stored session, if the index of users has looked for them; otherwise null.</summary>
    public UInt128[]? EarlierOwners { get; set; }

    /// <inheritdoc cref="EntryResult.Expired"/>
    public ExpiredEntry? Expired { get; private set; }

    /// <summary>The commit demands that this much of the basis still holds.</summary>
    public Dependency Dependency { get; private set; }

    /// <summary>What a later command is going to read.</summary>
    public Reads Expected { get; set; }

    /// <summary>For a key that was replaced without a read: whether a count has found it in the store. Null before the first count.</summary>
    public bool? IsStored { get; set; }

    // What changes

    public ChangeKind Change { get; private set; }

    /// <summary>The value after the commands so far. Null for a missing key, and for one whose value was not read.</summary>
    public EntryValue? Value { get; private set; }

    /// <inheritdoc cref="_body"/>
    public ref readonly ReadOnlySequence<byte> Body => ref _body;

    /// <summary>What the commit puts for a value that lies in pages; otherwise null.</summary>
    public PagedPut? Paged { get; private set; }

    /// <summary>The size of the value that is put, as the budget has counted it.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>The expiry after the commands so far; 0 for never.</summary>
    public long ExpiresAtMs { get; private set; }

    public ExpiryTerms Terms { get; set; }

    /// <summary>True if a command of this transaction has named the present expiry as a TTL.</summary>
    public bool HasNamedTtl { get; set; }

    public ExpiryRole Role { get; set; }

    /// <summary>The command that has deleted its entry; null for none, and for a delete that needs no history.</summary>
    public Deletion? DeletedBy { get; private set; }

    /// <summary>Whether a command has deleted the key, although it seemed missing.</summary>
    public bool StaysMissing { get; private set; }

    /// <summary>Whether its last delete has moved the value to another key.</summary>
    public bool IsRenamed { get; private set; }

    public KeyOrder Order { get; private set; }

    /// <summary>Null unless the value that it puts or renews is a session. Call <see cref="Recognize"/> first.</summary>
    public RecognizedSession? Session { get; private set; }

    /// <summary>The members of a large JSON session that can name a user. Null for other values, and before <see cref="UserFinder.Shorten"/> has run.</summary>
    public byte[]? Shortened { get; set; }

    /// <inheritdoc cref="Storage.Change.Owners"/>
    public OwnerStamp? Owners { get; set; }

    /// <summary>Null unless its delete ends a session whose logout is final.</summary>
    public FinalLogout? FinalLogout
    {
        get => Deletes && Change != ChangeKind.Put ? field : null;
        private set;
    }

    /// <inheritdoc cref="ConnectionNotes.LoadedAtMs"/>
    public long? LoadedAtMs => Requester.Notes?.LoadedAtMs(Key);

    /// <summary>As much of the value after the commands as is in memory.</summary>
    public ValueView View =>
        Value is not null ? ValueView.Of(Value)
        : Change == ChangeKind.Put ? ValueView.Of(_body)
        : Change == ChangeKind.Renew && IsBorrowed && Basis is { Kind: EntryKind.Bytes } served
            ? ValueView.Of(served.Value.ToMemory())
        : ValueView.Unknown;

    /// <summary>The tombstone that has dropped its write; null for none. The commit finds that out.</summary>
    public TombstoneKind? DroppedBy { get; set; }

    /// <summary>The stored entry from which the key has its expiry, if that expiry may include slack.</summary>
    public Entry? SlackOrigin => Terms.Copied?.From ?? (Basis is { Slack: not SlackState.None } ? Basis : null);

    /// <summary>Whether the key is logged out, and not written again.</summary>
    public bool IsLogout => Change != ChangeKind.Put && Order.Has(Intent.LogOut);

    public bool Deletes => Change == ChangeKind.Delete || StaysMissing;

    /// <summary>Whether its change needs space.</summary>
    public bool Stores => Change is ChangeKind.Put or ChangeKind.Renew && DroppedBy is null;

    /// <summary>Whether it stores a collection that has only lost items.</summary>
    public bool OnlyShrinks => Change == ChangeKind.Put && (Order.Intent & ~Intent.Look) == Intent.Remove;

    /// <summary>Whether the store edits the key's own value in place. It then keeps the expiry itself.</summary>
    public bool IsInPlace => Value?.Edited is { } edited && edited == Basis?.Value;

    /// <summary>Whether the key has an entry after the commands so far.</summary>
    public bool Exists => Change == ChangeKind.Check ? Basis is not null : Change != ChangeKind.Delete;

    /// <summary>Whether a write would create the key now; null if only a read could tell.</summary>
    public bool? IsMissing => IsRead || Change != ChangeKind.Check ? !Exists : null;

    /// <summary>False for a key that was only expected. It is no part of the commit.</summary>
    public bool IsUsed => Change != ChangeKind.Check || Dependency != Dependency.None || StaysMissing || IsLogout;

    /// <summary>A lock is created on a condition, and is extended by a script or MULTI that has looked at it. Both leave an intent.</summary>
    private bool IsPlainWrite =>
        Change == ChangeKind.Renew ? Order.Intent == Intent.None : Order.Intent == Intent.Save && Value is null or StringValue;

    private bool TakesOrReleasesLock =>
        Change == ChangeKind.Put ? Order.Has(Intent.Create) : Change == ChangeKind.Delete && Order.Has(Intent.Unlock);

    private Leeway Leeway =>
        Role switch
        {
            ExpiryRole.Timer => Leeway.None,
            ExpiryRole.CheckedByFramework => Leeway.InAllWrites,
            ExpiryRole.Plain => Terms.IsAbsolute ? Leeway.None : Leeway.InRenewals,
        };

    private Condition Condition =>
        Dependency switch
        {
            Dependency.None => Condition.Always,
            Dependency.Existence => Basis is null ? Condition.Absent : Condition.Present,
            Dependency.Value => Basis is null ? Condition.Absent : Condition.SameValue,
            Dependency.Expiry => Basis is null ? Condition.Absent : Condition.Unchanged,
        };

    /// <summary>Makes this the slot of a key that no command has used yet. Call <see cref="ReleaseValue"/> first.</summary>
    public void Reset(SessionKey key)
    {
        Invariant.Check(!_holdsValue && !IsPinned);
        (Key, Requester, Usage, _lastCommand) = (key, null!, default, -1);
        (IsRead, IsBorrowed, Basis, Expired) = (false, false, null, null);
        (Dependency, Expected, IsStored) = (Dependency.None, Reads.Nothing, null);
        (Change, Value, _body, Paged, WrittenBytes) = (ChangeKind.Check, null, default, null, 0);
        (ExpiresAtMs, Terms, Role, Order, DroppedBy) = (0, default, ExpiryRole.Plain, KeyOrder.Untouched, null);
        (DeletedBy, StaysMissing, IsRenamed, HasNamedTtl) = (null, false, false, false);
        (IsShared, Session, _isRecognized, _isNoSession, FinalLogout) = (false, null, false, false, null);
        (Owners, EarlierOwners, Shortened) = (null, null, null);
    }

    public void Pin() => IsPinned = true;

    /// <param name="command">The number of the command within its transaction; null if no further request is to be counted.</param>
    public void NoteUseBy(IRequester requester, int? command)
    {
        (IsShared, Requester) = (IsShared || (Requester is not null && Requester != requester), requester);
        if (command is { } number && number != _lastCommand)
        {
            (Usage, _lastCommand) = (Usage with { Requests = Usage.Requests + 1 }, number);
        }
    }

    /// <summary>A command has asked for the entry. It has got the stored one, unless the transaction has changed the key.</summary>
    public void NoteLookup(bool seesStore) =>
        Usage = new(
            Usage.Requests,
            Usage.IsLookedUp || (seesStore && Change == ChangeKind.Check),
            Usage.Misses + (Exists ? 0 : 1)
        );

    /// <summary>Whether the store must be asked for this.</summary>
    public bool Lacks(Reads reads) =>
        Change == ChangeKind.Check
        && reads != Reads.Nothing
        && (!IsRead || (reads == Reads.Values && Basis is not null && Value is null));

    /// <summary>Takes what the store has answered. Returns whether that differs from an earlier answer, or is the first.</summary>
    public bool Take(Entry? entry, ExpiredEntry? expired)
    {
        var isNew = !IsRead || (entry?.Version, entry?.EndsAtMs) != (Basis?.Version, Basis?.EndsAtMs);
        (IsRead, Basis, Expired, ExpiresAtMs, _holdsValue) = (true, entry, expired, entry?.EndsAtMs ?? 0, entry is not null);
        return isNew;
    }

    /// <summary>Takes an answer whose value stays with the caller.</summary>
    public void Borrow(Entry? entry, ExpiredEntry? expired)
    {
        Take(entry, expired);
        (IsBorrowed, _holdsValue) = (true, false);
    }

    /// <summary>Gives the slot another form of the value that it has: decoded after a read, or packed before the commit.</summary>
    public void Keep(EntryValue value) => Value = value;

    public void ReleaseValue()
    {
        if (_holdsValue)
        {
            Basis!.Value.Value.Dispose();
            _holdsValue = false;
        }
    }

    /// <summary>Gives back a value that no command has seen.</summary>
    public void ForgetValue()
    {
        ReleaseValue();
        Value = null;
    }

    /// <summary>Sets <see cref="Session"/>, unless that is up to date.</summary>
    public RecognizedSession? Recognize(SessionRecognizer recognizer)
    {
        if (!_isRecognized)
        {
            // The view of a string costs nothing. The view of a hash does, so it is built only for a key that may be a session.
            var mayBeSession =
                Change is ChangeKind.Put or ChangeKind.Renew && (Value is StringValue || recognizer.MayBeSession(Key));
            (Session, _isRecognized) = (mayBeSession ? recognizer.Recognize(Key, View) : null, true);
            _isNoSession = Session is null && (!mayBeSession || recognizer.RulesOutSession(Key, View));
        }

        return Session;
    }

    public void PlanFinalLogout(FinalLogout? logout) => FinalLogout = logout;

    /// <summary>What the transaction has written itself does not depend on the store, except for the expiry that an edit in place keeps.</summary>
    public void DependOn(Dependency dependency) =>
        Dependency =
            dependency > Dependency && (Change is ChangeKind.Check or ChangeKind.Renew || IsInPlace) ? dependency : Dependency;

    public void ForgetDependency() => Dependency = Dependency.None;

    /// <summary>Whether all that the commands have seen is also true of an entry.</summary>
    public bool HoldsFor(Entry? entry) =>
        Dependency == Dependency.None
        || new Change(ChangeKind.Check, Key, Condition) { Basis = Basis ?? default }
            .Judge(entry)
            .Status == StoreStatus.Ok;

    /// <summary>Replaces the planned change.</summary>
    /// <param name="deletedBy">Null unless it is a delete.</param>
    public void Plan(ChangeKind kind, EntryValue? value, long expiresAtMs, Deletion? deletedBy = null)
    {
        (Terms, HasNamedTtl) = (Terms with { MayBeLate = false }, HasNamedTtl && expiresAtMs == ExpiresAtMs);
        (Change, Value, ExpiresAtMs, DeletedBy) = (kind, value, expiresAtMs, deletedBy);
        (Session, _isRecognized, Owners, Shortened) = (null, false, null, null);
        WrittenBytes = kind == ChangeKind.Put ? value?.Size ?? 0 : 0;
    }

    public void PlanBody(in ReadOnlySequence<byte> body) => _body = body;

    public void PlanPages(PagedPut pages) => Paged = pages;

    /// <summary>Deletes a key that seems missing, on the condition that it still is.</summary>
    public void KeepMissing() => StaysMissing = true;

    public void NoteRenamed(bool isRenamed) => IsRenamed = isRenamed;

    /// <summary>The delete of this key gets no record in the history.</summary>
    public void ForgetDeletion() => DeletedBy = null;

    public void NoteWrite(Intent intent, ArrivalTime arrival) => Order = Order.AfterWrite(intent, arrival);

    public void NoteLogout(TombstoneKind? tombstone, ArrivalTime arrival) => Order = Order.AfterLogout(tombstone, arrival);

    public void NoteLook(bool isOwnLock) => Order = Order.AfterLook(isOwnLock);

    public void LeaveNoTombstone() => Order = Order with { Leaves = null };

    /// <param name="hasConditions">Without them, the store could only repeat the read that the transaction has just made.</param>
    public Change ToChange(bool hasConditions, Transaction transaction)
    {
        var isPrecaution = Change == ChangeKind.Check && StaysMissing;
        var kind = DroppedBy is null ? Change : ChangeKind.Check; // of a dropped write, only the condition remains
        var ttlMs = ExpiresAtMs - transaction.NowMs;
        var areReadsCurrent = transaction is { HasUncheckedReads: false, Moments: <= 1 };
        var edited = kind == ChangeKind.Put ? Value?.Edited : null;
        return new(isPrecaution ? ChangeKind.Delete : kind, Key, hasConditions ? Condition : Condition.Always)
        {
            IsPrecaution = isPrecaution,
            IsSession = Session is not null,
            IsSessionLock = TakesOrReleasesLock && FrameworkLookup.IsLock(Databases.NameOf(Key).Span),
            Owners = Owners,
            NeedsSecret = kind == ChangeKind.Put && _isRecognized && _isNoSession,
            MayEndLogins = kind == ChangeKind.Put && Session is not null && Order.Has(Intent.Remove),
            LeadSeconds = FinalLogout is { Protection: Protection.LaterDelete } logout
                ? (ushort)logout.Ttl.TotalSeconds
                : default,
            IsOfRename = Change == ChangeKind.Put ? Order.Has(Intent.MoveTo) : Change == ChangeKind.Delete && IsRenamed,
            Leeway = Leeway,
            Terms = Terms with
            {
                NamedTtlSeconds =
                    HasNamedTtl && ttlMs % 1000 == 0 && ttlMs / 1000 is > 0 and <= int.MaxValue ? (int)(ttlMs / 1000) : 0,
                HasOlderPeer = Session is not null && transaction.Tombstones.HasPeerWithoutSessionStamps,
                MayBeLate = Terms.MayBeLate && ExpiresAtMs > 0 && IsPlainWrite,
                Sight =
                    !IsRead ? KeySight.Unread
                    : areReadsCurrent ? KeySight.Current
                    : KeySight.Read,
            },
            Basis = Basis ?? default,
            EntryKind = Paged?.Kind ?? Value?.Kind ?? default,
            Edited = edited,
            Value =
                kind == ChangeKind.Put && Value is not null && edited is null
                    ? new(Paged is null ? ((PackedValue)Value).Encode() : Paged.Root)
                    : _body,
            IsValueImmutable = Change == ChangeKind.Put && (Paged is not null || Value is CollectionValue { IsEdited: true }),
            EndsAtMs = ExpiresAtMs,
        };
    }
}

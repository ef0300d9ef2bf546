using System.Buffers;
using Holdfast.Observing;
using Holdfast.Pages;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>One key in a transaction: the entry as read, and the planned change.</summary>
internal sealed class KeySlot(SessionKey key)
{
    /// <summary>Whether the value of the basis has not been given back to the store.</summary>
    private bool _holdsValue;

    /// <summary>The number of the last command that has used it.</summary>
    private int _lastCommand = -1;

    public SessionKey Key => key;

    /// <summary>The client of the last command that has named it. A batch can have commands of several.</summary>
    public IRequester Requester { get; set; } = null!;

    /// <summary>How many commands have used it. A script or a queue of commands is one.</summary>
    public int Requests { get; set; }

    /// <summary>Whether the value of the basis stays with the caller, who keeps it until the work has ended.</summary>
    public bool IsBorrowed { get; private set; }

    /// <summary>Whether the store was asked.</summary>
    public bool IsRead { get; private set; }

    /// <summary>Whether a command has asked for the stored entry, and not only read it in order to write or delete.</summary>
    public bool IsLookedUp { get; set; }

    /// <summary>How many such commands have found nothing.</summary>
    public int Misses { get; set; }

    /// <summary>What the store had; null for nothing.</summary>
    public Entry? Basis { get; private set; }

    /// <inheritdoc cref="EntryResult.Expired"/>
    public ExpiredEntry? Expired { get; set; }

    /// <summary>The command that has deleted its entry; null for none, and for a flush.</summary>
    public Deletion? DeletedBy { get; set; }

    /// <summary>For a key that was replaced without a read: whether a count has found it in the store. Null before the first count.</summary>
    public bool? IsStored { get; set; }

    /// <summary>The commit demands that this much of the basis still holds.</summary>
    public Dependency Dependency { get; set; }

    /// <summary>What a later command is going to read.</summary>
    public Reads Expected { get; set; }

    /// <summary>The value after the commands so far. Null for a missing key, and for one whose value was not read.</summary>
    public EntryValue? Value { get; set; }

    /// <summary>What the commit puts for a value that lies in pages; otherwise null.</summary>
    public PagedPut? Paged { get; set; }

    /// <summary>The expiry after the commands so far; 0 for never.</summary>
    public long ExpiresAtMs { get; set; }

    /// <summary>Whether the last renewal has named a time, and not a TTL.</summary>
    public bool IsExpiryAbsolute { get; set; }

    /// <summary>Whether its last command has only asked for a TTL, which <see cref="SlackRenewals"/> may lengthen.</summary>
    public bool AllowsSlack { get; set; }

    /// <summary>Whether a command of this transaction has named <see cref="ExpiresAtMs"/> as a TTL.</summary>
    public bool HasNamedTtl { get; set; }

    /// <summary>The entry of another key whose expiry this key has taken over, if that expiry may include slack.</summary>
    public Entry? CopiedSlack { get; set; }

    /// <summary>The stored entry from which the key has its expiry, if that expiry may include slack.</summary>
    public Entry? SlackOrigin => CopiedSlack ?? (Basis is { Slack: not SlackState.None } ? Basis : null);

    /// <inheritdoc cref="Sessions.Change.Slack"/>
    public SlackState Slack { get; set; }

    /// <inheritdoc cref="Sessions.Change.GrantedTtlSeconds"/>
    public int GrantedTtlSeconds { get; set; }

    public ChangeKind Change { get; set; } = ChangeKind.Check;

    /// <summary>The size of the value that is put, as the budget has counted it.</summary>
    public long WrittenBytes { get; set; }

    /// <summary>Whether a command has deleted the key, although it seemed missing.</summary>
    public bool StaysMissing { get; set; }

    /// <summary>Whether its last delete has moved the value to another key.</summary>
    public bool IsRenamed { get; set; }

    /// <summary>All that the commands so far have asked.</summary>
    public Intent Intent { get; set; }

    /// <summary>The bytes that an HTTP request puts, in place of a <see cref="Value"/>.</summary>
    public ReadOnlySequence<byte> Body { get; set; }

    /// <summary>The timestamp at which the first save since the key's last logout reached Holdfast. Without one, that of the logout or first write.</summary>
    public long ArrivedAt { get; set; } = long.MaxValue;

    /// <summary>How much earlier than <see cref="ArrivedAt"/> the save or logout may have arrived, because it has waited through a pause.</summary>
    public TimeSpan Uncertainty { get; set; }

    /// <summary>The tombstone that its logout leaves; null for none.</summary>
    public TombstoneKind? Leaves { get; set; }

    /// <summary>The tombstone that has dropped its write; null for none.</summary>
    public TombstoneKind? DroppedBy { get; set; }

    /// <summary>Whether the key is logged out, and not written again.</summary>
    public bool IsLogout => Change != ChangeKind.Put && (Intent & Intent.LogOut) != 0;

    public bool Deletes => Change == ChangeKind.Delete || StaysMissing;

    /// <summary>Whether its change needs space.</summary>
    public bool Stores => Change is ChangeKind.Put or ChangeKind.Renew && DroppedBy is null;

    /// <summary>Whether it stores a collection that has only lost items.</summary>
    public bool OnlyShrinks => Change == ChangeKind.Put && (Intent & ~Intent.Look) == Intent.Remove;

    /// <summary>Whether the store edits the key's own value in place. It then keeps the expiry itself.</summary>
    public bool IsInPlace => Value?.Edited is { } edited && edited == Basis?.Value;

    /// <summary>Whether the key has an entry after the commands so far.</summary>
    public bool Exists => Change == ChangeKind.Check ? Basis is not null : Change != ChangeKind.Delete;

    /// <summary>Whether a write would create the key now; null if only a read could tell.</summary>
    public bool? IsMissing => IsRead || Change != ChangeKind.Check ? !Exists : null;

    /// <summary>False for a key that was only expected. It is no part of the commit.</summary>
    public bool IsUsed => Change != ChangeKind.Check || Dependency != Dependency.None || StaysMissing || IsLogout;

    private Condition Condition =>
        Dependency switch
        {
            Dependency.None => Condition.Always,
            Dependency.Existence => Basis is null ? Condition.Absent : Condition.Present,
            Dependency.Value => Basis is null ? Condition.Absent : Condition.SameValue,
            Dependency.Expiry => Basis is null ? Condition.Absent : Condition.Unchanged,
        };

    /// <summary>Whether the store must be asked for this.</summary>
    public bool Lacks(Reads reads) =>
        Change == ChangeKind.Check
        && reads != Reads.Nothing
        && (!IsRead || (reads == Reads.Values && Basis is not null && Value is null));

    /// <summary>What the transaction has written itself does not depend on the store, except for the expiry that an edit in place keeps.</summary>
    public void DependOn(Dependency dependency) =>
        Dependency =
            dependency > Dependency && (Change is ChangeKind.Check or ChangeKind.Renew || IsInPlace) ? dependency : Dependency;

    /// <summary>Whether all that the commands have seen is also true of an entry.</summary>
    public bool HoldsFor(Entry? entry) =>
        Dependency == Dependency.None
        || new Change(ChangeKind.Check, key, Condition) { Basis = Basis ?? default }
            .Judge(entry)
            .Status == StoreStatus.Ok;

    /// <summary>Takes what the store has answered. Returns whether that differs from an earlier answer, or is the first.</summary>
    /// <param name="keepsValue">False to give the value back at once.</param>
    public bool Take(Entry? entry, bool keepsValue, Transaction transaction)
    {
        var isNew = !IsRead || (entry?.Version, entry?.EndsAtMs) != (Basis?.Version, Basis?.EndsAtMs);
        (IsRead, Basis, ExpiresAtMs, _holdsValue) = (true, entry, entry?.EndsAtMs ?? 0, entry is not null);
        if (entry is { } found && keepsValue && found.Value != BytesValue.Omitted)
        {
            Value = transaction.Decode(key, found);
        }
        else
        {
            ReleaseValue();
        }

        return isNew;
    }

    /// <summary>Takes an answer whose value stays with the caller.</summary>
    public void Borrow(Entry? entry) => (IsRead, IsBorrowed, Basis, ExpiresAtMs) = (true, true, entry, entry?.EndsAtMs ?? 0);

    /// <param name="command">Its number within the transaction.</param>
    public void NoteUseBy(int command)
    {
        Requests += command == _lastCommand ? 0 : 1;
        _lastCommand = command;
    }

    /// <param name="hasConditions">Without them, the store could only repeat the read that the transaction has just made.</param>
    public Change ToChange(bool hasConditions)
    {
        var isPrecaution = Change == ChangeKind.Check && StaysMissing;
        var kind = DroppedBy is null ? Change : ChangeKind.Check; // of a dropped write, only the condition remains
        var edited = kind == ChangeKind.Put ? Value?.Edited : null;
        return new(isPrecaution ? ChangeKind.Delete : kind, key, hasConditions ? Condition : Condition.Always)
        {
            IsPrecaution = isPrecaution,
            IsOfRename = Change == ChangeKind.Put ? (Intent & Intent.MoveTo) != 0 : Change == ChangeKind.Delete && IsRenamed,
            IsAbsolute = IsExpiryAbsolute || Slack == SlackState.Barred,
            Slack = Slack,
            GrantedTtlSeconds = GrantedTtlSeconds,
            Basis = Basis ?? default,
            EntryKind = Paged?.Kind ?? Value?.Kind ?? default,
            Edited = edited,
            Value =
                kind == ChangeKind.Put && Value is not null && edited is null
                    ? new(Paged is null ? ((PackedValue)Value).Encode() : Paged.Root)
                    : Body,
            IsValueImmutable = Change == ChangeKind.Put && (Paged is not null || Value is CollectionValue { IsEdited: true }),
            EndsAtMs = ExpiresAtMs,
        };
    }

    public void ReleaseValue()
    {
        if (_holdsValue)
        {
            Basis!.Value.Value.Dispose();
            _holdsValue = false;
        }
    }
}

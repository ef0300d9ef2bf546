using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>One key in a transaction: the entry as read, and the planned change.</summary>
internal sealed class KeySlot(SessionKey key)
{
    public SessionKey Key => key;

    /// <summary>Whether the store was asked. The commit then demands that the answer still holds.</summary>
    public bool IsRead { get; set; }

    /// <summary>What the store had; null for nothing.</summary>
    public Entry? Basis { get; set; }

    /// <summary>Whether the value of the basis is still there. A transaction that only asks for presence gives it back at once.</summary>
    public bool HoldsValue { get; set; }

    /// <summary>What the key has after the commands so far; null for nothing.</summary>
    public Item? Current { get; set; }

    public ChangeKind Change { get; set; } = ChangeKind.Check;

    /// <summary>Whether a command has deleted the key, although it seemed missing.</summary>
    public bool StaysMissing { get; set; }

    /// <summary>Whether the last renewal has named a time, and not a TTL.</summary>
    public bool IsExpiryAbsolute { get; set; }

    /// <summary>All that the commands so far have asked.</summary>
    public Intent Intent { get; set; }

    /// <summary>Whether the store still has what it had.</summary>
    public bool IsSameAs(Entry? now) => (now?.Version, now?.EndsAtMs) == (Basis?.Version, Basis?.EndsAtMs);

    /// <param name="isPlain">A plain store could only repeat the read that the transaction has just made.</param>
    public Change ToChange(bool isPlain)
    {
        var condition = Basis is null ? Condition.Absent : Condition.Unchanged;
        var isPrecaution = Change == ChangeKind.Check && StaysMissing;
        return new(isPrecaution ? ChangeKind.Delete : Change, key, IsRead && !isPlain ? condition : Condition.Always)
        {
            IsPrecaution = isPrecaution,
            IsAbsolute = IsExpiryAbsolute,
            Basis = Basis ?? default,
            EntryKind = Current?.Kind ?? default,
            Value = Change == ChangeKind.Put ? new(Current!.Bytes) : default,
            EndsAtMs = Current?.EndsAtMs ?? 0,
        };
    }

    public void ReleaseValue()
    {
        if (HoldsValue)
        {
            Basis!.Value.Value.Dispose();
            HoldsValue = false;
        }
    }
}

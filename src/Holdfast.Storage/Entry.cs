namespace Holdfast.Storage;

/// <summary>How the bytes of an entry are to be read. The numbers are stored.</summary>
public enum EntryKind : byte
{
    /// <summary>Bytes as the client sent them: a string of Redis.</summary>
    Bytes = 0,

    /// <summary>Fields with values.</summary>
    Hash = 1,

    /// <summary>Different members in no order.</summary>
    Set = 2,

    /// <summary>Items in an order.</summary>
    List = 3,

    /// <summary>Different members in the order of their scores.</summary>
    SortedSet = 4,

    /// <summary>The root of a large hash, whose items lie in other entries. Only the Holdfast program can read those.</summary>
    PagedHash = 5,

    /// <summary>The root of a large set, whose items lie in other entries. Only the Holdfast program can read those.</summary>
    PagedSet = 6,

    /// <summary>The root of a large list, whose items lie in other entries. Only the Holdfast program can read those.</summary>
    PagedList = 7,

    /// <summary>The root of a large sorted set, whose items lie in other entries. Only the Holdfast program can read those.</summary>
    PagedSortedSet = 8,
}

/// <summary>What a key has.</summary>
/// <param name="Kind">How to read the value.</param>
/// <param name="Value">The bytes. Dispose of them.</param>
/// <param name="EndsAtMs">When it expires, by <see cref="IEntryStore.NowMs"/>; 0 for never.</param>
/// <param name="Version">Changes with each write of the value, and as a rule not with a renewal.</param>
public readonly record struct Entry(EntryKind Kind, SessionValue Value, long EndsAtMs, long Version)
{
    /// <summary>The TTL from which its expiry was computed, rounded; 0 if the store does not know. With <see cref="SlackState.Granted"/>, it lacks the slack.</summary>
    public int TtlSeconds { get; init; }

    /// <summary>Whether <see cref="EndsAtMs"/> may include slack.</summary>
    public SlackState Slack { get; init; }

    /// <summary>True if the store has reason to fear that a failover would lose this state. It then cannot stand in for a write.</summary>
    public bool MayBeLost { get; init; }

    /// <summary>True if PostgreSQL has sealed it with one of the <see cref="ValueSecrets"/>. A renewal keeps that.</summary>
    public bool HasSecret { get; init; }

    /// <summary>Null unless it is a session that has entered the index of users, in a store with <see cref="StoreTraits.KeepsOwners"/>.</summary>
    public OwnerStamp? Owners { get; init; }

    /// <summary>The entry as a <see cref="Snapshot"/> has it. Disposes of a value that is not wanted.</summary>
    public Entry KeepValueIf(WantsValue wantsValue, int index)
    {
        if (wantsValue(index, Value.Length))
        {
            return this;
        }

        Value.Dispose();
        return this with { Value = BytesValue.Omitted };
    }
}

/// <summary>The result of a read: the entry, or the reason why there is none.</summary>
/// <param name="Status">How the read ended.</param>
/// <param name="Entry">Present exactly when <paramref name="Status"/> is <see cref="StoreStatus.Ok"/>.</param>
/// <param name="Reason">For a person: why the storage could not serve. Never holds a key or a value.</param>
public readonly record struct EntryResult(StoreStatus Status, Entry? Entry = null, string? Reason = null)
{
    /// <inheritdoc cref="WriteResult.IsPermanent"/>
    internal bool IsPermanent { get; init; }

    /// <inheritdoc cref="WriteResult.IsDamaged"/>
    public bool IsDamaged { get; init; }

    /// <summary>Null unless the key is missing because its entry has expired, and the store still knows that.</summary>
    public ExpiredEntry? Expired { get; init; }

    /// <summary>The result without its entry.</summary>
    public WriteResult Result => new(Status, Reason) { IsPermanent = IsPermanent, IsDamaged = IsDamaged };

    /// <summary>A read that has failed.</summary>
    public static EntryResult Failed(WriteResult failure) =>
        new(failure.Status, Reason: failure.Reason) { IsPermanent = failure.IsPermanent, IsDamaged = failure.IsDamaged };
}

namespace Holdfast.Storage;

/// <summary>What the transaction of a change has seen of its key.</summary>
public enum KeySight : byte
{
    /// <summary>No client has asked for the change. It belongs to one of Holdfast's own records, which never get slack.</summary>
    None,

    Unread,

    /// <summary>The <see cref="Change.Basis"/> may be outdated. A change without a basis has found its key missing.</summary>
    Read,

    /// <summary>As <see cref="Read"/>, but all reads of the transaction have just come from the storage, and are from one moment.</summary>
    Current,
}

/// <summary>How a client has asked for the expiry of a change, and what its transaction has seen. The store derives the slack from this.</summary>
public readonly record struct ExpiryTerms
{
    public KeySight Sight { get; init; }

    /// <summary>True if the last renewal has named a time, and not a TTL.</summary>
    public bool IsAbsolute { get; init; }

    /// <summary>The TTL that a command of the transaction has named. It is 0 for none, and for one that has no whole seconds.</summary>
    public int NamedTtlSeconds { get; init; }

    /// <summary>True for a plain renewal or save, whose key may expire late by <c>sessions.renewal_slack</c>.</summary>
    public bool MayBeLate { get; init; }

    /// <summary>True while an instance of 0.7 shares the storage. It sees the slack only of an entry that is not marked as a session.</summary>
    public bool HasOlderPeer { get; init; }

    /// <summary>Null unless the key has taken over the expiry of another key, and that expiry may include slack.</summary>
    public CopiedExpiry? Copied { get; init; }
}

/// <summary>The entry whose expiry a key has taken over. It is a class because it is rare, and each change would carry its size.</summary>
public sealed record CopiedExpiry(Entry From);

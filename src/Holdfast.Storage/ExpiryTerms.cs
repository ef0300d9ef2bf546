namespace Holdfast.Storage;

/// <summary>How a client has asked for the expiry of a change, and what its transaction has seen. The store derives the slack from this.</summary>
public readonly record struct ExpiryTerms
{
    /// <summary>The time of the transaction. It is 0 for the changes of Holdfast's own records, which never get slack.</summary>
    public long AtMs { get; init; }

    /// <summary>True if the last renewal has named a time, and not a TTL.</summary>
    public bool IsAbsolute { get; init; }

    /// <summary>True if a command of the transaction has named the expiry as a TTL.</summary>
    public bool HasNamedTtl { get; init; }

    /// <summary>True for a plain renewal or save, whose key may expire late by <c>sessions.renewal_slack</c>.</summary>
    public bool MayBeLate { get; init; }

    /// <summary>True if the transaction has read the key. A change without a <see cref="Change.Basis"/> has then found it missing.</summary>
    public bool IsRead { get; init; }

    /// <summary>True if all reads of the transaction came from the storage, and are from one moment.</summary>
    public bool AreReadsCurrent { get; init; }

    /// <summary>Null unless the key has taken over the expiry of another key, and that expiry may include slack.</summary>
    public CopiedExpiry? Copied { get; init; }
}

/// <summary>The entry whose expiry a key has taken over. It is a class because it is rare, and each change would carry its size.</summary>
public sealed record CopiedExpiry(Entry From);

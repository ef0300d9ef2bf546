namespace Holdfast.Storage;

/// <summary>How a store behaves. The traits of an engine never change while it is open.</summary>
public sealed record StoreTraits
{
    public static StoreTraits Default { get; } = new();

    /// <summary>For a table like Kask's.</summary>
    public static StoreTraits OfTextTable { get; } =
        new()
        {
            StoresKeysAsText = true,
            IsPartitioned = true,
            ExpiresUnseen = true,
        };

    /// <summary>
    /// True if a read can show a change that was never acknowledged, and that a failover can still undo. The next commit that succeeds
    /// confirms it.
    /// </summary>
    public bool MayReadUnconfirmed { get; init; }

    /// <summary>True if a read can miss a write that another data centre has acknowledged. A later delete still wins over it.</summary>
    public bool MayLag { get; init; }

    /// <summary>True if a read can have an <see cref="EntryResult.Expired"/>.</summary>
    public bool KeepsExpired { get; init; }

    /// <summary>True if an entry keeps its <see cref="Entry.Owners"/>, and can be addressed by its <see cref="StoredName"/>.</summary>
    public bool KeepsOwners { get; init; }

    /// <summary>True if the database removes an entry at its expiry by itself, so that no expiry ever gets a record.</summary>
    public bool ExpiresUnseen { get; init; }

    /// <summary>True if other programs may change the entries too. Their deletes leave no record.</summary>
    public bool HasOtherWriters { get; init; }

    /// <summary>True if the store does not hash keys, and takes only UTF-8. A record about a key is then named by the key's hash.</summary>
    public bool StoresKeysAsText { get; init; }

    /// <summary>True if some keys can be unreachable while others are served.</summary>
    public bool IsPartitioned { get; init; }

    /// <summary>True if the store takes a large collection without pages.</summary>
    public bool TakesLargeCollectionsWhole { get; init; }
}

namespace Holdfast.Storage;

public static class EntryKinds
{
    /// <summary>The value of a paged kind begins with the id of its collection. A store keeps the id readable.</summary>
    public const int CollectionIdBytes = sizeof(long);

    private const byte PagedOffset = EntryKind.PagedHash - EntryKind.Hash;

    public static bool IsPaged(this EntryKind kind) => kind >= EntryKind.PagedHash;

    /// <param name="kind">Of a collection in one entry.</param>
    public static EntryKind ToPaged(this EntryKind kind) => kind + PagedOffset;

    /// <summary>The type as clients see it.</summary>
    public static EntryKind ToPacked(this EntryKind kind) => kind.IsPaged() ? kind - PagedOffset : kind;
}

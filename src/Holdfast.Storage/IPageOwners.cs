namespace Holdfast.Storage;

/// <summary>What a store needs for paged collections. Their pages are plain entries, and this finds those whose root is gone.</summary>
public interface IPageOwners
{
    /// <summary>Returns the next ids that have an <see cref="OwnerKey"/>. The cursor is 0 for the first call, and after the last id.</summary>
    ValueTask<(WriteResult Result, List<long> Collections, long Cursor)> ListAsync(
        long cursor,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the id of the collection whose root an entry is, or null. An expired root counts while a corrected clock could revive it.</summary>
    /// <param name="name">As <see cref="SealedEntry.Name"/>.</param>
    ValueTask<(WriteResult Result, long? Collection)> FindCollectionAsync(
        int database,
        byte[] name,
        CancellationToken cancellationToken
    );
}

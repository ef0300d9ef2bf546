using Holdfast.Storage;

namespace Holdfast.Naming;

/// <summary>Lists all keys of a store, a page at a time.</summary>
public static class KeyWalk
{
    private const int PageKeys = 1000;

    /// <summary>Ends at the first failure of the store or of the visitor, and returns it.</summary>
    /// <param name="database">Null for all.</param>
    public static async Task<WriteResult> RunAsync(
        Capabilities store,
        int? database,
        Func<KeyPage, Task<WriteResult>> visit,
        CancellationToken cancellationToken
    )
    {
        var (result, all) = await store.FindDatabasesAsync(cancellationToken);
        foreach (var number in database is { } one ? [one] : all)
        {
            for (long? cursor = 0; cursor is not null && result.Status == StoreStatus.Ok; )
            {
                var page = await store.Listing!.ListAsync(number, cursor.Value, PageKeys, cancellationToken);
                result = page.Result.Status == StoreStatus.Ok ? await visit(page) : page.Result;
                cursor = page.Cursor == 0 ? null : page.Cursor;
            }
        }

        return result;
    }
}

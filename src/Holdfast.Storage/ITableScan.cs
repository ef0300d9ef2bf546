namespace Holdfast.Storage;

/// <summary>Lists the keys of all databases by reading whole tables. Only a move out may ask for that.</summary>
public interface ITableScan
{
    int Tables { get; }

    /// <summary>Returns the next keys, and a cursor that is 0 after the last ones. A key may have ended, or be the service's own.</summary>
    /// <param name="cursor">0 for the first page.</param>
    Task<(WriteResult Result, IReadOnlyList<SessionKey> Keys, long Cursor)> ScanAsync(
        int table,
        long cursor,
        CancellationToken cancellationToken
    );
}

namespace Holdfast.Storage;

/// <summary>A feature of an <see cref="IEntryStore"/>: hands out its live entries as they are stored.</summary>
/// <remarks>Of a large collection, such as an <see cref="EntryKind.PagedHash"/>, it hands out only the root, which no import takes alone.</remarks>
public interface ISealedExport
{
    /// <summary>Returns the next entries. An entry that lives from the first page to the last is on exactly one of them.</summary>
    /// <param name="database">The database.</param>
    /// <param name="cursor">0 for the first page.</param>
    /// <param name="cancellationToken">Gives up.</param>
    ValueTask<SealedPage> ExportAsync(int database, long cursor, CancellationToken cancellationToken);
}

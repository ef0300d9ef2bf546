namespace Holdfast.Storage;

/// <summary>A feature of an <see cref="IEntryStore"/>: takes what an <see cref="ISealedExport"/> has handed out.</summary>
/// <remarks>It refuses the root of a large collection, such as an <see cref="EntryKind.PagedHash"/>. Only a move brings its items.</remarks>
public interface ISealedImport
{
    /// <summary>Stores all entries if none of their keys has one and all conditions of the changes hold. Otherwise it stores none.</summary>
    /// <param name="database">The database of the entries.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="changes">Part of the same commit.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>As <see cref="IEntryStore.CommitAsync"/>.</returns>
    ValueTask<WriteResult> ImportAsync(
        int database,
        IReadOnlyList<SealedEntry> entries,
        IReadOnlyList<Change> changes,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the id of the paged collection whose root an entry is, or null.</summary>
    long? CollectionOf(SealedEntry entry) => null;
}

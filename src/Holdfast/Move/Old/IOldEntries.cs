using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>Reads and changes the entries of an old store, with the commands that it has.</summary>
/// <remarks>
/// The fence is a key of database 0. Once it exists, the new store is the truth. Each failure is a <see cref="StoreFailedException"/> or a
/// <see cref="PrimaryChangedException"/>.
/// </remarks>
internal interface IOldEntries
{
    /// <summary>Reads at least the first key, if there is one, and further ones while the answer is small.</summary>
    /// <param name="needsVersions">False to spare the old store the work.</param>
    Task<OldRead> ReadAsync(string fence, int database, IReadOnlyList<byte[]> names, bool needsVersions, WholeLimit whole);

    /// <summary>As <see cref="IEntryStore.CommitAsync"/>. Returns null if the fence is there, and the changes must go to the new store.</summary>
    /// <param name="steps">The checks and edits of large collections.</param>
    Task<WriteResult?> CommitAsync(string fence, IReadOnlyList<Change> changes, IReadOnlyList<OldStep> steps);

    /// <summary>Returns the commands of a move that its user may not run, as far as the store tells. It changes nothing.</summary>
    Task<IReadOnlyList<string>> FindForbiddenCommandsAsync(string fence, MoveRights rights);
}

/// <param name="IsFenced">Whether the fence was there.</param>
/// <param name="Entries">In the order of the keys; null for a missing one.</param>
internal sealed record OldRead(bool IsFenced, IReadOnlyList<OldEntry?> Entries);

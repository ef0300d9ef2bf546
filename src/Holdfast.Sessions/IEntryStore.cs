namespace Holdfast.Sessions;

/// <summary>Reads entries, and applies conditional changes. Each engine implements this, and knows no command.</summary>
/// <remarks>
/// The rules of <see cref="ISessionStore"/> hold here too: failures are results, keys and values are borrowed until the task completes, a
/// change that failed may still take effect, and all members may be called concurrently.
/// The program sends an unavailable commit again, unless its result is a doubt (docs/internals/decisions/waiting.md).
/// </remarks>
public interface IEntryStore
{
    /// <summary>The store's clock, by which entries end. Milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>True for a store that applies the changes of a commit one by one, and cannot flush database 0. Its keys are plain as a rule.</summary>
    bool IsPlain { get; }

    /// <summary>
    /// True for a key that can only have a string, with a life of whole seconds and without a version. Its conditions are reads before the
    /// write. Such a key must be a plain name of database 0.
    /// </summary>
    bool IsPlainKey(SessionKey key) => IsPlain;

    /// <summary>True if the store has served while a write without a time still got <c>default_ttl</c>. Its clients may rely on that.</summary>
    bool KeepsDefaultLife { get; }

    /// <summary>
    /// True if a read can show a change that was never acknowledged, and that a failover can still undo. The next commit that succeeds
    /// confirms it.
    /// </summary>
    bool MayReadUnconfirmed => false;

    /// <summary>True if a read can miss a write that another data centre has acknowledged. A later delete still wins over it.</summary>
    bool MayLag => false;

    /// <summary>Reads the live entry of a key. The caller disposes of its value.</summary>
    ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken);

    /// <summary>Applies all changes if all their conditions hold, and otherwise none. Conditions are about the state before the commit.</summary>
    /// <param name="changes">At most one for each key. Flushes come first.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>
    /// For a condition that does not hold: <see cref="StoreStatus.Exists"/> if its key has a live entry, or else
    /// <see cref="StoreStatus.NotFound"/>.
    /// </returns>
    ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken);

    /// <summary>Returns something that not every store has, such as <see cref="IKeyListing"/>; null if this one does not.</summary>
    TFeature? GetFeature<TFeature>()
        where TFeature : class;
}

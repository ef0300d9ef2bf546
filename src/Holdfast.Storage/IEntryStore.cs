namespace Holdfast.Storage;

/// <summary>Reads entries, and applies conditional changes. Each engine implements this, and knows no command.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>A missing or expired key, unavailable storage and full storage are results. An exception means a bug in the store, or that the caller
/// cancelled.</item>
/// <item>Keys and values are borrowed until the returned task completes, even if the task fails.</item>
/// <item>A commit with the result <see cref="StoreStatus.Ok"/> is as durable as the store promises. One that failed or was cancelled may still
/// take effect. The program sends an unavailable commit again, unless its result is a doubt (docs/internals/design/transactions.md).</item>
/// <item>All members may be called concurrently.</item>
/// </list>
/// </remarks>
public interface IEntryStore
{
    /// <summary>The store's clock, by which entries expire. Milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>What the store can do. Every request reads this, so return a stored object.</summary>
    Capabilities Capabilities => Capabilities.Default;

    StoreTraits Traits => StoreTraits.Default;

    StoreState State => StoreState.Default;

    /// <summary>
    /// Hexadecimal digits that all instances know, and that the storage does not. While a secret is being replaced, the previous one comes
    /// first. Empty if messages stay within one process.
    /// </summary>
    /// <remarks>The instances pass their messages in entries. The key of an entry encrypts its value, so these keys contain a secret.</remarks>
    string[] MessageSecrets => [];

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

    /// <summary>Asks the storage itself whether it can serve now. By default, it reads a key that never exists.</summary>
    async ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken)
    {
        EntryResult read = await ReadAsync(RecordFamilies.Probe.Key, cancellationToken).ConfigureAwait(false);
        read.Entry?.Value.Dispose();
        return read.Status is StoreStatus.Ok or StoreStatus.NotFound
            ? StoreHealth.Healthy
            : StoreHealth.Unhealthy(read.Reason ?? read.Status.ToString());
    }

    /// <summary>
    /// Reads the live entries of several keys. A store that meets <see cref="Need.Snapshots"/> reads them at one moment, in one round
    /// trip. The default reads them one after the other.
    /// </summary>
    /// <param name="wantsValue">Ask it before a value is kept, so that the caller can bound their memory.</param>
    ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) => Snapshot.ReadPiecemealAsync(keys, wantsValue, ReadAsync, cancellationToken);

    /// <summary>
    /// Returns what this process has read or written for a key a moment ago, or null. The copy may be outdated. A change can begin from it
    /// without a round trip, because its commit checks the version.
    /// </summary>
    Entry? Recall(SessionKey key) => null;
}

using System.Buffers;

namespace Holdfast.Sessions;

/// <summary>Stores sessions, for programs that use a store as a library. <see cref="SessionStoreAdapter"/> provides it over an <see cref="IEntryStore"/>.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>A missing or expired key, unavailable storage and full storage are results. An exception means a bug in the store, or that the caller
/// cancelled.</item>
/// <item>Keys and values are borrowed until the returned task completes, even if the task fails.</item>
/// <item>A write with the result <see cref="StoreStatus.Ok"/> is as durable as the store promises. A write that failed or was cancelled may
/// still take effect.</item>
/// <item>Writes to one key take effect one after another, and are never mixed.</item>
/// <item>All members may be called concurrently.</item>
/// </list>
/// </remarks>
public interface ISessionStore : IAsyncDisposable
{
    /// <summary>Reads the value of <paramref name="key"/>; the caller disposes of the result's value.</summary>
    ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken);

    /// <summary>Stores <paramref name="value"/> under <paramref name="key"/>, replacing what was there and its TTL.</summary>
    ValueTask<WriteResult> SetAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken);

    /// <summary>
    /// Stores <paramref name="value"/> under <paramref name="key"/> unless a live entry is there. The result is then <see cref="StoreStatus.Exists"/>.
    /// </summary>
    /// <remarks>On Cassandra, two callers at the same moment may both succeed, and one of the values wins. Do not use this as a lock.</remarks>
    ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken);

    /// <summary>
    /// Renews the entry of <paramref name="key"/>, which then ends after <paramref name="ttl"/> or up to a tenth later. Writes nothing if it
    /// already does. This may also shorten the life of the entry. The result is <see cref="StoreStatus.NotFound"/> if there is no live entry.
    /// </summary>
    ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken);

    /// <summary>
    /// As <see cref="TouchAsync"/>, but only for the value that a read has returned. A write or delete that begins after this call, or that
    /// has replaced the value, keeps its effect. The result does not tell whether that was the case.
    /// </summary>
    /// <param name="key">The key of the read.</param>
    /// <param name="served">What this store has returned. The caller may dispose of it as soon as the call returns its task.</param>
    /// <param name="ttl">The new life.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <remarks>The default renews whatever the key has. It is for stores that cannot do better.</remarks>
    ValueTask<WriteResult> RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl, CancellationToken cancellationToken) =>
        TouchAsync(key, ttl, cancellationToken);

    /// <summary>Replaces the live entry of <paramref name="key"/>. Without one, the result is <see cref="StoreStatus.NotFound"/>.</summary>
    /// <remarks>By default and on Cassandra, this is a read and then a write. A delete between the two is undone.</remarks>
    async ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        WriteResult found = Presence(await GetAsync(key, cancellationToken).ConfigureAwait(false));
        return found.Status == StoreStatus.Ok ? await SetAsync(key, value, ttl, cancellationToken).ConfigureAwait(false) : found;
    }

    /// <summary>Removes the live entry of <paramref name="key"/>. Without one, the result is <see cref="StoreStatus.NotFound"/>.</summary>
    /// <remarks>By default and on Cassandra, this is a read and then a delete. Two callers at the same moment may both succeed.</remarks>
    async ValueTask<WriteResult> DeleteIfPresentAsync(SessionKey key, CancellationToken cancellationToken)
    {
        WriteResult found = Presence(await GetAsync(key, cancellationToken).ConfigureAwait(false));
        return found.Status == StoreStatus.Ok ? await DeleteAsync(key, cancellationToken).ConfigureAwait(false) : found;
    }

    /// <summary>Removes <paramref name="key"/>; <see cref="StoreStatus.Ok"/> whether or not it was there.</summary>
    ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken);

    /// <summary>Asks the storage itself whether it can serve now.</summary>
    ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken);

    private static WriteResult Presence(in ReadResult read)
    {
        read.Value?.Dispose();
        return new WriteResult(read.Status, read.Reason);
    }
}

using System.Buffers;

namespace Holdfast.Sessions;

/// <summary>Provides <see cref="ISessionStore"/> over the reads and commits of an <see cref="IEntryStore"/>.</summary>
public abstract class SessionStoreAdapter : ISessionStore
{
    internal SessionStoreAdapter() { }

    /// <summary>The store that serves all calls.</summary>
    internal abstract IEntryStore Adapted { get; }

    /// <inheritdoc/>
    public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken) =>
        Adapted.GetSessionAsync(key, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        CancellationToken cancellationToken
    ) => Adapted.PutAsync(key, value, ttl, Condition.Always, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        CancellationToken cancellationToken
    ) => Adapted.PutAsync(key, value, ttl, Condition.Absent, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        CancellationToken cancellationToken
    ) => Adapted.PutAsync(key, value, ttl, Condition.Present, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
        Adapted.TouchSessionAsync(key, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> RenewAsync(
        SessionKey key,
        SessionValue served,
        SessionTtl ttl,
        CancellationToken cancellationToken
    ) => Adapted.RenewServedAsync(key, served.Entry, ttl, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) =>
        Adapted.CommitOneAsync(new Change(ChangeKind.Delete, key), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeleteIfPresentAsync(SessionKey key, CancellationToken cancellationToken) =>
        Adapted.CommitOneAsync(new Change(ChangeKind.Delete, key, Condition.Present), cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();

    /// <summary>The sessions of any store. Disposing of the result leaves the store open.</summary>
    internal static ISessionStore Over(IEntryStore store) => new View(store);

    private sealed class View(IEntryStore store) : SessionStoreAdapter
    {
        internal override IEntryStore Adapted => store;

        public override ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
            store.CheckHealthAsync(cancellationToken);

        public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

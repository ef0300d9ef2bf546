using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Which store is the source of truth.</summary>
internal enum RouteKind
{
    OwnStore,

    /// <summary>The own store lacks entries, or it is not known where they are.</summary>
    Between,
    Forwarding,
}

/// <summary>Where the entries of users are in one phase of a move. Each failure is a result or a <see cref="StoreFailedException"/>.</summary>
internal interface IRoute
{
    /// <summary>A cursor with this bit belongs to the old store. Cursors of both stores stay below it.</summary>
    const long OldCursor = 1L << 52;

    RouteKind Kind => RouteKind.Between;

    /// <summary>The other store, if it has entries that the own store lacks. Otherwise null.</summary>
    OldStore? Remote => null;

    /// <summary>Those of the other store, if the writes go there. Otherwise null.</summary>
    IReplicas? Replicas => null;

    /// <summary>Why a forwarded write has failed in the last seconds, or null. A Redis that is full still answers each look.</summary>
    string? RecentFailure => null;

    /// <summary>What the other store cannot do, if the requests go there.</summary>
    Limitation? WhyUnsupported(SessionKey key, Need need) => null;

    /// <inheritdoc cref="IEntryStore.ReadAsync"/>
    ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken);

    /// <summary>As <see cref="IEntryStore.ReadManyAsync"/>, for the keys of clients.</summary>
    ValueTask<Snapshot> ReadManyAsync(IReadOnlyList<SessionKey> keys, WantsValue wantsValue, CancellationToken cancellationToken);

    /// <summary>As <see cref="IEntryStore.CommitAsync"/>, but no basis has bytes.</summary>
    ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken);

    /// <inheritdoc cref="IKeyListing.CountAsync"/>
    ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken);

    /// <summary>As <see cref="IKeyListing.ListAsync"/>, but a key can come twice.</summary>
    ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken);
}

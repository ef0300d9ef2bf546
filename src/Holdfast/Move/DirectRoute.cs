using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Serves from the new store alone: after a move, and without one.</summary>
internal sealed class DirectRoute(IEntryStore store) : IRoute
{
    public RouteKind Kind => RouteKind.OwnStore;

    private IKeyListing Listing => store.Capabilities.Listing!;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        store.ReadAsync(key, cancellationToken);

    public ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) => store.ReadManyAsync(keys, wantsValue, cancellationToken);

    public ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken) =>
        store.CommitAsync(changes, cancellationToken);

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        Listing.CountAsync(database, cancellationToken);

    /// <summary>A list that began in the old store starts again.</summary>
    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        Listing.ListAsync(
            database,
            cursor is >= IRoute.OldCursor and < 2 * IRoute.OldCursor ? 0 : cursor,
            count,
            cancellationToken
        );
}

using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>
/// For an instance that has started during an outage. When the storage returns, its sessions may be outdated by a move out. So each request
/// first asks the <see cref="Witnesses"/>, until one has an answer.
/// </summary>
/// <param name="findRoute">Asks them, or throws a <see cref="StoreFailedException"/>.</param>
internal sealed class UncheckedRoute(Func<CancellationToken, Task<IRoute>> findRoute) : IRoute
{
    public RouteKind Kind => RouteKind.OwnStore;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        await (await findRoute(cancellationToken)).ReadAsync(key, cancellationToken);

    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) => await (await findRoute(cancellationToken)).ReadManyAsync(keys, wantsValue, cancellationToken);

    public async ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken) =>
        await (await findRoute(cancellationToken)).CommitAsync(changes, cancellationToken);

    public async ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        await (await findRoute(cancellationToken)).CountAsync(database, cancellationToken);

    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        await (await findRoute(cancellationToken)).ListAsync(database, cursor, count, cancellationToken);
}

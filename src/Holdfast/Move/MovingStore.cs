using Holdfast.Move.Old;
using Holdfast.Move.Remote;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>The store as both doors see it. It hands each call to the route of the present phase.</summary>
/// <param name="store">The new store. The service's own entries are always there.</param>
/// <param name="old">Null without <c>move.from</c>.</param>
/// <param name="databaseCount"><c>redis.databases</c>. Further databases of the other store belong to other programs.</param>
internal sealed class MovingStore(IEntryStore store, OldStore? old, int databaseCount = Databases.Count)
    : IEntryStore,
        IKeyListing,
        IHighDatabases
{
    private static readonly Limitation s_noUserIndex = new(
        "the index of users rests during a move",
        "Finish the move, or search with 'holdfast sessions end --attribute user=ID'."
    );

    private readonly TaskCompletionSource _hasRoute = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IRoute? _route;
    private volatile Capabilities? _whileForwarding;

    /// <summary>Calls wait until it is first set.</summary>
    public IRoute? Route
    {
        get => _route;
        set
        {
            _route = value;
            _hasRoute.TrySetResult();
        }
    }

    public long NowMs => store.NowMs;

    public Capabilities Capabilities =>
        _route switch
        {
            { Replicas: { } replicas } => WhileForwardingTo(replicas),
            { Kind: RouteKind.OwnStore } => WithoutMove,
            _ => DuringMove,
        };

    public StoreTraits Traits =>
        _route switch
        {
            { Replicas: not null } => TraitsWhileForwarding,
            { Kind: RouteKind.OwnStore } => store.Traits,
            _ => TraitsDuringMove,
        };

    public StoreState State => store.State;

    public string[] MessageSecrets => store.MessageSecrets;

    public bool CanList => store.Capabilities.Listing is { CanList: true };

    private Capabilities WithoutMove =>
        field ??= store.Capabilities with
        {
            WhyUnsupported = (key, need) => WhyNoUserIndex(need) ?? store.WhyUnsupported(key, need),
            Listing = store.Capabilities.Listing is null ? null : this,
        };

    /// <summary>Listing and counting follow the route. The operations that are left out would miss the other store's entries.</summary>
    private Capabilities DuringMove =>
        field ??= new()
        {
            WhyUnsupported = WhyUnsupportedDuringMove,
            Listing = WithoutMove.Listing,
            HighDatabases = store.Capabilities.HighDatabases is null ? null : this,
            Replicas = store.Capabilities.Replicas,
            PageOwners = store.Capabilities.PageOwners,
        };

    private StoreTraits TraitsDuringMove => field ??= store.Traits with { KeepsExpired = false, HasOtherWriters = true };

    private StoreTraits TraitsWhileForwarding =>
        field ??= TraitsDuringMove with { TakesLargeCollectionsWhole = store.Capabilities.PageOwners is not null };

    public static bool IsOwn(Change change) => Databases.DatabaseOf(change.Key.Utf8.Span) is null;

    /// <summary>A commit that has read a large collection before the change-over of a move in must run again.</summary>
    public static ValueTask<WriteResult> CommitAsync(IRoute route, Change[] changes, CancellationToken cancellationToken) =>
        route.Kind != RouteKind.Forwarding && RemoteCommit.NeedsOtherStore(changes)
            ? new(WriteResult.Exists)
            : route.CommitAsync(
                route is { Kind: RouteKind.OwnStore, Replicas: null } ? changes : Array.ConvertAll(changes, WithExactExpiry),
                cancellationToken
            );

    /// <summary>While another store has a part of the sessions, no renewal gets slack.</summary>
    private static Change WithExactExpiry(Change change) => change with { Terms = change.Terms with { MayBeLate = false } };

    public Entry? Recall(SessionKey key) => _route is DirectRoute ? store.Recall(key) : null;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        _route is DirectRoute || Databases.DatabaseOf(key.Utf8.Span) is null
            ? store.ReadAsync(key, cancellationToken)
            : ReadOnRouteAsync(key, cancellationToken);

    /// <remarks>The keys are all of clients, or all the service's own.</remarks>
    public ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) =>
        Databases.DatabaseOf(keys[0].Utf8.Span) is null
            ? store.ReadManyAsync(keys, wantsValue, cancellationToken)
            : RunAsync(route => route.ReadManyAsync(keys, wantsValue, cancellationToken), Snapshot.Failed);

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        _route is DirectRoute && old is null
            ? store.CommitAsync(changes, cancellationToken)
            : CommitOnRouteAsync(changes, cancellationToken);

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        store.CheckHealthAsync(cancellationToken);

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        RunAsync(route => route.CountAsync(database, cancellationToken), failure => new KeyCount(failure));

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        RunAsync(route => route.ListAsync(database, cursor, count, cancellationToken), failure => new KeyPage(failure, []));

    public ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(CancellationToken cancellationToken) =>
        RunAsync(route => FindHighAsync(route.Remote, cancellationToken), failure => (failure, []));

    /// <summary>Waits for the first route.</summary>
    public async Task<IRoute> FindRouteAsync()
    {
        await _hasRoute.Task;
        return _route!;
    }

    private async ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(
        OldStore? remote,
        CancellationToken cancellationToken
    )
    {
        var (result, own) = await store.Capabilities.HighDatabases!.FindHighAsync(cancellationToken);
        var counts = remote is not null && databaseCount > Databases.Count ? await remote.CountAsync() : [];
        var high = counts
            .Select(count => count.Database)
            .Where(database => database >= Databases.Count && database < databaseCount);
        return (result, [.. own.Union(high).Order()]);
    }

    private Capabilities WhileForwardingTo(IReplicas replicas) =>
        _whileForwarding is { } known && known.Replicas == replicas
            ? known
            : _whileForwarding = DuringMove with { Replicas = replicas, PageOwners = null };

    /// <summary>What the new store cannot serve is refused from the first day, while the servers can still go back.</summary>
    private Limitation? WhyUnsupportedDuringMove(SessionKey key, Need need)
    {
        var isForwarding = _route is { Kind: RouteKind.Forwarding };
        if (need is Need.Receipts or Need.Fences && isForwarding)
        {
            return ForwardingRoute.NoReceipts;
        }

        // A store that cannot list database 0 only searches the others, and that search knows nothing of the old store.
        var asked = need == Need.WholeDatabase ? Databases.KeyOf(0, default) : key;
        return WhyNoUserIndex(need) ?? store.WhyUnsupported(asked, need) ?? _route?.WhyUnsupported(key, need);
    }

    /// <summary>The index ends a session by its stored name, which the other store does not know. A copy there would stay valid.</summary>
    private Limitation? WhyNoUserIndex(Need need) =>
        need == Need.UserIndex && _route is not (null or DirectRoute) ? s_noUserIndex : null;

    private ValueTask<EntryResult> ReadOnRouteAsync(SessionKey key, CancellationToken cancellationToken) =>
        RunAsync(route => route.ReadAsync(key, cancellationToken), EntryResult.Failed);

    private ValueTask<WriteResult> CommitOnRouteAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        var detached = Array.ConvertAll(changes.ToArray(), Detach);
        return Array.TrueForAll(detached, IsOwn)
            ? store.CommitAsync(detached, cancellationToken)
            : RunAsync(route => CommitAsync(route, detached, cancellationToken), failure => failure);
    }

    /// <summary>
    /// Drops the bytes of the basis. They may come from the other store, or be disposed before a route is done. A key without
    /// versions needs a value to renew. With the condition <see cref="Condition.Present"/> its store reads that itself.
    /// </summary>
    private Change Detach(Change change) =>
        change with
        {
            Basis = change.Basis with
            {
                Value =
                    change is { Kind: ChangeKind.Renew, Owners: not null, Basis.Value: BytesValue kept } && _route is DirectRoute
                        ? kept // PostgreSQL seals these bytes again with the new stamp
                        : (change.Basis.Value as RemoteEntry)!,
            },
            Condition =
                change.Kind == ChangeKind.Renew && !store.Supports(change.Key, Need.Conditions)
                    ? Condition.Present
                    : change.Condition,
        };

    private async ValueTask<TResult> RunAsync<TResult>(Func<IRoute, ValueTask<TResult>> call, Func<WriteResult, TResult> failed)
    {
        try
        {
            await _hasRoute.Task;
            return await call(_route!);
        }
        catch (StoreFailedException failure)
        {
            return failed(failure.Result);
        }
    }
}

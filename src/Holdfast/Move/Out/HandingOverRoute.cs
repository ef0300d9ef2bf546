using Holdfast.Move.Old;
using Holdfast.Move.Remote;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>Serves from Redis, and first hands over what the store has for the keys of a request.</summary>
/// <remarks>The store gets the changes of the keys that it has. So if Redis loses a hand-over, the second one undoes no logout.</remarks>
internal sealed class HandingOverRoute(IEntryStore store, Courier courier, DepartureRecord record, ForwardingRoute redis) : IRoute
{
    public RouteKind Kind => RouteKind.Forwarding;

    public OldStore Remote => redis.Remote;

    public IReplicas Replicas => redis.Replicas;

    public string? RecentFailure => redis.RecentFailure;

    public Limitation? WhyUnsupported(SessionKey key, Need need) => redis.WhyUnsupported(key, need);

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        await courier.HandOverAsync([key], Refuse);
        return await redis.ReadAsync(key, cancellationToken);
    }

    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        await courier.HandOverAsync(keys, Refuse);
        return await redis.ReadManyAsync(keys, wantsValue, cancellationToken);
    }

    public async ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        if (RemoteCommit.NeedsOwnStore(changes))
        {
            return WriteResult.Exists;
        }

        var byFlush = changes.Where(change => !MovingStore.IsOwn(change)).ToLookup(change => change.Kind == ChangeKind.Flush);
        HashSet<SessionKey> held = [];
        foreach (var keys in byFlush[false].GroupBy(ForbidsRestore, change => change.Key))
        {
            held.UnionWith(await courier.HandOverAsync(keys, (key, _) => held.Add(key), isForWrite: keys.Key));
        }

        Change[] outdated =
        [
            .. byFlush[true],
            .. from change in byFlush[false]
            where change.Kind == ChangeKind.Delete && held.Contains(change.Key)
            select new Change(ChangeKind.Delete, change.Key),
        ];
        if (outdated.Length > 0)
        {
            (await store.CommitAsync(outdated, cancellationToken)).ThrowIfFailed();
        }

        return await (await redis.CommitAsync(changes, cancellationToken)).ThenAsync(UpdateStoreAsync, cancellationToken);

        // Redis has the values, so a failure here fails no request. The engine reports it.
        async ValueTask<WriteResult> UpdateStoreAsync(CancellationToken token)
        {
            var puts = byFlush[false].Where(change => change.Kind == ChangeKind.Put && held.Contains(change.Key));
            await Task.WhenAll(
                puts.Select(put =>
                    put.Edited is RemoteEntry remote
                        ? EditReplay.ReplayAsync(store, put.Key, remote)
                        : store
                            .CommitAsync(
                                new[] { put with { Condition = Condition.Present, Basis = default, LastCheck = null } },
                                token
                            )
                            .AsTask()
                )
            );
            return WriteResult.Ok;
        }
    }

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        redis.CountAsync(database, cancellationToken);

    /// <summary>Until the sweep has ended, the first pages are empty: each hands over a page of the store. Then Redis lists its keys.</summary>
    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        if (cursor >= IRoute.OldCursor || record.Current.Phase != DeparturePhase.HandingOver)
        {
            return await redis.ListAsync(database, cursor, count, cancellationToken);
        }

        var page = await store.Capabilities.Listing!.ListAsync(database, cursor, count, cancellationToken);
        page.Result.ThrowIfFailed();
        await courier.HandOverAsync(page.Keys.Select(listed => listed.Key));
        return page with { Keys = [], Cursor = page.Cursor == 0 ? IRoute.OldCursor : page.Cursor };
    }

    /// <summary>After a renewal that only extends the TTL, the store's entry still has the right value, and does not live too long.</summary>
    private static bool ForbidsRestore(Change change) =>
        change.Kind switch
        {
            ChangeKind.Check => false,
            ChangeKind.Renew => change.Basis.EndsAtMs == 0 || change.EndsAtMs < change.Basis.EndsAtMs,
            ChangeKind.Put or ChangeKind.Delete or ChangeKind.Flush => true,
        };

    private static void Refuse(SessionKey key, WriteResult damage) => damage.ThrowIfFailed();
}

using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Serves from the new store, and first fetches what that still lacks from the old one.</summary>
internal sealed class CopyingRoute(Arrivals arrivals, OldStore old, IEntryStore store) : IRoute
{
    private readonly FullDiskRoute _onFullDisk = new(arrivals, old, store);

    public OldStore Remote => old;

    private IKeyListing Listing => store.Capabilities.Listing!;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        if (read.Status != StoreStatus.NotFound)
        {
            return read;
        }

        return await TrySettleAsync([key], mayDoWithout: true)
            ? await store.ReadAsync(key, cancellationToken)
            : await _onFullDisk.ReadAsync(key, cancellationToken);
    }

    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        var read = await store.ReadManyAsync(keys, wantsValue, cancellationToken);
        List<SessionKey> missing = [.. keys.Take(read.Entries.Length).Where((_, index) => read.Entries[index] is null)];
        if (missing.Count == 0)
        {
            return read;
        }

        read.DisposeValues();
        return await TrySettleAsync(missing, mayDoWithout: true)
            ? await store.ReadManyAsync(keys, wantsValue, cancellationToken)
            : await Snapshot.ReadPiecemealAsync(keys, wantsValue, ReadAsync, cancellationToken);
    }

    public async ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        var byFlush = changes.Where(change => !MovingStore.IsOwn(change)).ToLookup(change => change.Kind == ChangeKind.Flush);
        var onlyRemoves = Array.TrueForAll(changes, change => !change.AddsData);
        var closes = byFlush[true]
            .Select(flush => arrivals.Close(Databases.DatabaseOf(flush.Key.Utf8.Span)!.Value) with { MayUseDiskReserve = true });
        return await TrySettleAsync(byFlush[false].Select(change => change.Key), mayDoWithout: onlyRemoves)
            ? await store.CommitAsync((Change[])[.. changes, .. closes], cancellationToken)
            : await _onFullDisk.DeleteAsync([.. changes, .. closes], cancellationToken);
    }

    /// <summary>An estimate: the larger of both counts.</summary>
    public async ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken)
    {
        var count = await Listing.CountAsync(database, cancellationToken);
        if (count.Result.Status != StoreStatus.Ok || await arrivals.IsClosedAsync(database))
        {
            return count;
        }

        var (_, keys, expiring) = (await old.CountAsync()).Find(counted => counted.Database == database);
        return (keys > count.Keys ? new(WriteResult.Ok, keys, expiring) : count) with { IsMoving = true };
    }

    /// <summary>The first pages are empty: each copies a page of the old store. Then the new store has all keys, and lists them.</summary>
    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        var unlisted = 0;
        if ((cursor == 0 || (cursor & IRoute.OldCursor) != 0) && !await arrivals.IsClosedAsync(database))
        {
            var copied = await old.ListAsync(database, cursor & ~IRoute.OldCursor);
            await arrivals.CopyAsync(database, copied.Names);
            unlisted = copied.IsComplete ? 0 : 1;
            if (copied.Cursor != 0)
            {
                return new(WriteResult.Ok, [], copied.Cursor | IRoute.OldCursor, unlisted);
            }
        }

        var page = await new DirectRoute(store).ListAsync(database, cursor, count, cancellationToken);
        return page with { Unlisted = page.Unlisted + unlisted };
    }

    /// <summary>Returns false if the disk is full and the caller may do without.</summary>
    private async Task<bool> TrySettleAsync(IEnumerable<SessionKey> keys, bool mayDoWithout)
    {
        try
        {
            await arrivals.SettleAsync(keys);
            return true;
        }
        catch (StoreFailedException failure) when (mayDoWithout && failure.Result.Status == StoreStatus.OutOfSpace)
        {
            return false;
        }
    }
}

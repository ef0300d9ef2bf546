using Holdfast.Storage;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Out;

/// <summary>Serves from the store, and queues each key that is used for its copy. No request waits for Redis.</summary>
/// <param name="afterSwitch">The route of a request that finds the fence.</param>
internal sealed class MirroringRoute(
    IEntryStore store,
    MirrorQueue queue,
    Courier courier,
    DepartureRecord record,
    IRoute afterSwitch
) : IRoute
{
    private readonly DirectRoute _direct = new(store);

    public RouteKind Kind => RouteKind.OwnStore;

    public IReplicas? Replicas => record.Current.IsForwarding ? afterSwitch.Replicas : null;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        return await IsValidAsync([key], new(read.Result, [read.Entry]))
            ? read
            : await afterSwitch.ReadAsync(key, cancellationToken);
    }

    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        var read = await store.ReadManyAsync(keys, wantsValue, cancellationToken);
        return await IsValidAsync(keys, read) ? read : await afterSwitch.ReadManyAsync(keys, wantsValue, cancellationToken);
    }

    public async ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        var checksFence =
            record.MayBeFenced
            || (
                store.Supports(Need.MultiKeyCommits)
                && Array.Exists(changes, change => change.IsReceipt || PutsLargeCollection(change))
            );
        var isAtomic = checksFence && store.Supports(Need.MultiKeyCommits);
        var fence = record.IsUnfenced with { NeedsCommit = record.MayBeFenced };
        var result = await store.CommitAsync(checksFence ? [.. changes, fence] : changes, cancellationToken);
        return await FinishAsync(result, cancellationToken);

        async ValueTask<WriteResult> FinishAsync(WriteResult first, CancellationToken token)
        {
            Array.ForEach(changes, Note); // even a commit that has failed may take effect
            if (first.Resolve is { } resolve)
            {
                return first.InDoubt(async later => await FinishAsync(await resolve(later), later));
            }

            return first.IsConflict() ? await IfSwitchedAsync(() => afterSwitch.CommitAsync(changes, token), otherwise: first)
                : isAtomic ? first
                : await first.ThenAsync(later => IfSwitchedAsync(() => SendLateAsync(changes, later), otherwise: first), token);
        }
    }

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        _direct.CountAsync(database, cancellationToken);

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        _direct.ListAsync(database, cursor, count, cancellationToken);

    /// <summary>Such a put must never come late: the store lacks the edits that Redis has got since the hand-over.</summary>
    private static bool PutsLargeCollection(Change change) =>
        change.EntryKind.IsPaged()
        || change.Basis.Kind.IsPaged()
        || (change.EntryKind != EntryKind.Bytes && !PageLimits.Default.IsSmall(change.Value.Length));

    /// <summary>
    /// A commit that has not checked the fence atomically may have come after the hand-over of its keys. So Redis gets what the store has
    /// for them now. The changes themselves could undo a logout that has followed them.
    /// </summary>
    private async ValueTask<WriteResult> SendLateAsync(Change[] changes, CancellationToken cancellationToken)
    {
        var written = changes.Where(change => change.Kind is ChangeKind.Put or ChangeKind.Delete && !MovingStore.IsOwn(change));
        var present = await courier
            .ReadAsync(written.Select(change => change.Key))
            .SelectMany(part => part.Copies)
            .Where(copy => !copy.EntryKind.IsPaged()) // a later commit has put that root, and still before the fence
            .ToArrayAsync(cancellationToken);
        return await afterSwitch.CommitAsync(present, cancellationToken);
    }

    private async ValueTask<WriteResult> IfSwitchedAsync(Func<ValueTask<WriteResult>> commit, WriteResult otherwise)
    {
        try
        {
            return await record.HasSwitchedAsync() ? await commit() : otherwise;
        }
        catch (StoreFailedException failure)
        {
            return failure.Result;
        }
    }

    private void Note(Change change)
    {
        if (change.Kind == ChangeKind.Flush)
        {
            queue.NeedsSweep = true;
        }
        else if (change.Kind != ChangeKind.Check && !MovingStore.IsOwn(change))
        {
            queue.NoteChanged(change.Key);
        }
    }

    /// <summary>A read is valid if there is no fence afterwards. Otherwise this disposes of its values.</summary>
    private async ValueTask<bool> IsValidAsync(IReadOnlyList<SessionKey> keys, Snapshot read)
    {
        foreach (var (key, _) in keys.Zip(read.Entries).Where(pair => pair.Second is not null))
        {
            queue.NoteRead(key);
        }

        var isValid = false;
        try
        {
            return isValid = !await record.HasSwitchedAsync();
        }
        finally
        {
            if (!isValid)
            {
                read.DisposeValues();
            }
        }
    }
}

using Holdfast.Move.Old;
using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Reads and deletes sessions that are not copied yet, while the new store has no space to take them.</summary>
/// <remarks>
/// PostgreSQL has no reserve for marks, so this route deletes a key in the old store. A copier may hold the deleted value
/// already. So the route also deletes the <c>CopyTicket</c>, and all copiers fetch their values again. Each failure is a
/// <see cref="StoreFailedException"/>.
/// </remarks>
internal sealed class FullDiskRoute(Arrivals arrivals, OldStore old, IEntryStore store)
{
    /// <summary>For a key that the new store has just lacked.</summary>
    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        EntryOf(await arrivals.PeekAsync(key)) is { } entry && !await arrivals.IsSettledAsync(key)
            ? new(StoreStatus.Ok, entry)
            : await store.ReadAsync(key, cancellationToken);

    /// <param name="changes">None of them may add data.</param>
    public async ValueTask<WriteResult> DeleteAsync(Change[] changes, CancellationToken cancellationToken)
    {
        List<Change> commit = [];
        List<(SessionKey Key, OldEntry Entry)> hidden = [];
        HashSet<int> copiedInto = [];
        foreach (var change in changes)
        {
            if (
                MovingStore.IsOwn(change)
                || change.Kind == ChangeKind.Flush
                || await arrivals.PeekAsync(change.Key) is not { } entry
            )
            {
                commit.Add(change);
                continue;
            }

            // Until it is copied, the old entry is the one that a condition is about. Its expiry no longer changes, but may be rounded.
            var onOldEntry = change.Condition == Condition.Unchanged ? change with { Condition = Condition.SameValue } : change;
            var isCopied = await arrivals.ExistsAsync(change.Key);
            if (!isCopied && onOldEntry.Judge(EntryOf(entry)) is { Status: not StoreStatus.Ok } conflict)
            {
                return conflict;
            }

            commit.Add(isCopied || change.Condition == Condition.Always ? change : change with { Condition = Condition.Absent });
            if (change.Kind == ChangeKind.Delete)
            {
                hidden.Add((change.Key, entry));
            }
            else if (change.Kind == ChangeKind.Put)
            {
                // The put is a copy too, so it must not pass a delete or a flush that has come since the old entry was read.
                commit.Add(arrivals.MarkOf(change.Key, entry) with { Condition = Condition.Absent });
                copiedInto.Add(Databases.DatabaseOf(change.Key.Utf8.Span)!.Value);
            }
        }

        commit.AddRange(copiedInto.Select(arrivals.IsOpen));
        var marks = hidden.Select(one => arrivals.MarkOf(one.Key, one.Entry));
        var result = await store.CommitAsync((Change[])[.. commit, .. marks], cancellationToken);
        var hasPuts = Array.Exists(changes, change => change.Kind == ChangeKind.Put);
        if (result.Status != StoreStatus.OutOfSpace || hasPuts || hidden.Count == 0 || !store.Supports(Need.MultiKeyCommits))
        {
            return result;
        }

        // Not even a mark fits. Without their old entries, the keys need none.
        await Task.WhenAll(hidden.Select(one => old.EraseAsync(one.Key)));
        var deletes = hidden.Select(one => new Change(ChangeKind.Delete, one.Key));
        var others = commit.Where(change => !hidden.Exists(one => one.Key == change.Key));
        return await store.CommitAsync((Change[])[.. others, .. deletes, arrivals.Ticket.Revoke], cancellationToken);
    }

    private Entry? EntryOf(OldEntry? entry) =>
        entry switch
        {
            { Content: not null } => entry.ToEntry(store.NowMs),
            { IsLarge: true } => new UncopiedCollection(entry, store.NowMs).Entry,
            _ => null,
        };
}

using Holdfast.Move.Old;
using Holdfast.Pages;
using Holdfast.Sessions;
using Holdfast.Transactions.Running;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Out;

/// <summary>
/// Repeats those forwarded edits of a large collection that can be logouts on the store's copy: removals by name, and new values of
/// fields. A second hand-over then undoes none. Thread-safe.
/// </summary>
/// <remarks>A Redis that loses the hand-over loses all other edits.</remarks>
internal sealed class EditReplay(IEntryStore store)
{
    private const int MaxAttempts = 32;

    private readonly KeyLocks _locks = new();

    /// <summary>Redis has the edits already, so a failure of the store fails no request. The engine reports it.</summary>
    public async Task RunAsync(SessionKey key, IEnumerable<OldStep> edits)
    {
        var logouts = edits.Where(edit => edit.Command is "HDEL" or "HSET" or "SREM" or "ZREM" or "LREM").ToList();
        if (logouts.Count == 0)
        {
            return;
        }

        using KeyLocks.Ticket ticket = new(_locks, [key]);
        await ticket.WhenGrantedAsync();
        for (var (attempts, hasConflict) = (0, true); hasConflict && attempts < MaxAttempts; attempts++)
        {
            PageCalls calls = new(store);
            try
            {
                hasConflict = (await CommitAsync(key, logouts, calls)).IsConflict();
            }
            catch (Exception failure) when (failure is StoreFailedException or DamagedValueException)
            {
                hasConflict = calls.HasMetStalePage;
            }
        }
    }

    private static ValueTask<int> ApplyAsync(EntryValue value, OldStep edit)
    {
        var items = Array.ConvertAll(edit.Arguments, argument => (ReadOnlyMemory<byte>)argument);
        return (value, edit.Command) switch
        {
            (IHashValue hash, "HSET") => hash.SetAsync(items),
            (IHashValue hash, "HDEL") => hash.RemoveAsync(items),
            (ISetValue set, "SREM") => set.RemoveAsync(items),
            (ISortedSetValue sorted, "ZREM") => sorted.RemoveAsync(items),
            (IListValue list, "LREM") when (int)edit.Arguments[0] is var count => list.RemoveAsync(
                items[1],
                count < 0 ? Side.Right : Side.Left,
                Math.Abs(count)
            ),
            _ => default, // a client of Redis has given the key another type
        };
    }

    private async Task<WriteResult> CommitAsync(SessionKey key, List<OldStep> edits, PageCalls calls)
    {
        var read = await store.ReadAsync(key, CancellationToken.None);
        using var bytes = read.Entry?.Value;
        if (read.Entry is not { Kind: not EntryKind.Bytes } entry)
        {
            return WriteResult.Ok;
        }

        await Task.Yield(); // an answer comes on a thread that serves clients
        StoredCollection? stored = entry.Kind.IsPaged()
            ? new(key, entry.Kind, entry.Value.ToMemory(), new(calls, IMemoryMeter.None, PageLimits.Default))
            : null;
        var value = (EntryValue?)stored?.Value ?? EntryValue.Decode(entry.Kind, entry.Value.ToMemory(), IMemoryMeter.None);
        foreach (var edit in edits)
        {
            await ApplyAsync(value, edit);
        }

        Change root = new(ChangeKind.Delete, key, Condition.Unchanged) { Basis = entry, EndsAtMs = entry.EndsAtMs };
        if (value is ICollectionValue { IsEmpty: true })
        {
            return await store.CommitOneAsync(root, CancellationToken.None);
        }

        var paged = stored is null ? null : await stored.SaveAsync(key);
        root = root with
        {
            Kind = ChangeKind.Put,
            EntryKind = paged?.Kind ?? value.Kind,
            Value = new(paged is null ? ((PackedValue)value).Encode() : paged.Root),
        };
        return await store.CommitAsync((Change[])[root, .. paged?.Changes ?? []], CancellationToken.None);
    }
}

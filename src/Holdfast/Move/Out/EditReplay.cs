using Holdfast.Move.Old;
using Holdfast.Move.Remote;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Requests;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Out;

/// <summary>
/// Repeats those forwarded edits of a large collection that can be logouts on the store's copy: removals by name, and new values of
/// fields. A second hand-over then undoes none.
/// </summary>
/// <remarks>A Redis that loses the hand-over loses all other edits.</remarks>
/// <param name="store">The engine's own. That of the gate leads to Redis.</param>
internal sealed class EditReplay(IEntryStore store, SessionKey key, List<OldStep> edits)
{
    // The replay gives up when other instances have changed the collection so often, and for so long.
    private const int MaxConflicts = 32;
    private static readonly TimeSpan s_conflictTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>The version of the root in the last attempt. If it is unchanged, a page that does not fit is damaged.</summary>
    private long? _version;

    /// <summary>Redis has the edits already, so a failure of the store fails no request. It is only logged and counted.</summary>
    public static async Task ReplayAsync(IEntryStore store, SessionKey key, RemoteEntry edited)
    {
        var logouts = edited.Edits.Where(edit => edit.Command is "HDEL" or "HSET" or "SREM" or "ZREM" or "LREM").ToList();
        if (logouts.Count == 0)
        {
            return;
        }

        // The request that waits for the replay may hold the lock of the key itself. No key of a client begins with this byte.
        var gate = edited.Transaction.Gate;
        using KeyLocks.Ticket ticket = new(gate.Locks, [new((byte[])[0xFE, .. key.Utf8.Span])]);
        await ticket.WhenGrantedAsync();
        try
        {
            gate.Failures.Judge(StoreOperation.Write, await new EditReplay(store, key, logouts).RunAsync(gate.Time), key);
        }
        catch (Exception bug)
        {
            gate.Failures.Faulted(StoreOperation.Write, bug, key.RequestId);
        }
    }

    private async Task<WriteResult> RunAsync(TimeProvider time)
    {
        var began = time.GetTimestamp();
        for (var conflicts = 0; conflicts < MaxConflicts || time.GetElapsedTime(began) < s_conflictTimeout; conflicts++)
        {
            await Task.Yield(); // an answer comes on the store's writing thread
            if (await TryAsync() is var result && !result.IsConflict())
            {
                return result;
            }
        }

        return WriteResult.Unavailable("other writers keep changing the keys of a transaction");
    }

    private async Task<WriteResult> TryAsync()
    {
        var (calls, earlier) = (new PageCalls(store), _version);
        try
        {
            return await CommitAsync(calls);
        }
        catch (StoreFailedException) when (calls.HasMetStalePage)
        {
            return _version == earlier
                ? WriteResult.Damaged("a page of a collection is missing or outdated")
                : WriteResult.Exists;
        }
        catch (StoreFailedException failure)
        {
            return failure.Result;
        }
        catch (DamagedValueException damage)
        {
            return WriteResult.Damaged(damage.Message);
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

    private async Task<WriteResult> CommitAsync(PageCalls calls)
    {
        var read = (await calls.ReadAsync([key]))[0];
        using var bytes = read?.Value;
        if (read is not { Kind: not EntryKind.Bytes } entry)
        {
            return WriteResult.Ok;
        }

        _version = entry.Version;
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

using Holdfast.Move.Old;
using Holdfast.Move.Remote;
using Holdfast.Pages;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Holdfast.Transactions.Requests;
using Holdfast.Transactions.Running;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Out;

/// <summary>
/// Repeats those forwarded edits of a large collection that can be logouts on the store's copy: removals by name, and new values of
/// fields. A second hand-over then undoes none.
/// </summary>
/// <remarks>A Redis that loses the hand-over loses all other edits.</remarks>
/// <param name="store">The engine's own. That of the service leads to Redis.</param>
internal sealed class EditReplay(SessionService service, IEntryStore store, SessionKey key, List<OldStep> edits)
    : SingleRequest(service)
{
    /// <summary>The request that waits for the replay may hold the lock of the key itself. No key of a client begins with this byte.</summary>
    private readonly SessionKey[] _lockName = [new((byte[])[0xFE, .. key.Utf8.Span])];

    /// <summary>The version of the root in the last attempt. If it is unchanged, a page that does not fit is damaged.</summary>
    private long? _version;

    /// <summary>Redis has the edits already, so a failure of the store fails no request. The runner reports it.</summary>
    public static async Task ReplayAsync(IEntryStore store, SessionKey key, RemoteEntry edited)
    {
        var logouts = edited.Edits.Where(edit => edit.Command is "HDEL" or "HSET" or "SREM" or "ZREM" or "LREM").ToList();
        if (logouts.Count > 0)
        {
            using EditReplay replay = new(edited.Transaction.Service, store, key, logouts);
            await new Recovery(replay).LockAsync(replay._lockName);
            await replay.ServeAsync();
        }
    }

    protected override async ValueTask RunCommandAsync()
    {
        var (calls, earlier) = (new PageCalls(store), _version);
        try
        {
            if (await CommitAsync(calls) is { Status: not StoreStatus.Ok } result)
            {
                throw result.IsConflict() ? Conflict() : new(new Attempt.Refused(new(StoreOperation.Write, result, key)));
            }
        }
        catch (StoreFailedException) when (calls.HasMetStalePage)
        {
            throw _version == earlier ? new DamagedValueException() : Conflict();
        }
    }

    private AttemptException Conflict() => new(new Attempt.Conflict(_lockName));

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

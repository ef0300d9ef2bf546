using System.Collections.Concurrent;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Pages.Repair;

/// <summary>
/// Checks each paged collection at its first use after <c>holdfast repair</c>, and rebuilds it if it has lost pages. The repair itself
/// cannot, because only the collection's key opens them. Thread-safe.
/// </summary>
/// <remarks>
/// A check at the first bad page would come too late: writes on an outdated root overwrite leaves that could be saved.
/// </remarks>
public sealed partial class RepairedCollections(IEntryStore store, ILogger logger)
{
    private readonly DirectPageCalls _calls = new(store);

    /// <summary>The last check of each collection.</summary>
    private readonly ConcurrentDictionary<long, Task> _checks = [];

    /// <summary>The collections whose survey has found a loss. A rebuild that waits for room does not read all pages again.</summary>
    private readonly HashSet<long> _damaged = [];
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;

    public bool NeedsCheck(long collection) =>
        store.State.RepairedCollections?.Contains(collection) is true
        && _checks.GetValueOrDefault(collection) is not { IsCompletedSuccessfully: true };

    /// <summary>Requests share the check, and it goes on if they give up. One check runs at a time, which bounds their memory.</summary>
    public Task CheckAsync(SessionKey key, long collection, PageLimits limits)
    {
        lock (_lock)
        {
            return _checks.GetValueOrDefault(collection) is { IsFaulted: false, IsCanceled: false } check
                ? check
                : _last = _checks[collection] =
                    RunAsync(_last, new(key.Utf8.ToArray()), collection, new(_calls, IMemoryMeter.None, limits));
        }
    }

    [LoggerMessage(
        890,
        LogLevel.Warning,
        "A large {Type} in database {Database} had lost chunks before the repair, and was rebuilt with {Saved} items in place of {Before}. "
            + "Some may be missing or outdated. If it is an index of sessions, let the application rebuild it (docs/storage/embedded.md#large-collections)"
    )]
    private static partial void Rebuilt(ILogger logger, string type, int database, int saved, int before);

    private async Task RunAsync(Task previous, SessionKey key, long id, PageContext context)
    {
        await previous.ConfigureAwait(Continuations.Quietly | ConfigureAwaitOptions.ForceYielding);
        var entries = await _calls.ReadAsync([key, OwnerKey.Of(id)]);
        using var rootValue = entries[0]?.Value;
        using var ownerValue = entries[1]?.Value;
        if (
            entries is [{ } root, { } owner]
            && root.Kind.IsPaged()
            && new StoredCollection(key, root.Kind, root.Value.ToMemory(), context) is var collection
            && collection.Id == id
            && PageOwner.Decode(owner.Value.ToMemory().Span) is { NeedsCheck: true } record // a move out has checks of its own
        )
        {
            Change unchanged = new(ChangeKind.Check, key, Condition.Unchanged) { Basis = root };
            await MendAsync(collection, record, unchanged, context);
        }
    }

    private async Task MendAsync(StoredCollection collection, PageOwner owner, Change unchanged, PageContext context)
    {
        var (key, value) = (unchanged.Key, collection.Value);
        if (_damaged.Contains(collection.Id))
        {
            DemandRoomFor(value);
        }

        CollectionSalvage salvage = new(value, collection.ReadAnyVersionAsync, owner.LastNumber);
        if (await salvage.SurveyAsync())
        {
            // The old files of the repair may have filled the disk, and a whole collection must be readable all the same.
            await _calls.UploadAsync([unchanged, collection.OwnerAt(key).ToPut(collection.Id) with { MayUseDiskReserve = true }]);
            return;
        }

        _damaged.Add(collection.Id);
        DemandRoomFor(value);
        CollectionBuilder builder = new(key, value.Kind, context);
        var saved = await salvage.CopyToAsync(builder);
        var put = await builder.FinishAsync();
        var root = unchanged with
        {
            Kind = ChangeKind.Put,
            EntryKind = put.Kind,
            Value = new(put.Root),
            EndsAtMs = unchanged.Basis.EndsAtMs,
        };
        await _calls.UploadAsync(saved == 0 ? [unchanged with { Kind = ChangeKind.Delete }] : [root, .. put.Changes]);
        Rebuilt(logger, value.TypeName, owner.Database, saved, value.Count);
    }

    /// <summary>Each request would otherwise fill the disk anew, and stop the writes of all other keys.</summary>
    private void DemandRoomFor(PagedCollection value)
    {
        if (store.Capabilities.FreeSpace?.BytesForValues < value.TotalSize * (value is PagedSortedSet ? 2 : 1))
        {
            throw StoreFailedException.Of(
                new(StoreStatus.OutOfSpace, "the disk has no room to rebuild a large collection after the repair: free space")
            );
        }
    }
}

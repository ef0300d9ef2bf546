using Holdfast.Pages;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions.Running;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Transactions;

/// <content>The paged collections of a transaction. A collection changes its form only here, just before the commit.</content>
internal sealed partial class Transaction : IPageCalls
{
    private static readonly WriteResult s_lostPage = WriteResult.Damaged("a page of a collection is missing or outdated");

    /// <summary>The ids of the paged collections that the attempt has opened; null for none.</summary>
    private List<long>? _collections;

    private long _pageBytes;

    long IPageCalls.NowMs => service.Store.NowMs;

    private PageContext PageContext => new(this, this, service.Pages.Limits, service.Pages.Cache);

    public EntryValue Decode(SessionKey key, in Entry entry)
    {
        if (!entry.Kind.IsPaged())
        {
            return EntryValue.Decode(entry.Kind, entry.Value.ToMemory(), this);
        }

        if (entry.Value is IRemoteEntry remote)
        {
            return OpenRemote(key, remote);
        }

        StoredCollection collection = new(key, entry.Kind, entry.Value.ToMemory(), PageContext);
        if (service.Repaired.NeedsCheck(collection.Id))
        {
            throw new AttemptException(new Attempt.Unchecked(key, collection.Id));
        }

        (_collections ??= []).Add(collection.Id);
        return collection.Value;
    }

    async ValueTask<Entry?[]> IPageCalls.ReadAsync(List<SessionKey> keys)
    {
        var entries = keys is [var only]
            ? [Calls.EntryOf(await Calls.ReadAsync(only), only)]
            : (await Calls.ReadManyAsync(keys, static (_, _) => true)).Entries;
        await YieldIfLongAsync(hasWaited: true, _pageBytes + entries.Sum(entry => entry?.Value.Length ?? 0L));
        return entries;
    }

    async ValueTask IPageCalls.PauseAsync(long pageBytes) => await YieldIfLongAsync(hasWaited: false, _pageBytes += pageBytes);

    async ValueTask IPageCalls.UploadAsync(Change[] changes)
    {
        var result = await Calls.CommitOwnAsync(changes);
        if (result.Status != StoreStatus.Ok)
        {
            throw new AttemptException(result.IsConflict() ? Conflict() : Attempt.Of(new(StoreOperation.Write, result)));
        }
    }

    async ValueTask<Exception> IPageCalls.ExplainStalePageAsync(SessionKey key)
    {
        var root = Calls.EntryOf(await Calls.ReadAsync(key), key);
        root?.Value.Dispose();
        var isSame = root is { } found && found.Kind.IsPaged() && found.Version == _slots.Find(key)!.Basis?.Version;
        return new AttemptException(isSame ? Attempt.Of(new(StoreOperation.Read, s_lostPage, key)) : Conflict());
    }

    private bool HasPagesToSave(KeySlot[] slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Change == ChangeKind.Put && (slot.Value is PagedCollection || service.Pages.WantsPages(slot.Value)))
            {
                return true;
            }
        }

        return false;
    }

    private async ValueTask<Attempt> SavePagesAndSendAsync(KeySlot[] slots)
    {
        foreach (var slot in slots.Where(slot => slot.Change == ChangeKind.Put))
        {
            switch (slot.Value, service.Pages.WantsPages(slot.Value))
            {
                case (PagedCollection paged, true):
                    slot.Paged = await StoredCollection.Of(paged).SaveAsync(slot.Key);

                    break;
                case (PagedCollection paged, false):
                    slot.Value = await paged.PackAsync(spareBytes: 0);
                    break;
                case (CollectionValue packed, true) when !slot.OnlyShrinks: // a full disk has no room for the pages
                    slot.Paged = await SpreadAsync(slot.Key, packed);
                    break;
            }
        }

        return await SendAsync(slots);
    }

    private async ValueTask<PagedPut> SpreadAsync(SessionKey key, CollectionValue packed)
    {
        Hold((long)packed.Count * CollectionBuilder.SortBytesPerItem);
        await Task.Yield();
        CollectionBuilder builder = new(key, packed.Kind, PageContext);
        await builder.AddAsync(packed);
        return await builder.FinishAsync();
    }

    private void NotePagesCommitted(KeySlot[] slots)
    {
        foreach (var slot in slots)
        {
            if (slot.ChangedCollection is { } collection)
            {
                runner.Lease.NoteCommitted(collection);
            }

            if (slot is { Paged: { } put, Stores: true })
            {
                foreach (var (address, page) in put.Writes.Puts)
                {
                    service.Pages.Cache.Add(put.Collection, address, page);
                }
            }
        }
    }
}

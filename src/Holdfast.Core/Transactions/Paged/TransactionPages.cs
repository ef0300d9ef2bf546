using Holdfast.Pages;
using Holdfast.Pages.Repair;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Requests;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Transactions.Paged;

/// <summary>What all transactions share about paged collections.</summary>
public sealed record PagedCollections(PagePolicy Policy, RepairedCollections Repaired);

/// <summary>The paged collections of a transaction. A collection changes its form only here, just before the commit.</summary>
public sealed class TransactionPages(PagedCollections shared, Request request) : IPageCalls
{
    private static readonly WriteResult s_lostPage = WriteResult.Damaged("a page of a collection is missing or outdated");

    private readonly CollectionLease _lease = new(request.Gate, request);

    private long _pageBytes;

    long IPageCalls.NowMs => request.Gate.Store.NowMs;

    private PageContext PageContext => new(this, Transaction, shared.Policy.Limits, shared.Policy.Cache);

    private Transaction Transaction => request.Transaction;

    private StoreCalls Calls => request.Calls;

    /// <exception cref="AttemptException">This is the first use of the collection since a repair of the store.</exception>
    public EntryValue Open(SessionKey key, in Entry root)
    {
        StoredCollection collection = new(key, root.Kind, root.Value.ToMemory(), PageContext);
        if (shared.Repaired.NeedsCheck(collection.Id))
        {
            throw new AttemptException(
                new Attempt.Postponed(shared.Repaired.CheckAsync(key, collection.Id, shared.Policy.Limits))
            );
        }

        _lease.Opened.Add(collection.Id);
        request.Arbiter = _lease;
        return collection.Value;
    }

    /// <summary>Forgets the attempt. The lease stays for the next one.</summary>
    public void Clear()
    {
        _lease.Opened.Clear();
        _pageBytes = 0;
    }

    /// <summary>The pages and leases that must be in the commit of their roots.</summary>
    public List<Change> ListChanges(KeySlot[] slots)
    {
        List<Change> changes = [];
        foreach (var slot in slots)
        {
            if (slot is { Paged: { } put, Stores: true })
            {
                Invariant.Check(slot.Change == ChangeKind.Put); // pages never go without their root
                changes.AddRange(put.Changes);
            }

            if (ChangedCollectionOf(slot) is { } collection)
            {
                changes.Add(_lease.ChangeFor(collection));
            }
        }

        return changes;
    }

    async ValueTask<Entry?[]> IPageCalls.ReadAsync(List<SessionKey> keys)
    {
        var entries = keys is [var only]
            ? [Calls.EntryOf(await Calls.ReadAsync(only), only)]
            : (await Calls.ReadManyAsync(keys, static (_, _) => true)).Entries;
        await Transaction.YieldIfLongAsync(hasWaited: true, _pageBytes + entries.Sum(entry => entry?.Value.Length ?? 0L));
        return entries;
    }

    async ValueTask IPageCalls.PauseAsync(long pageBytes) =>
        await Transaction.YieldIfLongAsync(hasWaited: false, _pageBytes += pageBytes);

    async ValueTask IPageCalls.UploadAsync(Change[] changes)
    {
        var result = await Calls.CommitOwnAsync(changes);
        if (result.Status != StoreStatus.Ok)
        {
            throw new AttemptException(
                result.IsConflict() ? Transaction.Conflict() : Attempt.Of(new(StoreOperation.Write, result))
            );
        }
    }

    async ValueTask<Exception> IPageCalls.ExplainStalePageAsync(SessionKey key)
    {
        var root = Calls.EntryOf(await Calls.ReadAsync(key), key);
        root?.Value.Dispose();
        var isSame = root is { } found && found.Kind.IsPaged() && found.Version == Transaction.FindSlot(key)!.Basis?.Version;
        return new AttemptException(isSame ? Attempt.Of(new(StoreOperation.Read, s_lostPage, key)) : Transaction.Conflict());
    }

    public static bool MustSave(KeySlot[] slots, PagePolicy policy)
    {
        foreach (var slot in slots)
        {
            if (slot.Change == ChangeKind.Put && (slot.Value is PagedCollection || policy.WantsPages(slot.Value)))
            {
                return true;
            }
        }

        return false;
    }

    public async ValueTask SaveAsync(KeySlot[] slots)
    {
        foreach (var slot in slots.Where(slot => slot.Change == ChangeKind.Put))
        {
            switch (slot.Value, shared.Policy.WantsPages(slot.Value))
            {
                case (PagedCollection paged, true):
                    slot.PlanPages(await StoredCollection.Of(paged).SaveAsync(slot.Key));
                    break;
                case (PagedCollection paged, false):
                    slot.Keep(await paged.PackAsync(spareBytes: 0));
                    break;
                case (CollectionValue packed, true) when !slot.OnlyShrinks: // a full disk has no room for the pages
                    slot.PlanPages(await SpreadAsync(slot.Key, packed));
                    break;
            }
        }
    }

    public void NoteCommitted(KeySlot[] slots)
    {
        foreach (var slot in slots)
        {
            if (ChangedCollectionOf(slot) is { } collection)
            {
                _lease.NoteCommitted(collection);
            }

            if (slot is { Paged: { } put, Stores: true })
            {
                foreach (var (address, page) in put.Writes.Puts)
                {
                    shared.Policy.Cache.Add(put.Collection, address, page);
                }
            }
        }
    }

    /// <summary>The id of the stored collection that the commit edits or renews; null for none.</summary>
    private static long? ChangedCollectionOf(KeySlot slot) =>
        slot is { Value: PagedCollection paged, Stores: true } ? StoredCollection.Of(paged).Id : null;

    private async ValueTask<PagedPut> SpreadAsync(SessionKey key, CollectionValue packed)
    {
        Transaction.Hold((long)packed.Count * CollectionBuilder.SortBytesPerItem);
        await Task.Yield();
        CollectionBuilder builder = new(key, packed.Kind, PageContext);
        await builder.AddAsync(packed);
        return await builder.FinishAsync();
    }
}

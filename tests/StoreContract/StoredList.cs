using System.Text;
using Holdfast.Pages;
using Holdfast.Pages.Repair;
using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Storage.Contract;

/// <summary>A list in tiny pages, which a test writes straight to a store.</summary>
internal sealed class StoredList(PagedPut put, string[] items)
{
    public const string ItemPrefix = "readable item ";

    public long Id => put.Collection;

    /// <summary>The usual size has more pages than one commit of a sweep.</summary>
    public static async Task<StoredList> CreateAsync(
        IEntryStore store,
        SessionKey key,
        long endsAtMs = 0,
        int count = 300,
        int itemBytes = 0
    )
    {
        var list = await UploadAsync(store, key, count, itemBytes);
        Assert.Equal(StoreStatus.Ok, await list.CommitAsync(store, key, endsAtMs));
        return list;
    }

    /// <summary>Leaves out the last commit, which has the root.</summary>
    public static async Task<StoredList> UploadAsync(IEntryStore store, SessionKey key, int count, int itemBytes)
    {
        string[] items = [.. Enumerable.Range(0, count).Select(number => $"{ItemPrefix}{number}".PadRight(itemBytes))];
        CollectionBuilder builder = new(key, EntryKind.List, ContextOf(store));
        foreach (var (rank, item) in items.Index())
        {
            await (await builder.TreeAsync(0)).InsertAsync(rank, Encoding.ASCII.GetBytes(item));
        }

        return new(await builder.FinishAsync(), items);
    }

    public Task<StoreStatus> CommitAsync(IEntryStore store, SessionKey key, long endsAtMs = 0) =>
        store.Commit([
            new(ChangeKind.Put, key)
            {
                EntryKind = put.Kind,
                Value = new(put.Root),
                EndsAtMs = endsAtMs,
            },
            .. put.Changes,
        ]);

    public async Task RenameAsync(IEntryStore store, SessionKey from, SessionKey to)
    {
        put = await (await OpenAsync(store, from)).SaveAsync(to);
        put.Changes.Add(new(ChangeKind.Delete, from));
        Assert.Equal(StoreStatus.Ok, await CommitAsync(store, to));
    }

    public async Task AssertWholeAsync(IEntryStore store, SessionKey key)
    {
        var packed = await (await OpenAsync(store, key)).Value.PackAsync(spareBytes: 0);
        Assert.Equal(items, packed.Items.Select(item => Encoding.ASCII.GetString(item.Span)));
    }

    /// <summary>Counts its pages and its owner's record. A tree has fewer branches than leaves.</summary>
    public async Task<int> CountEntriesAsync(IEntryStore store)
    {
        List<SessionKey> keys =
        [
            OwnerKey.Of(Id),
            .. Enumerable.Range(1, 2 * items.Length).Select(number => PageKeys.Page(Id, number)),
        ];
        return (await ContextOf(store).Calls.ReadAsync(keys)).Count(entry => entry is not null);
    }

    private static PageContext ContextOf(IEntryStore store) =>
        new(new DirectPageCalls(store), IMemoryMeter.None, PageLimits.Of(leafBytes: 1));

    private static async Task<StoredCollection> OpenAsync(IEntryStore store, SessionKey key)
    {
        var root = Assert.NotNull(await store.Read(key));
        return new(key, root.Kind, root.Value.ToMemory(), ContextOf(store));
    }
}

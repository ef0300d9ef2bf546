using Holdfast.Storage;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Makes a new paged collection from packed ones. The builder adds the rows in sorted order, and uploads full pages.</summary>
public sealed class CollectionBuilder : IMemoryMeter
{
    /// <summary>The memory in which <see cref="AddAsync"/> sorts an item.</summary>
    public const int SortBytesPerItem = 40;

    private readonly SessionKey _key;
    private readonly PageContext _context;
    private readonly PageUpload _upload;
    private StoredCollection _collection;
    private long _heldBytes;

    /// <param name="context">Its meter is not used, because the builder holds only the pages of one commit.</param>
    public CollectionBuilder(SessionKey key, EntryKind kind, PageContext context)
    {
        (_key, _context) = (key, context with { Meter = this, Cache = null });
        _collection = StoredCollection.Create(key, kind, _context);
        _upload = new(_collection.Id, context.Calls);
    }

    /// <summary>Appends to a list. For the other types, each call may rewrite all pages, so use few and large parts.</summary>
    /// <param name="part">Its items replace earlier ones with their names. Within a part of a sorted set, a member with one score comes once.</param>
    public async ValueTask AddAsync(CollectionValue part)
    {
        List<Row> rescored = [];
        foreach (var (index, rows) in _collection.Value.RowsOf(part).Index())
        {
            foreach (var row in rows)
            {
                var tree = await TreeAsync(index);
                if (row.Key.IsEmpty)
                {
                    await tree.InsertAsync(tree.Count, row.Value);
                }
                else if (
                    await tree.PutAsync(row) is { } replaced
                    && !replaced.Value.Span.SequenceEqual(row.Value.Span)
                    && part is SortedSetValue
                )
                {
                    rescored.Add(NameTree.Named(replaced));
                }
            }
        }

        await (_collection.Value is PagedSortedSet set && rescored.Count > 0 ? set.RemoveScoresAsync(rescored) : default);
    }

    /// <summary>Returns a tree for one edit.</summary>
    public async ValueTask<PageTree> TreeAsync(int index)
    {
        if (_heldBytes >= PageUpload.BytesPerCommit)
        {
            await UploadAsync();
        }

        return _collection.Value.Trees[index];
    }

    /// <summary>Returns what is left for the commit that gives the collection to its key.</summary>
    public async ValueTask<PagedPut> FinishAsync()
    {
        var put = await _collection.SaveAsync(_key, writesOwner: true);
        put.Changes.AddRange(_upload.LastChanges);
        return put;
    }

    void IMemoryMeter.Hold(long bytes) => _heldBytes += bytes;

    private async ValueTask UploadAsync()
    {
        var put = await _collection.SaveAsync(_key, writesOwner: true);
        await _upload.WriteAsync(put.Changes);
        (_collection, _heldBytes) = (new(_key, put.Kind, put.Root, _context), 0);
    }
}

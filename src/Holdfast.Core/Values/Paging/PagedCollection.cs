using Holdfast.Storage;

namespace Holdfast.Values.Paging;

/// <summary>A collection whose items lie in pages. The entry of its key has only the root. One transaction uses it.</summary>
/// <param name="root">Empty for a new collection.</param>
public abstract class PagedCollection(Pager pager, ReadOnlyMemory<byte> root, int treeCount) : EntryValue, ICollectionValue
{
    /// <summary>What a row takes on its way into a reply.</summary>
    private const int ReturnedRowBytes = 80;

    public Pager Pager => pager;

    public List<PageTree> Trees => field ??= pager.Open(root, treeCount).ConvertAll(top => new PageTree(top, pager));

    public int Count => Ordered.Count;

    public bool IsEmpty => Count == 0;

    public sealed override long Size => root.Length;

    public sealed override long TotalSize => PackedItems.NumberBytes + Ordered.Top.Bytes - ((long)Count * PackedRow.SavedBytes);

    public sealed override bool MayHaveGrown =>
        root.IsEmpty || TotalSize > Open(Kind, root, new(pager.Source, pager.Meter, pager.Limits)).TotalSize;

    public sealed override string TypeName => Unpack(default).TypeName;

    /// <summary>The tree whose order the packed form has.</summary>
    protected PageTree Ordered => Trees[^1];

    /// <summary>How many items a row of that tree has in the packed form, and how many of the row's bytes that form saves.</summary>
    protected abstract (int Items, int SavedBytes) PackedRow { get; }

    public static PagedCollection Open(EntryKind kind, ReadOnlyMemory<byte> root, Pager pager) =>
        kind switch
        {
            EntryKind.Hash or EntryKind.PagedHash => new PagedHash(pager, root),
            EntryKind.Set or EntryKind.PagedSet => new PagedSet(pager, root),
            EntryKind.List or EntryKind.PagedList => new PagedList(pager, root),
            EntryKind.SortedSet or EntryKind.PagedSortedSet => new PagedSortedSet(pager, root),
            EntryKind.Bytes => throw new ArgumentException("A string has no pages.", nameof(kind)),
        };

    /// <summary>The rows that each tree gets for the items of a packed collection, in the order of that tree.</summary>
    public abstract IEnumerable<Row>[] RowsOf(CollectionValue packed);

    public sealed override async ValueTask<PackedValue> CopyAsync() => await PackAsync(spareBytes: ReturnedRowBytes);

    /// <summary>Reads all items. It is refused before the first page is read, if they do not fit into the budget.</summary>
    /// <inheritdoc cref="INamedItems{TPart}.SelectAllAsync"/>
    public async ValueTask<CollectionValue> PackAsync(int spareBytes)
    {
        pager.Meter.DemandRoom(TotalSize + ((long)Count * spareBytes));
        pager.Meter.Hold(TotalSize);
        var (packed, filled) = (new ItemPacker(Count * PackedRow.Items, TotalSize).Packed, PackedItems.NumberBytes);
        await foreach (var row in Ordered.WalkAsync(Side.Left))
        {
            ItemPacker packer = new(packed, filled);
            Pack(row, ref packer);
            filled = packer.Filled;
        }

        return Unpack(packed);
    }

    /// <inheritdoc cref="Pager.SaveAsync"/>
    public ValueTask<PageWrites> SaveAsync(long stamp) => pager.SaveAsync(stamp, [.. Trees.Select(tree => tree.Top)]);

    protected abstract void Pack(Row row, ref ItemPacker packer);

    protected virtual CollectionValue Unpack(ReadOnlyMemory<byte> packed) => (CollectionValue)Decode(Kind, packed, pager.Meter);

    protected ValueTask<List<Row>> ReadRowsAsync(Ranks ranks)
    {
        HoldReturned(ranks.Count);
        return Ordered.ReadAsync(ranks);
    }

    /// <inheritdoc cref="Ranks.Draw" path="/param"/>
    protected ValueTask<List<Row>> DrawRowsAsync(long count)
    {
        HoldReturned(count < 0 ? -count : Math.Min(count, Count));
        return Ordered.ReadAsync(Ranks.Draw(count, this).Select(rank => new Ranks(rank, 1)));
    }

    protected void HoldReturned(long rows)
    {
        pager.Meter.DemandRoom(rows * ReturnedRowBytes);
        pager.Meter.Hold(rows * ReturnedRowBytes);
    }
}

namespace Holdfast.Values.Paging;

/// <summary>A paged collection whose first tree is a <see cref="NameTree"/>.</summary>
internal abstract class PagedNames<TPart>(Pager pager, ReadOnlyMemory<byte> root, int treeCount)
    : PagedCollection(pager, root, treeCount),
        INamedItems<TPart>
    where TPart : CollectionValue
{
    /// <summary>To search for more than an eighth of the items takes more memory than to pack them all.</summary>
    private const int ItemsPerSearch = 8;

    /// <summary>The last result of <see cref="SelectAllAsync"/>. A script may ask for it many times.</summary>
    private (TPart Part, long Edits)? _all;

    protected NameTree Names => field ??= new(Trees[0]);

    public async ValueTask<TPart> SelectAsync(IEnumerable<ReadOnlyMemory<byte>> names) =>
        names.Skip(ItemsPerSearch + (Count / ItemsPerSearch)).Any()
            ? await SelectAllAsync(spareBytes: 0)
            : PartOf(await Names.FindAsync(names));

    public async ValueTask<TPart> SelectAllAsync(int spareBytes)
    {
        _all = _all?.Edits == Ordered.Edits ? _all : ((TPart)await PackAsync(spareBytes), Ordered.Edits);
        return _all.Value.Part;
    }

    public async ValueTask<(TPart Part, long Cursor)> ScanAsync(long cursor, int count)
    {
        HoldReturned(Math.Min(count, Count));
        var (rows, next) = await Names.ScanAsync(cursor / ForeignCursorBit == 1 ? 0 : cursor, count);
        return (PartOf(rows), next);
    }

    public virtual async ValueTask<int> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) =>
        (await Names.RemoveAsync(names)).Count;

    /// <param name="named">Rows of <see cref="Names"/>. They may repeat.</param>
    protected abstract TPart PartOf(List<Row> named);

    /// <summary>Returns the number of new names.</summary>
    protected async ValueTask<int> PutAsync(IEnumerable<Row> named) =>
        (await Names.PutAsync(named)).Count(replaced => replaced is null);
}

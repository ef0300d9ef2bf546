using Holdfast.Storage;

namespace Holdfast.Values.Paging;

internal sealed class PagedList(Pager pager, ReadOnlyMemory<byte> root) : PagedCollection(pager, root, treeCount: 1), IListValue
{
    public override EntryKind Kind => EntryKind.List;

    protected override (int Items, int SavedBytes) PackedRow => (1, PackedItems.NumberBytes);

    public async ValueTask<IEnumerable<ReadOnlyMemory<byte>>> ReadAsync(Ranks ranks) =>
        (await ReadRowsAsync(ranks)).Select(row => row.Value);

    public async IAsyncEnumerable<int> FindAsync(ReadOnlyMemory<byte> element, Side from, long searched = long.MaxValue)
    {
        var distance = 0;
        await foreach (var row in Ordered.WalkAsync(from).Take(int.CreateSaturating(searched)))
        {
            if (row.Value.Span.SequenceEqual(element.Span))
            {
                HoldReturned(1);
                yield return from == Side.Left ? distance : Count - 1 - distance;
            }

            distance++;
        }
    }

    public async ValueTask ReplaceAsync(int index, ReadOnlyMemory<byte> element)
    {
        await Ordered.RemoveAsync(new Ranks(index, 1));
        await Ordered.InsertAsync(index, element);
    }

    public ValueTask InsertAsync(int index, ReadOnlyMemory<byte> element) => Ordered.InsertAsync(index, element);

    public async ValueTask<int> RemoveAsync(ReadOnlyMemory<byte> element, Side from, int most)
    {
        var found = await FindAsync(element, from)
            .Take(most)
            .OrderDescending()
            .Select(index => new Ranks(index, 1))
            .ToListAsync();
        await Ordered.ReadAsync(found); // loads all their pages together
        foreach (var one in found)
        {
            await Ordered.RemoveAsync(one);
        }

        return found.Count;
    }

    public async ValueTask TrimAsync(Ranks kept)
    {
        await Ordered.RemoveAsync(new Ranks(0, kept.Start));
        await Ordered.RemoveAsync(new Ranks(kept.Count, Count - kept.Count));
    }

    public override IEnumerable<Row>[] RowsOf(CollectionValue packed) =>
        [packed.Items.Select(element => new Row(Key: default, element))];

    protected override void Pack(Row row, ref ItemPacker packer) => packer.Add(row.Value.Span);
}

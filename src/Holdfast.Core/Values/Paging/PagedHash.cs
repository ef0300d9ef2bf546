using Holdfast.Storage;

namespace Holdfast.Values.Paging;

internal sealed class PagedHash(Pager pager, ReadOnlyMemory<byte> root)
    : PagedNames<HashValue>(pager, root, treeCount: 1),
        IHashValue
{
    public override EntryKind Kind => EntryKind.Hash;

    protected override (int Items, int SavedBytes) PackedRow => (2, NameTree.CursorBytes);

    public ValueTask<int> SetAsync(IReadOnlyList<ReadOnlyMemory<byte>> items) =>
        PutAsync(items.Chunk(2).Select(pair => new Row(pair[0], pair[1])));

    public async ValueTask<(ReadOnlyMemory<byte> Field, ReadOnlyMemory<byte> Value)[]> DrawAsync(long count) =>
        [.. (await DrawRowsAsync(count)).Select(row => (NameTree.Named(row).Key, row.Value))];

    public override IEnumerable<Row>[] RowsOf(CollectionValue packed) =>
        [NameTree.Sort(((HashValue)packed).Pairs, packed.Count, pair => new(pair.Field, pair.Value))];

    protected override HashValue PartOf(List<Row> named) =>
        HashValue.Of([.. named.SelectMany(row => new[] { row.Key, row.Value })], Pager.Meter);

    protected override void Pack(Row row, ref ItemPacker packer)
    {
        packer.Add(NameTree.Named(row).Key.Span);
        packer.Add(row.Value.Span);
    }

    /// <summary>The fields of a <see cref="DistributedCacheText"/> have an order, and another encoding.</summary>
    protected override CollectionValue Unpack(ReadOnlyMemory<byte> packed) =>
        base.Unpack(packed) is var hash
        && hash.Count == DistributedCacheText.Fields
        && DistributedCacheText.InOrder([.. hash.Items]) is { } items
            ? HashValue.Of(items, Pager.Meter)
            : hash;
}

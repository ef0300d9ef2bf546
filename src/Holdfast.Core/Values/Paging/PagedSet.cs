using Holdfast.Storage;

namespace Holdfast.Values.Paging;

internal sealed class PagedSet(Pager pager, ReadOnlyMemory<byte> root)
    : PagedNames<SetValue>(pager, root, treeCount: 1),
        ISetValue
{
    public override EntryKind Kind => EntryKind.Set;

    protected override (int Items, int SavedBytes) PackedRow => (1, NameTree.CursorBytes + PackedItems.NumberBytes);

    public ValueTask<int> AddAsync(IEnumerable<ReadOnlyMemory<byte>> members) => PutAsync(members.Select(RowOf));

    public async ValueTask<ReadOnlyMemory<byte>[]> DrawAsync(long count) =>
        [.. (await DrawRowsAsync(count)).Select(row => NameTree.Named(row).Key)];

    public override IEnumerable<Row>[] RowsOf(CollectionValue packed) => [NameTree.Sort(packed.Items, packed.Count, RowOf)];

    protected override SetValue PartOf(List<Row> named) => SetValue.Of(named.Select(row => row.Key), Pager.Meter);

    protected override void Pack(Row row, ref ItemPacker packer) => packer.Add(NameTree.Named(row).Key.Span);

    private static Row RowOf(ReadOnlyMemory<byte> member) => new(member, Value: default);
}

using System.Buffers.Binary;

namespace Holdfast.Values.Paging;

/// <summary>The stored form of a page and of a root: <see cref="PackedItems"/> with a number, and then the key and value of each row.</summary>
/// <remarks>
/// A page begins with its stamp. A branch has a row for each child: the low key, and as the value the child's number, stamp, count and
/// size. A root begins with the last number that a page has got. Its first row has the <see cref="FreeNumbers"/>: as the key the address
/// of a page with another such row, and as the value the numbers. Then each tree has a row: its height, and its top page. Numbers have
/// eight bytes, the lowest first. Damage is a <see cref="DamagedValueException"/>.
/// </remarks>
internal static class PageFormat
{
    private const int MaxHeight = 32;
    private const long MaxBytes = 1L << 40;

    public static byte[] Encode(Page page, long stamp) => Pack(stamp, page.IsLeaf ? page.Rows : page.Children.ConvertAll(RowOf));

    public static byte[] EncodeRoot(long lastNumber, FreeNumbers free, IEnumerable<Page> tops) =>
        Pack(lastNumber, [RowOf(free), .. tops.Select(top => new Row(Numbers(top.Height), Encode(top, stamp: 0)))]);

    public static (long LastNumber, FreeNumbers Free, List<Page> Tops) DecodeRoot(ReadOnlyMemory<byte> bytes) =>
        Unpack(bytes) is (var lastNumber, [var free, .. var tops])
            ? (lastNumber, FreeOf(free), tops.ConvertAll(TopOf))
            : throw new DamagedValueException();

    public static byte[] Encode(FreeNumbers free, long stamp) => Pack(stamp, [RowOf(free)]);

    public static FreeNumbers DecodeFree(ReadOnlyMemory<byte> bytes) =>
        Unpack(bytes).Rows is [var row] ? FreeOf(row) : throw new DamagedValueException();

    public static long StampOf(ReadOnlyMemory<byte> page) =>
        NumberAt(new PackedItems(page, IMemoryMeter.None)[PackedItems.FirstHandle], 0);

    /// <summary>Fills a page. The count and size must match the parent's row.</summary>
    public static void Decode(ReadOnlyMemory<byte> bytes, Page page)
    {
        var expected = (page.Count, page.Bytes);
        Fill(page, Unpack(bytes).Rows);
        if ((page.Count, page.Bytes) != expected)
        {
            throw new DamagedValueException();
        }
    }

    private static Row RowOf(FreeNumbers free) =>
        new(free.More is { } more ? Numbers(more.Number, more.Stamp) : [], Numbers([.. free.Numbers]));

    private static FreeNumbers FreeOf(Row row) =>
        new(
            [.. Enumerable.Range(0, row.Value.Length / sizeof(long)).Select(index => NumberAt(row.Value, index))],
            row.Key.IsEmpty ? null : new(NumberAt(row.Key, 0), NumberAt(row.Key, 1))
        );

    private static Page TopOf(Row row)
    {
        Page top = new((int)NumberAt(row.Key, 0, MaxHeight));
        Fill(top, Unpack(row.Value).Rows);
        return top;
    }

    private static void Fill(Page page, List<Row> rows)
    {
        if (page.IsLeaf)
        {
            page.Rows = rows;
        }
        else
        {
            page.Children = rows.ConvertAll(row => ChildOf(row, page.Height - 1));
            if (page.Children.Sum(child => (long)child.Count) is 0 or > int.MaxValue)
            {
                throw new DamagedValueException();
            }
        }

        page.Recount();
    }

    private static Row RowOf(Page child) =>
        new(child.LowKey, Numbers(child.Address!.Value.Number, child.Address.Value.Stamp, child.Count, child.Bytes));

    private static Page ChildOf(Row row, int height) =>
        new(height)
        {
            LowKey = row.Key,
            Address = new(NumberAt(row.Value, 0), NumberAt(row.Value, 1)),
            Count = (int)NumberAt(row.Value, 2, int.MaxValue),
            Bytes = NumberAt(row.Value, 3, MaxBytes),
        };

    private static byte[] Pack(long number, List<Row> rows)
    {
        ItemPacker packer = new(1 + (2 * rows.Count), (2 * PackedItems.NumberBytes) + sizeof(long) + rows.Sum(row => row.Bytes));
        packer.Add(Numbers(number));
        foreach (var (key, value) in rows)
        {
            packer.Add(key.Span);
            packer.Add(value.Span);
        }

        return packer.Packed;
    }

    private static (long Number, List<Row> Rows) Unpack(ReadOnlyMemory<byte> bytes)
    {
        PackedItems items = new(bytes, IMemoryMeter.None);
        var handles = items.Count % 2 == 1 ? items.Unpack(room: 0) : throw new DamagedValueException();
        List<Row> rows = new((handles.Length / 2) + 1);
        for (var index = 1; index < handles.Length; index += 2)
        {
            rows.Add(new(items[handles[index]], items[handles[index + 1]]));
        }

        return (NumberAt(items[handles[0]], 0), rows);
    }

    private static byte[] Numbers(params ReadOnlySpan<long> numbers)
    {
        var bytes = new byte[numbers.Length * sizeof(long)];
        for (var index = 0; index < numbers.Length; index++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(index * sizeof(long)), numbers[index]);
        }

        return bytes;
    }

    private static long NumberAt(ReadOnlyMemory<byte> bytes, int index, ulong most = ulong.MaxValue) =>
        bytes.Length >= (index + 1) * sizeof(long)
        && BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span[(index * sizeof(long))..]) is var number
        && number <= most
            ? unchecked((long)number)
            : throw new DamagedValueException();
}

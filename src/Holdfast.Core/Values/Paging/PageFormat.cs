using System.Runtime.CompilerServices;

namespace Holdfast.Values.Paging;

/// <summary>The stored form of a page and of a root, in the stamps, numbers and bytes of <see cref="PageWriter"/>.</summary>
/// <remarks>
/// A root has the last page number, a free list, the count of trees, and the top node of each tree.
/// A page has a stamp, and then either a node or a free list.
/// A node has its height plus 1, a count, and then the rows or children. A row is a key and a value.
/// A child is a low key, a page number, a stamp, a row count and a size.
/// A branch has its <see cref="Page.Lineage"/> at the end, both as a node and as a child.
/// A free list has a 0, a count, and the <see cref="FreeNumbers"/>. The number and stamp of the next list's page follow, or two zeros.
/// Each edit rewrites a branch on each level, so children take few bytes. Damage is a <see cref="DamagedValueException"/>.
/// </remarks>
internal static class PageFormat
{
    /// <summary>Takes three bytes.</summary>
    public const long MaxLineage = (1 << 21) - 1;

    private const int MaxHeight = 32;
    private const long MaxBytes = 1L << 40;

    public static byte[] Encode(Page page, long stamp)
    {
        PageWriter writer = new();
        writer.WriteStamp(stamp);
        Write(ref writer, page);
        return writer.Finish();
    }

    public static byte[] Encode(FreeNumbers free, long stamp)
    {
        PageWriter writer = new();
        writer.WriteStamp(stamp);
        Write(ref writer, free);
        return writer.Finish();
    }

    public static byte[] EncodeRoot(long lastNumber, FreeNumbers free, Page[] tops)
    {
        PageWriter writer = new();
        writer.WriteNumber(lastNumber);
        Write(ref writer, free);
        writer.WriteNumber(tops.Length);
        foreach (var top in tops)
        {
            Write(ref writer, top);
        }

        return writer.Finish();
    }

    public static (long LastNumber, FreeNumbers Free, List<Page> Tops) DecodeRoot(ReadOnlyMemory<byte> bytes)
    {
        PageReader reader = new(bytes);
        (var lastNumber, var free, List<Page> tops) = (reader.ReadNumber(), ReadFree(ref reader), []);
        for (var trees = reader.ReadCount(); trees > 0; trees--)
        {
            tops.Add(ReadNode(ref reader));
        }

        return (lastNumber, free, tops);
    }

    public static FreeNumbers DecodeFree(ReadOnlyMemory<byte> page)
    {
        var reader = AfterStamp(page);
        return ReadFree(ref reader);
    }

    public static long StampOf(ReadOnlyMemory<byte> page) => new PageReader(page).ReadStamp();

    /// <summary>Null for a page of free numbers.</summary>
    public static int? HeightOf(ReadOnlyMemory<byte> page)
    {
        var reader = AfterStamp(page);
        return ReadHeight(ref reader);
    }

    /// <summary>Fills a page. Its height, count and size must be those that its parent has.</summary>
    public static void Decode(ReadOnlyMemory<byte> bytes, Page page)
    {
        var reader = AfterStamp(bytes);
        if (ReadHeight(ref reader) != page.Height || Fill(ref reader, page) != (page.Count, page.Bytes))
        {
            throw new DamagedValueException();
        }
    }

    /// <summary>For a page whose parent is lost.</summary>
    public static Page Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = AfterStamp(bytes);
        return ReadNode(ref reader);
    }

    public static ReadOnlyMemory<byte> LowKeyOf(ReadOnlyMemory<byte> child) => new PageReader(child).ReadBytes();

    public static Page DecodeChild(ReadOnlyMemory<byte> bytes, int height)
    {
        PageReader reader = new(bytes);
        Page child = new(height);
        (child.LowKey, child.Address, child.Count, child.Bytes) = ReadChild(ref reader);
        child.Lineage = ReadLineage(ref reader, height);
        return child;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (ReadOnlyMemory<byte> LowKey, PageAddress Address, int Count, long Bytes) ReadChild(ref PageReader reader) =>
        (
            reader.ReadBytes(),
            new(reader.ReadNumber(), reader.ReadStamp()),
            (int)reader.ReadNumber(int.MaxValue),
            reader.ReadNumber(MaxBytes)
        );

    private static long? ReadLineage(ref PageReader reader, int height) => height > 0 ? reader.ReadNumber(MaxLineage) : null;

    private static void WriteLineage(ref PageWriter writer, Page page)
    {
        if (!page.IsLeaf)
        {
            writer.WriteNumber(page.Lineage ?? 0); // a top has no parent, and needs none
        }
    }

    private static void Write(ref PageWriter writer, Page page)
    {
        writer.WriteNumber(page.Height + 1);
        if (page.IsLeaf)
        {
            writer.WriteNumber(page.Rows.Count);
            foreach (var (key, value) in page.Rows)
            {
                writer.WriteBytes(key.Span);
                writer.WriteBytes(value.Span);
            }

            return;
        }

        writer.WriteNumber(page.Children.Count);
        for (var index = 0; index < page.Children.Count; index++)
        {
            if (page.Children.VisitedAt(index) is not { } child)
            {
                writer.Copy(page.Children.StoredAt(index).Span);
                continue;
            }

            writer.WriteBytes(child.LowKey.Span);
            writer.WriteNumber(child.Address!.Value.Number);
            writer.WriteStamp(child.Address.Value.Stamp);
            writer.WriteNumber(child.Count);
            writer.WriteNumber(child.Bytes);
            WriteLineage(ref writer, child);
        }

        WriteLineage(ref writer, page);
    }

    private static void Write(ref PageWriter writer, FreeNumbers free)
    {
        writer.WriteNumber(0);
        writer.WriteNumber(free.Numbers.Count);
        foreach (var number in free.Numbers)
        {
            writer.WriteNumber(number);
        }

        writer.WriteNumber(free.More?.Number ?? 0);
        writer.WriteStamp(free.More?.Stamp ?? 0);
    }

    private static PageReader AfterStamp(ReadOnlyMemory<byte> page)
    {
        PageReader reader = new(page);
        reader.ReadStamp();
        return reader;
    }

    private static int? ReadHeight(ref PageReader reader) =>
        reader.ReadNumber(MaxHeight) is > 0 and var number ? (int)number - 1 : null;

    private static FreeNumbers ReadFree(ref PageReader reader)
    {
        List<long> numbers = ReadHeight(ref reader) is null ? [] : throw new DamagedValueException();
        for (var left = reader.ReadCount(); left > 0; left--)
        {
            numbers.Add(reader.ReadNumber());
        }

        PageAddress more = new(reader.ReadNumber(), reader.ReadStamp());
        return new(numbers, more.Number == 0 ? null : more);
    }

    private static Page ReadNode(ref PageReader reader)
    {
        Page page = new(ReadHeight(ref reader) ?? throw new DamagedValueException());
        (page.Count, page.Bytes) = Fill(ref reader, page);
        return page;
    }

    /// <summary>Returns the number and the size of the rows below the page.</summary>
    private static (int Count, long Bytes) Fill(ref PageReader reader, Page page)
    {
        var (length, count, bytes) = (reader.ReadCount(), 0L, 0L);
        if (page.IsLeaf)
        {
            for (var rows = page.Rows = new(length + 1); rows.Count < length; bytes += rows[^1].Bytes)
            {
                rows.Add(new(reader.ReadBytes(), reader.ReadBytes()));
            }

            return (length, bytes);
        }

        var places = new ChildList.Place[length];
        page.Children = new(page.Height - 1, reader.Bytes, places);
        for (var index = 0; index < length; index++)
        {
            var start = reader.Position;
            var child = ReadChild(ref reader);
            ReadLineage(ref reader, page.Height - 1);
            places[index] = new(start, reader.Position, child.Count);
            (count, bytes) = (count + child.Count, bytes + child.Bytes);
        }

        page.Lineage = ReadLineage(ref reader, page.Height);
        return count is > 0 and <= int.MaxValue ? ((int)count, bytes) : throw new DamagedValueException();
    }
}

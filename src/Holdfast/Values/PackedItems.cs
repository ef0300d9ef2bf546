using System.Buffers.Binary;

namespace Holdfast.Values;

/// <summary>
/// The stored form of a list, of a set, and of the fields and values of a hash in turn: the number of items, and then each item after its
/// length. The numbers have four bytes, the lowest first.
/// </summary>
internal static class PackedItems
{
    private const int NumberBytes = sizeof(int);

    /// <param name="packed">Empty for no items.</param>
    public static int Count(ReadOnlySpan<byte> packed) => packed.IsEmpty ? 0 : BinaryPrimitives.ReadInt32LittleEndian(packed);

    /// <summary>The items are slices of the packed bytes.</summary>
    /// <param name="packed">Empty for no items.</param>
    public static List<ReadOnlyMemory<byte>> Unpack(ReadOnlyMemory<byte> packed)
    {
        var bytes = packed.Span;
        List<ReadOnlyMemory<byte>> items = new(Math.Min(Count(bytes), bytes.Length / NumberBytes));
        for (var at = NumberBytes; at < bytes.Length; at += NumberBytes + items[^1].Length)
        {
            items.Add(packed.Slice(at + NumberBytes, BinaryPrimitives.ReadInt32LittleEndian(bytes[at..])));
        }

        return items;
    }

    public static long SizeOf(IEnumerable<ReadOnlyMemory<byte>> items) =>
        NumberBytes + items.Sum(item => (long)NumberBytes + item.Length);

    /// <param name="size">What <see cref="SizeOf"/> returns.</param>
    public static byte[] Pack(IReadOnlyCollection<ReadOnlyMemory<byte>> items, long size)
    {
        var packed = GC.AllocateUninitializedArray<byte>(checked((int)size));
        BinaryPrimitives.WriteInt32LittleEndian(packed, items.Count);
        var rest = packed.AsSpan(NumberBytes);
        foreach (var item in items)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, item.Length);
            item.Span.CopyTo(rest[NumberBytes..]);
            rest = rest[(NumberBytes + item.Length)..];
        }

        return packed;
    }
}

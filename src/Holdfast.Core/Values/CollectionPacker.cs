using System.Buffers.Binary;
using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>Gathers many items in the packed form, which takes the least memory. It neither sorts them, nor looks for repeated names.</summary>
public sealed class CollectionPacker(EntryKind kind)
{
    private readonly List<ReadOnlyMemory<byte>> _chunks = [];

    /// <summary>A field and its value are two.</summary>
    public int Items { get; private set; }

    public long Size { get; private set; } = PackedItems.NumberBytes;

    /// <param name="items">For a hash, fields and values in turn. For a sorted set, members and scores, in the order of the set.</param>
    public void Add(IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        items = kind == EntryKind.SortedSet ? [.. items.Chunk(2).Select(Join)] : items;
        ItemPacker packer = new(
            items.Count,
            PackedItems.NumberBytes + items.Sum(item => (long)PackedItems.NumberBytes + item.Length)
        );
        foreach (var item in items)
        {
            packer.Add(item.Span);
        }

        _chunks.Add(packer.Packed.AsMemory(PackedItems.NumberBytes));
        (Items, Size) = (Items + items.Count, Size + _chunks[^1].Length);
    }

    /// <summary>Returns all items since the last call.</summary>
    public CollectionValue Take()
    {
        ItemPacker packer = new(Items, Size);
        foreach (var chunk in _chunks)
        {
            packer.Copy(chunk.Span);
        }

        _chunks.Clear();
        (Items, Size) = (0, PackedItems.NumberBytes);
        return (CollectionValue)EntryValue.Decode(kind, packer.Packed, IMemoryMeter.None);
    }

    private static ReadOnlyMemory<byte> Join(ReadOnlyMemory<byte>[] pair)
    {
        var item = new byte[sizeof(double) + pair[0].Length];
        BinaryPrimitives.WriteDoubleLittleEndian(item, Scores.Parse(pair[1].Span)!.Value);
        pair[0].CopyTo(item.AsMemory(sizeof(double)));
        return item;
    }
}

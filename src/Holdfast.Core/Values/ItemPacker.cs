using System.Buffers.Binary;

namespace Holdfast.Values;

/// <summary>Writes the stored form of <see cref="PackedItems"/>.</summary>
public ref struct ItemPacker
{
    private Span<byte> _rest;

    /// <param name="size">That of the result. The caller fills all of it.</param>
    public ItemPacker(int count, long size)
    {
        Packed = GC.AllocateUninitializedArray<byte>(checked((int)size));
        BinaryPrimitives.WriteInt32LittleEndian(Packed, count);
        _rest = Packed.AsSpan(sizeof(int));
    }

    /// <summary>Goes on behind the bytes that another packer has filled.</summary>
    public ItemPacker(byte[] packed, int filled)
    {
        Packed = packed;
        _rest = packed.AsSpan(filled);
    }

    public readonly int Filled => Packed.Length - _rest.Length;

    public byte[] Packed { get; }

    public void Add(scoped ReadOnlySpan<byte> item)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_rest, item.Length);
        _rest = _rest[sizeof(int)..];
        Copy(item);
    }

    /// <summary>Adds items that have their lengths already.</summary>
    public void Copy(scoped ReadOnlySpan<byte> items)
    {
        items.CopyTo(_rest);
        _rest = _rest[items.Length..];
    }
}

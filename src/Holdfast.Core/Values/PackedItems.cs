using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Holdfast.Values;

/// <summary>
/// The stored form of a list, of a set, and of the fields and values of a hash in turn: the number of items, and then each item after its
/// length. The numbers have four bytes, the lowest first.
/// </summary>
/// <remarks>A collection refers to each item, stored or added, by a handle of four bytes. So unpacking it at most doubles its memory.</remarks>
/// <param name="stored">Empty for no items.</param>
public sealed class PackedItems(ReadOnlyMemory<byte> stored, IMemoryMeter meter)
{
    /// <summary>No item has this handle. That of a stored item is its offset, and that of an added one is below 0.</summary>
    public const int NoHandle = 0;

    /// <summary>That of the first stored item, if there is one.</summary>
    public const int FirstHandle = NumberBytes;

    public const int NumberBytes = sizeof(int);

    /// <summary>An added item's place in the lists and the index, which double when they grow.</summary>
    private const int AddedItemBytes = 64;

    private List<ReadOnlyMemory<byte>>? _added;

    /// <summary>The stored and the added items, without the dropped ones.</summary>
    public int Count { get; private set; } = stored.IsEmpty ? 0 : NumberAt(stored.Span, offset: 0);

    /// <summary>The length of <see cref="Pack"/>.</summary>
    public long Size { get; private set; } = Math.Max(stored.Length, NumberBytes);

    public ReadOnlyMemory<byte> this[int handle] =>
        handle < 0 ? _added![~handle] : stored.Slice(handle + NumberBytes, NumberAt(stored.Span, handle));

    /// <summary>The handle of the item that was stored or added so many items later. Past the stored ones, it is their size.</summary>
    public int Skip(int handle, int items)
    {
        for (; items > 0; items--)
        {
            handle = handle < 0 ? handle - 1 : EndOf(stored.Span, handle);
        }

        return handle;
    }

    /// <summary>Returns the handle of a stored item with these bytes, even if it was dropped. Null if there is none.</summary>
    /// <param name="width">2 to look only at every second item.</param>
    public int? FindStored(ReadOnlySpan<byte> item, int width) => PackedSearch.Find(stored.Span, item, width);

    /// <summary>Returns the handles of the stored items, in their order. Call this before the first edit.</summary>
    /// <param name="room">So many unused places follow them.</param>
    public int[] Unpack(int room)
    {
        meter.Hold((Count + (long)room) * sizeof(int));
        var bytes = stored.Span;
        var handles = new int[Count + room];
        for (int index = 0, offset = NumberBytes; index < Count; index++)
        {
            handles[index] = offset;
            offset = EndOf(bytes, offset);
        }

        return handles;
    }

    /// <summary>Returns the handle of a new item.</summary>
    public int Add(ReadOnlyMemory<byte> item)
    {
        meter.Hold(AddedItemBytes);
        (_added ??= []).Add(item);
        (Count, Size) = (Count + 1, Size + NumberBytes + item.Length);
        return ~(_added.Count - 1);
    }

    /// <summary>Returns the item, which no longer counts.</summary>
    public ReadOnlyMemory<byte> Drop(int handle)
    {
        var item = this[handle];
        (Count, Size) = (Count - 1, Size - NumberBytes - item.Length);
        return item;
    }

    /// <summary>The caller adds all items that count.</summary>
    public ItemPacker BeginPacking() => new(Count, Size);

    /// <param name="handles">Those of all items that count, in their new order. <see cref="NoHandle"/> is skipped.</param>
    public byte[] Pack(ReadOnlySpan<int> handles)
    {
        var packer = BeginPacking();
        var bytes = stored.Span;
        for (var index = 0; index < handles.Length; )
        {
            var handle = handles[index++];
            if (handle > NoHandle)
            {
                // Stored items that are still neighbours are copied at once.
                var end = EndOf(bytes, handle);
                for (; index < handles.Length && handles[index] == end; index++)
                {
                    end = EndOf(bytes, end);
                }

                packer.Copy(bytes[handle..end]);
            }
            else if (handle != NoHandle)
            {
                packer.Add(this[handle].Span);
            }
        }

        return packer.Packed;
    }

    /// <summary>The offset behind a stored item.</summary>
    public static int EndOf(ReadOnlySpan<byte> stored, int offset) => offset + NumberBytes + NumberAt(stored, offset);

    /// <summary>Reads a count or a length. Neither can exceed the bytes behind it.</summary>
    /// <exception cref="DamagedValueException">The number does not fit.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int NumberAt(ReadOnlySpan<byte> stored, int offset) =>
        BinaryPrimitives.TryReadUInt32LittleEndian(stored[offset..], out var number)
        && number <= (uint)(stored.Length - offset - NumberBytes)
            ? (int)number
            : throw new DamagedValueException();
}

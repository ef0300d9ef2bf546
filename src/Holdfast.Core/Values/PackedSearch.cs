using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static Holdfast.Values.PackedItems;

namespace Holdfast.Values;

/// <summary>Finds a field or member in the stored form of <see cref="PackedItems"/>.</summary>
/// <remarks>The names in a large collection are mostly ids: they have one length, and differ in their last bytes.</remarks>
internal static class PackedSearch
{
    private const int TailBytes = sizeof(ulong);

    /// <summary>Returns the offset of the row with a name, or null.</summary>
    /// <param name="width">The number of items in a row: 1, or 2 for a name with a value.</param>
    public static int? Find(ReadOnlySpan<byte> stored, ReadOnlySpan<byte> name, int width)
    {
        for (var row = FirstHandle; row < stored.Length; )
        {
            var found = ItemAt(stored, row);
            var rowBytes = NumberBytes + found.Length;
            rowBytes += width == 1 ? 0 : NumberBytes + ItemAt(stored, row + rowBytes).Length;
            if (found.SequenceEqual(name))
            {
                return row;
            }

            var mayBeginRun = found.Length == name.Length && name.Length >= TailBytes;
            row += mayBeginRun ? MeasureRun(stored[row..], rowBytes, name) : rowBytes;
        }

        return null;
    }

    /// <exception cref="DamagedValueException">Its length is damaged.</exception>
    private static ReadOnlySpan<byte> ItemAt(ReadOnlySpan<byte> stored, int offset) =>
        stored[(offset + NumberBytes)..EndOf(stored, offset)];

    /// <summary>The size of the first row, and of the next rows that have its lengths and do not end their name as the wanted one.</summary>
    /// <remarks>With one size for all rows, the processor loads ahead. Each read is within a row that the loop has checked to fit.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int MeasureRun(ReadOnlySpan<byte> rows, nint rowBytes, ReadOnlySpan<byte> name)
    {
        nint nameEnd = NumberBytes + name.Length;
        var lastLengthAt = rowBytes > nameEnd ? nameEnd : 0;
        var (nameLength, lastLength) = (
            MemoryMarshal.Read<int>(rows),
            MemoryMarshal.Read<int>(rows[(int)lastLengthAt..(int)rowBytes])
        );
        var tail = MemoryMarshal.Read<ulong>(name[^TailBytes..]);
        ref var nameLengths = ref MemoryMarshal.GetReference(rows);
        ref var lastLengths = ref Unsafe.Add(ref nameLengths, lastLengthAt);
        ref var tails = ref Unsafe.Add(ref nameLengths, nameEnd - TailBytes);
        var (row, lastRow) = (rowBytes, rows.Length - rowBytes);
        while (
            row <= lastRow
            && Unsafe.ReadUnaligned<int>(ref Unsafe.Add(ref nameLengths, row)) == nameLength
            && Unsafe.ReadUnaligned<int>(ref Unsafe.Add(ref lastLengths, row)) == lastLength
            && Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref tails, row)) != tail
        )
        {
            row += rowBytes;
        }

        return (int)row;
    }
}

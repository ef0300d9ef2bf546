using System.Buffers.Binary;

namespace Holdfast.Sealing;

/// <summary>How a collection differs from the one before: in its count, which is its first four bytes, and in one stretch.</summary>
/// <remarks>It is stored as the two numbers, the count, and the new stretch. The numbers have four bytes, the lowest first.</remarks>
/// <param name="Start">Where the stretch begins.</param>
/// <param name="KeptAtEnd">How many bytes follow it.</param>
internal readonly record struct ValueEdit(int Start, int KeptAtEnd)
{
    private const int CountBytes = sizeof(int);
    private const int CountAt = 2 * sizeof(int);
    private const int StretchAt = CountAt + CountBytes;

    /// <summary>The shortest stretch that explains the difference.</summary>
    public static ValueEdit Between(ReadOnlySpan<byte> old, ReadOnlySpan<byte> value)
    {
        int start = CountBytes + old[CountBytes..].CommonPrefixLength(value[CountBytes..]);
        return new(start, CommonSuffixLength(old[start..], value[start..]));
    }

    /// <summary>Edits a value in its place. Returns its new length.</summary>
    /// <param name="buffer">Begins with the old value, and has room for the new one.</param>
    public static int Apply(ReadOnlySpan<byte> stored, Span<byte> buffer, int oldLength)
    {
        ValueEdit edit = new(
            BinaryPrimitives.ReadInt32LittleEndian(stored),
            BinaryPrimitives.ReadInt32LittleEndian(stored[sizeof(int)..])
        );
        ReadOnlySpan<byte> stretch = stored[StretchAt..];
        buffer[(oldLength - edit.KeptAtEnd)..oldLength].CopyTo(buffer[(edit.Start + stretch.Length)..]);
        stretch.CopyTo(buffer[edit.Start..]);
        stored[CountAt..StretchAt].CopyTo(buffer);
        return edit.Start + stretch.Length + edit.KeptAtEnd;
    }

    /// <summary>Its stored size.</summary>
    public int BytesFor(int valueLength) => StretchAt + valueLength - Start - KeptAtEnd;

    /// <param name="value">The new one.</param>
    public void Write(ReadOnlySpan<byte> value, Span<byte> stored)
    {
        BinaryPrimitives.WriteInt32LittleEndian(stored, Start);
        BinaryPrimitives.WriteInt32LittleEndian(stored[sizeof(int)..], KeptAtEnd);
        value[..CountBytes].CopyTo(stored[CountAt..]);
        value[Start..^KeptAtEnd].CopyTo(stored[StretchAt..]);
    }

    /// <summary>Compares large blocks first, because .NET compares only forwards with vectors.</summary>
    private static int CommonSuffixLength(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        (int same, int most) = (0, Math.Min(left.Length, right.Length));
        for (int step = 4096; step > 0; step /= 16)
        {
            while (same + step <= most && left[^(same + step)..^same].SequenceEqual(right[^(same + step)..^same]))
            {
                same += step;
            }
        }

        return same;
    }
}

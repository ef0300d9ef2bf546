using System.Buffers.Binary;

namespace Holdfast.Storage.Sealing;

/// <summary>How a collection differs from the one before: in its count, which is its first four bytes, and in one stretch.</summary>
/// <remarks>
/// It is stored as the start of the stretch, the number of bytes behind the stretch, the count, and the new stretch. The numbers have four
/// bytes, the lowest first.
/// </remarks>
internal static class ValueEdit
{
    private const int CountAt = 2 * sizeof(int);
    private const int StretchAt = CountAt + sizeof(int);

    /// <summary>Edits a value in its place. Returns its new length.</summary>
    /// <param name="buffer">Begins with the old value, and has room for the new one.</param>
    public static int Apply(ReadOnlySpan<byte> stored, Span<byte> buffer, int oldLength)
    {
        int start = BinaryPrimitives.ReadInt32LittleEndian(stored);
        int keptAtEnd = BinaryPrimitives.ReadInt32LittleEndian(stored[sizeof(int)..]);
        ReadOnlySpan<byte> stretch = stored[StretchAt..];
        buffer[(oldLength - keptAtEnd)..oldLength].CopyTo(buffer[(start + stretch.Length)..]);
        stretch.CopyTo(buffer[start..]);
        stored[CountAt..StretchAt].CopyTo(buffer);
        return start + stretch.Length + keptAtEnd;
    }
}

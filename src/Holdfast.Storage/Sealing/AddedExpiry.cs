using System.Buffers.Binary;

namespace Holdfast.Storage.Sealing;

/// <summary>
/// An expiry for an entry whose id is unknown. Only the id could make a tag for the new header. So a bit of the header's version says
/// that the tag is still that of the entry without an expiry.
/// </summary>
/// <remarks>So the tag does not protect an added expiry.</remarks>
public static class AddedExpiry
{
    public const byte Flag = 0x80;

    public static bool IsIn(ReadOnlySpan<byte> entry) => entry.Length >= EntryHeader.Length && entry[0] >= Flag;

    /// <param name="entry">Must have no expiry.</param>
    public static byte[] AddTo(ReadOnlySpan<byte> entry, long endsAtMs) => Copy(entry, entry[0] | Flag, endsAtMs);

    /// <summary>Returns the entry as it was sealed.</summary>
    public static ReadOnlySpan<byte> RemoveFrom(ReadOnlySpan<byte> entry) =>
        IsIn(entry) ? Copy(entry, entry[0] & ~Flag, 0) : entry;

    private static byte[] Copy(ReadOnlySpan<byte> entry, int version, long endsAtMs)
    {
        byte[] copy = entry.ToArray();
        copy[0] = (byte)version;
        BinaryPrimitives.WriteInt64LittleEndian(copy.AsSpan(1), endsAtMs);
        return copy;
    }
}

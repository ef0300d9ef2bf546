using System.Buffers.Binary;

namespace Holdfast.Storage;

/// <summary>The record of a paged collection that outlives its root, and lets the sweeper find its pages.</summary>
/// <remarks>It is stored as the last number (8 bytes), the database (4), <see cref="NeedsCheck"/> (1), the name (32), and the size (8).
/// The lowest byte comes first.</remarks>
/// <param name="Name">The <see cref="SealedEntry.Name"/> of the key with the root.</param>
/// <param name="LastNumber">No page has a higher number.</param>
public sealed record PageOwner(int Database, byte[] Name, long LastNumber)
{
    private const int NameAt = sizeof(long) + sizeof(int) + 1;
    private const int BytesAt = NameAt + 32;

    /// <summary>True from a repair until the collection's first use. Its pages may be missing or outdated.</summary>
    public bool NeedsCheck { get; init; }

    /// <summary>About the size of its pages, for the status; 0 if that is unknown.</summary>
    public long Bytes { get; init; }

    public static PageOwner Of(SessionKey key, long lastNumber) =>
        new(Databases.DatabaseOf(key.Utf8.Span)!.Value, SealedEntry.NameOf(key), lastNumber);

    public static PageOwner Decode(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= BytesAt
            ? new(
                BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(long)..]),
                bytes[NameAt..BytesAt].ToArray(),
                BinaryPrimitives.ReadInt64LittleEndian(bytes)
            )
            {
                NeedsCheck = bytes[NameAt - 1] != 0,
                Bytes = BinaryPrimitives.TryReadInt64LittleEndian(bytes[BytesAt..], out long size) ? size : 0,
            }
            : throw new InvalidDataException("The record of a collection's owner is too short.");

    public Change ToPut(long collection)
    {
        byte[] bytes = [.. new byte[NameAt], .. Name, .. new byte[sizeof(long)]];
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(BytesAt), Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes, LastNumber);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long)), Database);
        bytes[NameAt - 1] = Convert.ToByte(NeedsCheck);
        return new(ChangeKind.Put, OwnerKey.Of(collection)) { Value = new(bytes) };
    }
}

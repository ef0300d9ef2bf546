using System.Buffers.Binary;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Pages;

/// <summary>The record of a paged collection that outlives its root, and lets the <see cref="PageSweeper"/> find its pages.</summary>
/// <remarks>It is stored as the last number (8 bytes), the database (4), and the name. The lowest byte comes first.</remarks>
/// <param name="Name">The <see cref="SealedEntry.Name"/> of the key with the root.</param>
/// <param name="LastNumber">No page has a higher number.</param>
internal sealed record PageOwner(int Database, byte[] Name, long LastNumber)
{
    private const int NameAt = sizeof(long) + sizeof(int);

    public static PageOwner Of(SessionKey key, long lastNumber) =>
        new(Databases.DatabaseOf(key.Utf8.Span)!.Value, SealedEntry.NameOf(key), lastNumber);

    public static PageOwner Decode(ReadOnlySpan<byte> bytes) =>
        bytes.Length > NameAt
            ? new(
                BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(long)..]),
                bytes[NameAt..].ToArray(),
                BinaryPrimitives.ReadInt64LittleEndian(bytes)
            )
            : throw new DamagedValueException();

    public Change ToPut(long collection)
    {
        byte[] bytes = [.. new byte[NameAt], .. Name];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, LastNumber);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long)), Database);
        return new(ChangeKind.Put, OwnerKey.Of(collection)) { Value = new(bytes) };
    }
}

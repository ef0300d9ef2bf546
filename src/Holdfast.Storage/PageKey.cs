using System.Buffers.Binary;

namespace Holdfast.Storage;

/// <summary>The key of a page of a collection.</summary>
/// <remarks>
/// A repair must recognize a page whose root and owner are lost. So only the first half of its stored name is a hash, and the second half
/// has the collection's id and the page's number.
/// </remarks>
public static class PageKey
{
    private const int AddressBytes = 2 * sizeof(long);

    private static ReadOnlySpan<byte> Prefix => RecordFamilies.Page.Prefix;

    public static SessionKey Of(long collection, long number)
    {
        byte[] key = new byte[Prefix.Length + AddressBytes];
        Prefix.CopyTo(key);
        BinaryPrimitives.WriteInt64LittleEndian(key.AsSpan(Prefix.Length), collection);
        BinaryPrimitives.WriteInt64LittleEndian(key.AsSpan(^sizeof(long)), number);
        return new(key);
    }

    public static bool IsOne(ReadOnlySpan<byte> key) => key.Length == Prefix.Length + AddressBytes && key.StartsWith(Prefix);

    /// <summary>Replaces the hash of a key by its stored name, if it is the key of a page.</summary>
    public static void ReplaceHash(ReadOnlySpan<byte> key, Span<byte> name)
    {
        if (IsOne(key))
        {
            key[Prefix.Length..].CopyTo(name[^AddressBytes..]);
        }
    }

    /// <summary>Returns null for the stored name of any other entry.</summary>
    public static (long Collection, long Number)? Parse(ReadOnlySpan<byte> name)
    {
        long collection = BinaryPrimitives.ReadInt64LittleEndian(name[^AddressBytes..]);
        long number = BinaryPrimitives.ReadInt64LittleEndian(name[^sizeof(long)..]);
        return name.SequenceEqual(SealedEntry.NameOf(Of(collection, number))) ? (collection, number) : null;
    }
}

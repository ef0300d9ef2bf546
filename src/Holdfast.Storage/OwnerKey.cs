using System.Buffers.Binary;

namespace Holdfast.Storage;

/// <summary>The key of the record that says to which entry the pages of a collection belong.</summary>
/// <remarks>
/// A store must list these records, so their stored names are no hashes: two zeros, the collection's id, and zeros again. They lie at the
/// start of the service's own entries.
/// </remarks>
public static class OwnerKey
{
    /// <summary>All such names lie before this position, among the 2^48 of a database.</summary>
    public const long EndPosition = 1L << (48 - (8 * IdAt));

    private const int IdAt = 2;

    private static ReadOnlySpan<byte> Prefix => RecordFamilies.PageOwner.Prefix;

    public static SessionKey Of(long collection)
    {
        byte[] key = [.. Prefix, .. new byte[sizeof(long)]];
        BinaryPrimitives.WriteInt64LittleEndian(key.AsSpan(Prefix.Length), collection);
        return new(key);
    }

    /// <summary>Replaces the hash of a key by its stored name, if it is the key of an owner.</summary>
    public static void ReplaceHash(ReadOnlySpan<byte> key, Span<byte> name)
    {
        if (key.Length == Prefix.Length + sizeof(long) && key.StartsWith(Prefix))
        {
            name.Clear();
            key[Prefix.Length..].CopyTo(name[IdAt..]);
        }
    }

    /// <summary>Returns null for the stored name of any other entry.</summary>
    public static long? CollectionOf(ReadOnlySpan<byte> name) =>
        name[(IdAt + sizeof(long))..].ContainsAnyExcept((byte)0) ? null : BinaryPrimitives.ReadInt64LittleEndian(name[IdAt..]);
}

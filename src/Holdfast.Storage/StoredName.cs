using Holdfast.Storage.Sealing;

namespace Holdfast.Storage;

/// <summary>
/// A key that addresses a client's entry by the name under which it is stored. It cannot decrypt the entry. So a store takes it only for
/// a delete without a condition, and for a read of several keys that wants no value.
/// </summary>
/// <remarks>Only a store with <see cref="StoreTraits.KeepsOwners"/> understands such a key. No client can send one, because it is no UTF-8.</remarks>
public static class StoredName
{
    public const byte Marker = 0xFD;

    /// <param name="name">As <see cref="SealedEntry.Name"/>.</param>
    public static SessionKey KeyOf(int database, ReadOnlySpan<byte> name) =>
        new((byte[])[Marker, .. DatabaseCode.Of(database), .. name]);

    /// <summary>The key that addresses the same entry as the key of a client.</summary>
    public static SessionKey KeyOf(SessionKey key) => KeyOf(Databases.DatabaseOf(key.Utf8.Span)!.Value, SealedEntry.NameOf(key));

    public static bool IsOne(ReadOnlySpan<byte> key) => key is [Marker, ..];

    internal static void ReplaceHash(ReadOnlySpan<byte> key, Span<byte> name)
    {
        if (IsOne(key))
        {
            key[^EntrySeal.NameBytes..].CopyTo(name);
        }
    }
}

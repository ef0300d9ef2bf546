using System.Security.Cryptography;

namespace Holdfast.Storage;

/// <summary>An entry as a store keeps it. Only its key opens it, so it can go to another store without becoming readable.</summary>
/// <param name="Name">What <see cref="NameOf"/> returns for its key.</param>
/// <param name="EndsAtMs">When it expires; 0 for never.</param>
/// <param name="Bytes">The header and the encrypted value.</param>
public sealed record SealedEntry(byte[] Name, long EndsAtMs, byte[] Bytes)
{
    /// <summary>The public half of a key's hash.</summary>
    public static byte[] NameOf(SessionKey key)
    {
        byte[] name = SHA512.HashData(key.Utf8.Span)[..(SHA512.HashSizeInBytes / 2)];
        ReplaceHash(key.Utf8.Span, name);
        return name;
    }

    /// <summary>Turns the hash of a key into its stored name. They differ for the parts of a paged collection, and for a <see cref="StoredName"/>.</summary>
    internal static void ReplaceHash(ReadOnlySpan<byte> key, Span<byte> name)
    {
        OwnerKey.ReplaceHash(key, name);
        PageKey.ReplaceHash(key, name);
        StoredName.ReplaceHash(key, name);
    }
}

/// <summary>Some sealed entries of a database.</summary>
/// <param name="Result">Whether the store could read them.</param>
/// <param name="Entries">The entries.</param>
/// <param name="Cursor">For the next page; 0 after the last one.</param>
public readonly record struct SealedPage(WriteResult Result, IReadOnlyList<SealedEntry> Entries, long Cursor = 0);

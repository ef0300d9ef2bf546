using System.Security.Cryptography;

namespace Holdfast.Sessions;

/// <summary>An entry as a store keeps it. Only its key opens it, so it can go to another store without becoming readable.</summary>
/// <param name="Name">What <see cref="NameOf"/> returns for its key.</param>
/// <param name="EndsAtMs">When it expires; 0 for never.</param>
/// <param name="Bytes">The header and the encrypted value.</param>
public sealed record SealedEntry(byte[] Name, long EndsAtMs, byte[] Bytes)
{
    /// <summary>The public half of a key's hash.</summary>
    public static byte[] NameOf(SessionKey key) => SHA512.HashData(key.Utf8.Span)[..(SHA512.HashSizeInBytes / 2)];
}

/// <summary>Some sealed entries of a database.</summary>
/// <param name="Result">Whether the store could read them.</param>
/// <param name="Entries">The entries.</param>
/// <param name="Cursor">For the next page; 0 after the last one.</param>
public readonly record struct SealedPage(WriteResult Result, IReadOnlyList<SealedEntry> Entries, long Cursor = 0);

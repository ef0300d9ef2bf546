using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Sealing;

/// <summary>Encrypts the id of an entry with a secret that is not on the disk of the data, so that keys can be listed.</summary>
/// <remarks>
/// The nonce is the start of the id's hash. So a nonce comes again only with the same id, however often entries are written.
/// </remarks>
/// <param name="secret">At least 32 secret bytes.</param>
internal sealed class IdSeal(ReadOnlyMemory<byte> secret)
{
    private const int NonceBytes = Cipher.NonceBytes;
    private const int TagBytes = Cipher.TagBytes;

    /// <summary>The first key seals. The other keys open ids from a time when the file had other line ends.</summary>
    private readonly byte[][] _keys =
    [
        .. Spellings(Encoding.Latin1.GetString(secret.Span))
            .Distinct(StringComparer.Ordinal)
            .Select(text =>
                HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.Latin1.GetBytes(text), 32, info: "holdfast listing"u8.ToArray())
            ),
    ];

    /// <summary>Another secret from the same file, whatever its line ends are.</summary>
    public static byte[] Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> purpose) =>
        HKDF.DeriveKey(
            HashAlgorithmName.SHA256,
            Encoding.Latin1.GetBytes(UnixSpelling(Bare(Encoding.Latin1.GetString(secret)))),
            32,
            info: purpose.ToArray()
        );

    /// <summary>Returns 0 for an id that is too long for the header.</summary>
    public static ushort SealedBytes(int idBytes) =>
        idBytes + TagBytes <= ushort.MaxValue ? (ushort)(idBytes + TagBytes) : (ushort)0;

    public void Seal(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> id, Span<byte> sealedId)
    {
        id.CopyTo(sealedId);
        Cipher.Fastest.Encrypt(_keys[0], hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..]);
    }

    /// <summary>Returns null if there is no id, or if it was sealed with another secret.</summary>
    public byte[]? Open(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId)
    {
        if (sealedId.Length <= TagBytes)
        {
            return null;
        }

        byte[] id = new byte[sealedId.Length - TagBytes];
        foreach (byte[] key in _keys)
        {
            if (Cipher.Fastest.TryDecrypt(key, hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..], id))
            {
                return id;
            }
        }

        return null;
    }

    /// <param name="file">A character is a byte.</param>
    private static string[] Spellings(string file)
    {
        string bare = Bare(file);
        string unix = UnixSpelling(bare);
        string windows = unix.Replace("\n", "\r\n", StringComparison.Ordinal);
        return [file, bare, $"{bare}\n", $"{bare}\r\n", unix, $"{unix}\n", windows, $"{windows}\r\n"];
    }

    private static string Bare(string file)
    {
        const string ByteOrderMark = "\u00EF\u00BB\u00BF";
        return (file.StartsWith(ByteOrderMark, StringComparison.Ordinal) ? file[ByteOrderMark.Length..] : file).TrimEnd(
            '\r',
            '\n'
        );
    }

    private static string UnixSpelling(string text) => text.Replace("\r\n", "\n", StringComparison.Ordinal);
}

using System.Security.Cryptography;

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

    private readonly byte[] _key = HKDF.DeriveKey(
        HashAlgorithmName.SHA256,
        secret.ToArray(),
        32,
        info: "holdfast listing"u8.ToArray()
    );

    /// <summary>Returns 0 for an id that is too long for the header.</summary>
    public static ushort SealedBytes(int idBytes) =>
        idBytes + TagBytes <= ushort.MaxValue ? (ushort)(idBytes + TagBytes) : (ushort)0;

    public void Seal(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> id, Span<byte> sealedId)
    {
        id.CopyTo(sealedId);
        Cipher.Fastest.Encrypt(_key, hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..]);
    }

    /// <summary>Returns null if there is no id, or if it was sealed with another secret.</summary>
    public byte[]? Open(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId)
    {
        if (sealedId.Length <= TagBytes)
        {
            return null;
        }

        byte[] id = new byte[sealedId.Length - TagBytes];
        return Cipher.Fastest.TryDecrypt(_key, hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..], id)
            ? id
            : null;
    }
}

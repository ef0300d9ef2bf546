using System.Security.Cryptography;

namespace Holdfast.Embedded.RocksDb;

/// <summary>Encrypts the id of an entry with a secret that is not on the disk of the data, so that keys can be listed. Not thread-safe.</summary>
/// <remarks>
/// The nonce is the start of the id's hash. So a nonce comes again only with the same id, however often entries are written.
/// </remarks>
/// <param name="secret">At least 32 secret bytes.</param>
internal sealed class IdSeal(ReadOnlyMemory<byte> secret) : IDisposable
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly AesGcm _cipher = new(
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.ToArray(), 32, info: "holdfast listing"u8.ToArray()),
        TagBytes
    );

    /// <summary>Returns 0 for an id that is too long for the header.</summary>
    public static ushort SealedBytes(int idBytes) =>
        idBytes + TagBytes <= ushort.MaxValue ? (ushort)(idBytes + TagBytes) : (ushort)0;

    public void Seal(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> id, Span<byte> sealedId) =>
        _cipher.Encrypt(hash[..NonceBytes], id, sealedId[..^TagBytes], sealedId[^TagBytes..]);

    /// <summary>Returns null if there is no id, or if it was sealed with another secret.</summary>
    public byte[]? Open(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId)
    {
        if (sealedId.Length <= TagBytes)
        {
            return null;
        }

        try
        {
            byte[] id = new byte[sealedId.Length - TagBytes];
            _cipher.Decrypt(hash[..NonceBytes], sealedId[..^TagBytes], sealedId[^TagBytes..], id);
            return id;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    public void Dispose() => _cipher.Dispose();
}

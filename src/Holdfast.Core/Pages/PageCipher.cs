using System.Buffers.Binary;
using Holdfast.Storage.Sealing;
using Holdfast.Values;

namespace Holdfast.Pages;

/// <summary>Encrypts pages with the secret in their root. The store's own encryption cannot hide them, because their keys are no secret.</summary>
/// <remarks>
/// A stored page has a nonce, the text in AES-256-GCM, and a tag. The tag also covers the page's number. The nonce has 96 random
/// bits. Among 2^32 versions of one collection's pages, the chance of a collision is 2^-33.
/// </remarks>
internal readonly struct PageCipher(ReadOnlyMemory<byte> secret)
{
    public const int SecretBytes = 32;

    private const int NonceBytes = Cipher.NonceBytes;
    private const int TagBytes = Cipher.TagBytes;

    public byte[] Encrypt(long number, ReadOnlySpan<byte> page)
    {
        var stored = GC.AllocateUninitializedArray<byte>(NonceBytes + page.Length + TagBytes);
        Nonces.Draw(stored.AsSpan(..NonceBytes));
        page.CopyTo(stored.AsSpan(NonceBytes));
        Cipher.Fastest.Encrypt(
            secret.Span,
            stored.AsSpan(..NonceBytes),
            BytesOf(number),
            stored.AsSpan(NonceBytes..^TagBytes),
            stored.AsSpan(^TagBytes..)
        );
        return stored;
    }

    /// <exception cref="DamagedValueException">A bit has changed, or it is another page.</exception>
    public byte[] Decrypt(long number, ReadOnlySpan<byte> stored)
    {
        var length = stored.Length - NonceBytes - TagBytes;
        var page = length > 0 ? GC.AllocateUninitializedArray<byte>(length) : throw new DamagedValueException();
        return Cipher.Fastest.TryDecrypt(
            secret.Span,
            stored[..NonceBytes],
            BytesOf(number),
            stored[NonceBytes..^TagBytes],
            stored[^TagBytes..],
            page
        )
            ? page
            : throw new DamagedValueException();
    }

    private static byte[] BytesOf(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return bytes;
    }
}

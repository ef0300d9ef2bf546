using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Values;

namespace Holdfast.Pages;

/// <summary>Encrypts pages with the secret in their root. The store's own encryption cannot hide them, because their keys are no secret.</summary>
/// <remarks>A stored page has a nonce, the text in AES-256-GCM, and a tag. The tag also covers the page's number.</remarks>
internal sealed class PageCipher(ReadOnlySpan<byte> secret) : IDisposable
{
    public const int SecretBytes = 32;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly AesGcm _aes = new(secret, TagBytes);

    public byte[] Encrypt(long number, ReadOnlySpan<byte> page)
    {
        var stored = GC.AllocateUninitializedArray<byte>(NonceBytes + page.Length + TagBytes);
        RandomNumberGenerator.Fill(stored.AsSpan(..NonceBytes));
        _aes.Encrypt(
            stored.AsSpan(..NonceBytes),
            page,
            stored.AsSpan(NonceBytes..^TagBytes),
            stored.AsSpan(^TagBytes..),
            BytesOf(number)
        );
        return stored;
    }

    /// <exception cref="DamagedValueException">A bit has changed, or it is another page.</exception>
    public byte[] Decrypt(long number, ReadOnlySpan<byte> stored)
    {
        var length = stored.Length - NonceBytes - TagBytes;
        var page = length > 0 ? GC.AllocateUninitializedArray<byte>(length) : throw new DamagedValueException();
        try
        {
            _aes.Decrypt(stored[..NonceBytes], stored[NonceBytes..^TagBytes], stored[^TagBytes..], page, BytesOf(number));
            return page;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new DamagedValueException();
        }
    }

    public void Dispose() => _aes.Dispose();

    private static byte[] BytesOf(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return bytes;
    }
}

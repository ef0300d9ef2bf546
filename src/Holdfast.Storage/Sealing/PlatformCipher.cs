using System.Security.Cryptography;

namespace Holdfast.Storage.Sealing;

/// <summary>The cipher of .NET, for processors without AES instructions.</summary>
public sealed class PlatformCipher : Cipher
{
    public override void Hash(ReadOnlySpan<byte> data, Span<byte> digest) => SHA512.HashData(data, digest);

    public override void Hash256(ReadOnlySpan<byte> data, Span<byte> digest) => SHA256.HashData(data, digest);

    public override void Encrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        Span<byte> text,
        Span<byte> tag
    )
    {
        using AesGcm cipher = new(key, TagBytes);
        cipher.Encrypt(nonce, text, text, tag, header);
    }

    public override bool TryDecrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        ReadOnlySpan<byte> text,
        ReadOnlySpan<byte> tag,
        Span<byte> plain
    )
    {
        using AesGcm cipher = new(key, TagBytes);
        try
        {
            cipher.Decrypt(nonce, text, tag, plain, header);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }
}

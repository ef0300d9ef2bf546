using System.Runtime.InteropServices;

namespace Holdfast.Storage.Sealing;

/// <summary>The cipher of libsodium, from the package of its makers.</summary>
/// <remarks>
/// Each value has its own key, and .NET's key setup in OpenSSL takes longer than the encryption. This class calls libsodium
/// directly, because the .NET bindings allocate locked memory for each key. <c>PlatformCipher</c> writes the same bytes.
/// </remarks>
internal sealed partial class SodiumCipher : Cipher
{
    private const string Library = "libsodium";

    /// <summary>libsodium has AES only for processors with instructions for it.</summary>
    public static bool IsAvailable()
    {
        try
        {
            return sodium_init() >= 0 && crypto_aead_aes256gcm_is_available() == 1;
        }
        catch (DllNotFoundException)
        {
            return false;
        }
    }

    public override void Hash(ReadOnlySpan<byte> data, Span<byte> digest) =>
        _ = crypto_hash_sha512(digest[..64], data, (ulong)data.Length);

    public override void Hash256(ReadOnlySpan<byte> data, Span<byte> digest) =>
        _ = crypto_hash_sha256(digest[..32], data, (ulong)data.Length);

    public override void Encrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        Span<byte> text,
        Span<byte> tag
    ) =>
        _ = crypto_aead_aes256gcm_encrypt_detached(
            text,
            tag[..TagBytes],
            0,
            text,
            (ulong)text.Length,
            header,
            (ulong)header.Length,
            0,
            nonce[..NonceBytes],
            key[..32]
        );

    public override bool TryDecrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        ReadOnlySpan<byte> text,
        ReadOnlySpan<byte> tag,
        Span<byte> plain
    ) =>
        crypto_aead_aes256gcm_decrypt_detached(
            plain[..text.Length],
            0,
            text,
            (ulong)text.Length,
            tag[..TagBytes],
            header,
            (ulong)header.Length,
            nonce[..NonceBytes],
            key[..32]
        ) == 0;

    [LibraryImport(Library)]
    private static partial int sodium_init();

    [LibraryImport(Library)]
    private static partial int crypto_aead_aes256gcm_is_available();

    [LibraryImport(Library)]
    private static partial int crypto_hash_sha256(Span<byte> digest, ReadOnlySpan<byte> data, ulong length);

    [LibraryImport(Library)]
    private static partial int crypto_hash_sha512(Span<byte> digest, ReadOnlySpan<byte> data, ulong length);

    [LibraryImport(Library)]
    private static partial int crypto_aead_aes256gcm_encrypt_detached(
        Span<byte> text,
        Span<byte> tag,
        nint tagLength,
        ReadOnlySpan<byte> plain,
        ulong length,
        ReadOnlySpan<byte> header,
        ulong headerLength,
        nint unused,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> key
    );

    [LibraryImport(Library)]
    private static partial int crypto_aead_aes256gcm_decrypt_detached(
        Span<byte> plain,
        nint unused,
        ReadOnlySpan<byte> text,
        ulong length,
        ReadOnlySpan<byte> tag,
        ReadOnlySpan<byte> header,
        ulong headerLength,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> key
    );
}

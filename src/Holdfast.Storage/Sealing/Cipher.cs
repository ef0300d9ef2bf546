namespace Holdfast.Storage.Sealing;

/// <summary>SHA-2 and AES-256-GCM. Both implementations give the same bytes. Thread-safe.</summary>
public abstract class Cipher
{
    public const int NonceBytes = 12;
    public const int TagBytes = 16;

    /// <summary>Each entry has a key of its own. OpenSSL needs several times longer to set up a key than libsodium to seal a session.</summary>
    public static Cipher Fastest { get; } = SodiumCipher.IsAvailable() ? new SodiumCipher() : new PlatformCipher();

    /// <param name="digest">Gets 64 bytes.</param>
    public abstract void Hash(ReadOnlySpan<byte> data, Span<byte> digest);

    /// <param name="digest">Gets 32 bytes.</param>
    public abstract void Hash256(ReadOnlySpan<byte> data, Span<byte> digest);

    /// <param name="text">Is encrypted in place.</param>
    /// <param name="header">The tag covers it too.</param>
    public abstract void Encrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        Span<byte> text,
        Span<byte> tag
    );

    /// <summary>Returns false if a bit has changed, or if the key is another.</summary>
    /// <param name="plain">As long as the text.</param>
    public abstract bool TryDecrypt(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> header,
        ReadOnlySpan<byte> text,
        ReadOnlySpan<byte> tag,
        Span<byte> plain
    );
}

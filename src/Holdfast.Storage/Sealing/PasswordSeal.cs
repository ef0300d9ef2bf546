using System.Buffers;
using System.Security.Cryptography;

namespace Holdfast.Storage.Sealing;

/// <summary>Encrypts a small secret with a password. The result is a line of hexadecimal digits: a salt, the encrypted secret and a tag.</summary>
public static class PasswordSeal
{
    private const int SaltBytes = 16;

    /// <summary>A thief can try passwords on a copy of the line. OWASP recommends this number for PBKDF2 with SHA-256.</summary>
    private const int Iterations = 600_000;

    /// <summary>Each salt gives a new key, which encrypts only once.</summary>
    private static readonly byte[] s_nonce = new byte[Cipher.NonceBytes];

    public static string Seal(ReadOnlySpan<byte> secret, string password)
    {
        byte[] bytes = [.. RandomNumberGenerator.GetBytes(SaltBytes), .. secret, .. new byte[Cipher.TagBytes]];
        Cipher.Fastest.Encrypt(
            KeyOf(password, bytes),
            s_nonce,
            [],
            bytes.AsSpan(SaltBytes..^Cipher.TagBytes),
            bytes.AsSpan(^Cipher.TagBytes)
        );
        return Convert.ToHexStringLower(bytes);
    }

    /// <summary>Returns null for another password, and for a damaged line.</summary>
    public static byte[]? Open(string line, string password)
    {
        byte[] bytes = new byte[line.Length / 2];
        if (
            bytes.Length <= SaltBytes + Cipher.TagBytes
            || Convert.FromHexString(line, bytes, out _, out _) != OperationStatus.Done
        )
        {
            return null;
        }

        byte[] secret = new byte[bytes.Length - SaltBytes - Cipher.TagBytes];
        ReadOnlySpan<byte> text = bytes.AsSpan(SaltBytes..^Cipher.TagBytes);
        return Cipher.Fastest.TryDecrypt(KeyOf(password, bytes), s_nonce, [], text, bytes.AsSpan(^Cipher.TagBytes), secret)
            ? secret
            : null;
    }

    private static byte[] KeyOf(string password, byte[] bytes) =>
        Rfc2898DeriveBytes.Pbkdf2(password, bytes.AsSpan(0, SaltBytes), Iterations, HashAlgorithmName.SHA256, outputLength: 32);
}

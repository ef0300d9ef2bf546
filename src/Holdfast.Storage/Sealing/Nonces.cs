using System.Security.Cryptography;

namespace Holdfast.Storage.Sealing;

/// <summary>Random nonces. Each thread draws many at once, because one call for random bytes costs more than sealing a session.</summary>
public static class Nonces
{
    private const int DrawnTogether = 256;

    [ThreadStatic]
    private static byte[]? _drawn;

    [ThreadStatic]
    private static int _left;

    public static void Draw(Span<byte> nonce)
    {
        byte[] drawn = _drawn ??= new byte[DrawnTogether * Cipher.NonceBytes];
        if (_left == 0)
        {
            RandomNumberGenerator.Fill(drawn);
            _left = DrawnTogether;
        }

        drawn.AsSpan(--_left * Cipher.NonceBytes, Cipher.NonceBytes).CopyTo(nonce);
    }
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Users;

/// <summary>Encrypts the labels of sessions with the secret of the storage, because a thief can guess the key of a user's record.</summary>
/// <remarks>
/// A label is stored as the mark of its secret, and then a nonce, the text and a tag. With the mark 0, the plain text follows. The record
/// itself needs no secret, so a lost secret costs only the labels.
/// </remarks>
/// <param name="secrets">Null for a store that encrypts nothing.</param>
public sealed class Labels(ValueSecrets? secrets)
{
    public const int MaxBytes = 256;

    private const int TextAt = sizeof(uint) + Cipher.NonceBytes;

    /// <summary>Returns no bytes for an empty label.</summary>
    public byte[] Seal(ReadOnlySpan<byte> label)
    {
        if (label.IsEmpty || secrets?.SealingMark is not { } mark || secrets.KeyOf(mark) is not { } secret)
        {
            return label.IsEmpty ? [] : [0, 0, 0, 0, .. label];
        }

        var stored = new byte[TextAt + label.Length + Cipher.TagBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(stored, mark);
        RandomNumberGenerator.Fill(stored.AsSpan(sizeof(uint)..TextAt));
        label.CopyTo(stored.AsSpan(TextAt));
        Cipher.Fastest.Encrypt(
            KeyFrom(secret),
            stored.AsSpan(sizeof(uint)..TextAt),
            [],
            stored.AsSpan(TextAt..^Cipher.TagBytes),
            stored.AsSpan(^Cipher.TagBytes..)
        );
        return stored;
    }

    /// <summary>Returns null for no label, and for one whose secret this instance lacks.</summary>
    public string? Open(ReadOnlySpan<byte> stored)
    {
        if (stored is [] or [0, 0, 0, 0, ..])
        {
            return stored is [] ? null : Encoding.UTF8.GetString(stored[sizeof(uint)..]);
        }

        var text = new byte[stored.Length - TextAt - Cipher.TagBytes];
        return
            secrets?.KeyOf(BinaryPrimitives.ReadUInt32LittleEndian(stored)) is { } secret
            && Cipher.Fastest.TryDecrypt(
                KeyFrom(secret),
                stored[sizeof(uint)..TextAt],
                [],
                stored[TextAt..^Cipher.TagBytes],
                stored[^Cipher.TagBytes..],
                text
            )
            ? Encoding.UTF8.GetString(text)
            : null;
    }

    private static byte[] KeyFrom(byte[] secret) => HMACSHA256.HashData(secret, "holdfast labels"u8);
}

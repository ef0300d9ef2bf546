using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Storage.Sealing;

/// <summary>Encrypts the id of an entry with a secret that is not on the disk of the data, so that keys can be listed.</summary>
/// <remarks>
/// The nonce is the start of the id's hash. So a nonce comes again only with the same id, however often entries are written.
/// <para>
/// The cipher is AES-256-GCM, and its key comes from <c>listing.key_file</c> through HKDF. The length of the id stays visible.
/// </para>
/// </remarks>
/// <param name="secret">At least 32 secret bytes.</param>
/// <param name="previous">The secret that it replaces; empty for none.</param>
public sealed class IdSeal(ReadOnlyMemory<byte> secret, ReadOnlyMemory<byte> previous = default)
{
    private const int NonceBytes = Cipher.NonceBytes;
    private const int TagBytes = Cipher.TagBytes;

    private readonly byte[][] _keys = KeysOf(secret.Span);
    private readonly byte[][] _previousKeys = previous.IsEmpty ? [] : KeysOf(previous.Span);

    public NamingRules Rules { get; } = new(hasPrevious: !previous.IsEmpty);

    private byte[][] SealingKeys => Rules.SealsWithPrevious ? _previousKeys : _keys;

    /// <summary>Another secret from the same file, whatever its line ends are.</summary>
    public static byte[] Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, SecretText.Normalize(secret), 32, info: purpose.ToArray());

    /// <summary>Returns 0 for an id that is too long for the header.</summary>
    public static ushort SealedBytes(int idBytes) =>
        idBytes + TagBytes <= ushort.MaxValue ? (ushort)(idBytes + TagBytes) : (ushort)0;

    public void Seal(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> id, Span<byte> sealedId)
    {
        id.CopyTo(sealedId);
        Cipher.Fastest.Encrypt(SealingKeys[0], hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..]);
    }

    /// <summary>Returns null if there is no id, or if it was sealed with an unknown secret.</summary>
    public byte[]? Open(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId) => Open(hash, sealedId, out _);

    /// <inheritdoc cref="Open(ReadOnlySpan{byte}, ReadOnlySpan{byte})"/>
    public byte[]? Open(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId, out bool isOfPrevious)
    {
        byte[]? id = OpenWith(_keys, hash, sealedId);
        isOfPrevious = id is null && (id = OpenWith(_previousKeys, hash, sealedId)) is not null;
        return id;
    }

    /// <summary>Whether a write would seal the id with the same secret.</summary>
    public bool IsUpToDate(ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId) =>
        OpenWith(SealingKeys, hash, sealedId) is not null;

    /// <summary>Call this for each live entry that a read finds. Returns true if it has reported the key as unlisted.</summary>
    public bool NoteRead(in SessionKey key, ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId)
    {
        if (Rules.NoteUnlisted is not { } note || StoredName.IsOne(key.Utf8.Span))
        {
            return false;
        }

        bool isUnlisted = sealedId.IsEmpty
            ? EntryHeader.For(key, EntryKind.Bytes, 0, this).SealedIdBytes > 0
            : Rules.ExpectsUnknownSecrets && Open(hash, sealedId) is null;
        if (isUnlisted)
        {
            note(key);
        }

        return isUnlisted;
    }

    /// <summary>The first key seals. The other keys open ids from a time when the file had other line ends.</summary>
    private static byte[][] KeysOf(ReadOnlySpan<byte> secret) =>
        [
            .. SecretText
                .Spellings(Encoding.Latin1.GetString(secret))
                .Distinct(StringComparer.Ordinal)
                .Select(text =>
                    HKDF.DeriveKey(
                        HashAlgorithmName.SHA256,
                        Encoding.Latin1.GetBytes(text),
                        32,
                        info: "holdfast listing"u8.ToArray()
                    )
                ),
        ];

    private static byte[]? OpenWith(byte[][] keys, ReadOnlySpan<byte> hash, ReadOnlySpan<byte> sealedId)
    {
        if (sealedId.Length <= TagBytes)
        {
            return null;
        }

        byte[] id = new byte[sealedId.Length - TagBytes];
        foreach (byte[] key in keys)
        {
            if (Cipher.Fastest.TryDecrypt(key, hash[..NonceBytes], [], sealedId[..^TagBytes], sealedId[^TagBytes..], id))
            {
                return id;
            }
        }

        return null;
    }
}

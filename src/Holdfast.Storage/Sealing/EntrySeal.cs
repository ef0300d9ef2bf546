using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Holdfast.Storage.Sealing;

/// <summary>
/// The name under which a session is stored, and the secret that encrypts its value. Both are halves of the SHA-512 of the id, so
/// only the id opens the value (docs/internals/design/entries.md).
/// </summary>
/// <remarks>
/// An entry has the header, a nonce, the encrypted value and a tag. The tag authenticates the header, too. The first half of the
/// hash is the name, and the second is the key for AES-256-GCM. The nonce has 12 bytes, and the tag 16. Each write draws a new
/// nonce, which ends in a <c>TtlStamp</c>. In the root of a paged collection, the value begins with the collection's id, which is
/// authenticated but not encrypted. If the header has the mark of a secret, the key is instead the first half of the SHA-512 of
/// that secret and the second half.
/// </remarks>
public readonly ref struct EntrySeal
{
    public const int NameBytes = 32;

    private const int NonceBytes = Cipher.NonceBytes;
    private const int TagBytes = Cipher.TagBytes;

    private readonly ReadOnlySpan<byte> _digest;
    private readonly ReadOnlySpan<byte> _id;

    /// <param name="digest">As <see cref="Of"/> has filled it.</param>
    /// <param name="id">Needed only to write a header with room for it.</param>
    public EntrySeal(ReadOnlySpan<byte> digest, ReadOnlySpan<byte> id = default)
    {
        _digest = digest[..SHA512.HashSizeInBytes];
        _id = id;
    }

    public ReadOnlySpan<byte> Name => _digest[..NameBytes];

    /// <summary>Needed for an entry whose header has the mark of a secret.</summary>
    public ValueSecrets? Secrets { private get; init; }

    private ReadOnlySpan<byte> Secret => _digest[NameBytes..];

    /// <param name="digest">Memory for the hash. It must not change while the seal is in use.</param>
    public static EntrySeal Of(ReadOnlySpan<byte> id, Span<byte> digest, ValueSecrets? secrets = null)
    {
        Cipher.Fastest.Hash(id, digest);
        SealedEntry.ReplaceHash(id, digest[..NameBytes]);
        return new EntrySeal(digest, id) { Secrets = secrets };
    }

    /// <summary>The size of an entry with a value of this size.</summary>
    public static int EntryBytes(long valueBytes, EntryHeader header = default) =>
        checked((int)valueBytes + header.Bytes + NonceBytes + TagBytes);

    /// <summary>The length of the value in an entry; negative if the entry is damaged.</summary>
    public static int ValueLength(ReadOnlySpan<byte> entry)
    {
        if (!EntryHeader.TryRead(entry, out EntryHeader header))
        {
            return -1;
        }

        return header.IsEdit ? EditedEntry.ValueLength(entry, header) : entry.Length - EntryBytes(0, header);
    }

    /// <summary>A number that is new for each write of an entry: the start of its nonce. The entry must not be damaged.</summary>
    public static long WriteIdOf(ReadOnlySpan<byte> entry)
    {
        _ = EntryHeader.TryRead(entry, out EntryHeader header);
        return BinaryPrimitives.ReadInt64LittleEndian(entry[header.Bytes..]);
    }

    /// <summary>The id of the collection whose root an entry is; null for any other entry.</summary>
    public static long? CollectionOf(ReadOnlySpan<byte> entry) =>
        EntryHeader.TryRead(entry, out EntryHeader header)
        && header.Kind.IsPaged()
        && entry.Length >= header.Bytes + NonceBytes + EntryKinds.CollectionIdBytes
            ? BinaryPrimitives.ReadInt64LittleEndian(entry[(header.Bytes + NonceBytes)..])
            : null;

    /// <summary>Writes the entry with the encrypted value.</summary>
    /// <param name="header">Stays readable.</param>
    /// <param name="entry">Exactly <see cref="EntryBytes"/> long.</param>
    /// <param name="ids">Needed if the header has room for the id.</param>
    public void Encrypt(EntryHeader header, in ReadOnlySequence<byte> value, Span<byte> entry, IdSeal? ids = null)
    {
        WriteStart(header, entry, ids);
        value.CopyTo(entry[(header.Bytes + NonceBytes)..^TagBytes]);
        EncryptInPlace(header, entry);
    }

    /// <summary>Returns false if a bit of the entry has changed, or if its secret is missing.</summary>
    /// <param name="value">Gets the value. Exactly <see cref="ValueLength"/> long.</param>
    public bool TryDecrypt(ReadOnlySpan<byte> entry, Span<byte> value)
    {
        bool hasHeader = EntryHeader.TryRead(entry, out EntryHeader header);
        entry = hasHeader ? AddedExpiry.RemoveFrom(entry) : entry;
        if (hasHeader && header.IsEdit)
        {
            return EditedEntry.TryDecrypt(this, Secret, entry, value);
        }

        int nonceAt = entry.Length - TagBytes - value.Length - NonceBytes;
        int readable = header.Kind.IsPaged() ? Math.Min(EntryKinds.CollectionIdBytes, value.Length) : 0;
        int textAt = nonceAt + NonceBytes + readable;
        entry[(textAt - readable)..textAt].CopyTo(value);
        ReadOnlySpan<byte> key = KeyFor(header, stackalloc byte[SHA512.HashSizeInBytes]);
        return !key.IsEmpty
            && Cipher.Fastest.TryDecrypt(
                key,
                entry.Slice(nonceAt, NonceBytes),
                entry[..(readable > 0 ? textAt : nonceAt)],
                entry[textAt..^TagBytes],
                entry[^TagBytes..],
                value[readable..]
            );
    }

    /// <summary>Returns the same entry with its id sealed as a write would do it now. Null if it has that already, or is damaged.</summary>
    /// <param name="keepsWriteId">True for a store whose versions are write ids. The rest of the nonce is then random, in place of the TTL.</param>
    public byte[]? WithSealedId(ReadOnlySpan<byte> entry, IdSeal ids, bool keepsWriteId) =>
        ValueLength(entry) >= 0
        && EntryHeader.TryRead(entry, out EntryHeader old)
        && !ids.IsUpToDate(_digest, entry[old.SealedId])
            ? SealAgain(entry, old, ids, old.SecretMark, keepsWriteId)
            : null;

    /// <summary>Returns the same entry sealed with the present secret. Null if it needs none, has it already, or is damaged.</summary>
    /// <inheritdoc cref="WithSealedId" path="/param"/>
    public byte[]? WithSecret(ReadOnlySpan<byte> entry, IdSeal? ids, bool keepsWriteId) =>
        ValueLength(entry) >= 0
        && EntryHeader.TryRead(entry, out EntryHeader old)
        && Secrets?.IsOutdated(old.SecretMark, old.WithStampOf(entry).IsSession) is true
            ? SealAgain(entry, old, ids, Secrets.SealingMark, keepsWriteId)
            : null;

    /// <summary>Call this for each live entry that a read finds. Returns true if it will get the present secret.</summary>
    /// <param name="header">With its stamp.</param>
    /// <param name="value">Null if it was not decrypted.</param>
    public bool NoteRead(in SessionKey key, in EntryHeader header, ReadOnlyMemory<byte>? value) =>
        Secrets is { NoteOutdated: { } note }
        && Secrets.IsOutdated(header.SecretMark, header.IsSession)
        && Databases.DatabaseOf(key.Utf8.Span) is not null
        && !StoredName.IsOne(key.Utf8.Span)
        && note(key, header.Kind, value);

    /// <summary>Returns no bytes if the secret of the header is missing.</summary>
    private ReadOnlySpan<byte> KeyFor(EntryHeader header, Span<byte> digest)
    {
        if (header.SecretMark == 0)
        {
            return Secret;
        }

        if (Secrets?.KeyOf(header.SecretMark) is not { } outside)
        {
            return [];
        }

        Span<byte> both = stackalloc byte[ValueSecrets.KeyBytes + NameBytes];
        outside.CopyTo(both);
        Secret.CopyTo(both[ValueSecrets.KeyBytes..]);
        Cipher.Fastest.Hash(both, digest);
        return digest[..NameBytes];
    }

    private byte[]? SealAgain(ReadOnlySpan<byte> entry, EntryHeader old, IdSeal? ids, uint mark, bool keepsWriteId)
    {
        int length = ValueLength(entry);
        old = old.WithStampOf(entry);
        EntryHeader header = new EntryHeader(old.ExpiresAtMs, old.Kind, ids is null ? (ushort)0 : IdSeal.SealedBytes(_id.Length))
        {
            TtlSeconds = old.TtlSeconds,
            Slack = old.Slack,
            IsSession = old.IsSession,
        }
            .WithSecret(mark)
            .WithOwners(old.Owners);
        byte[] named = new byte[EntryBytes(length, header)];
        Span<byte> text = named.AsSpan(header.Bytes + NonceBytes, length);
        if (!TryDecrypt(entry, text))
        {
            return null;
        }

        Span<byte> nonce = WriteStart(header, named, ids);
        if (keepsWriteId)
        {
            entry.Slice(old.Bytes, NonceBytes).CopyTo(nonce);
            do
            {
                RandomNumberGenerator.Fill(nonce[sizeof(long)..]);
            } while (TtlStamp.ShowsSession(nonce));
        }

        EncryptInPlace(header, named);
        return named;
    }

    /// <summary>The id of a paged collection stays readable. The tag then covers all that stands before the encrypted text.</summary>
    private void EncryptInPlace(EntryHeader header, Span<byte> entry)
    {
        bool isPaged = header.Kind.IsPaged();
        int textAt = header.Bytes + NonceBytes + (isPaged ? EntryKinds.CollectionIdBytes : 0);
        Cipher.Fastest.Encrypt(
            KeyFor(header, stackalloc byte[SHA512.HashSizeInBytes]),
            entry.Slice(header.Bytes, NonceBytes),
            entry[..(isPaged ? textAt : header.Bytes)],
            entry[textAt..^TagBytes],
            entry[^TagBytes..]
        );
    }

    /// <summary>Writes the header and a new nonce. Returns the nonce.</summary>
    private Span<byte> WriteStart(EntryHeader header, Span<byte> entry, IdSeal? ids)
    {
        header.Write(entry);
        if (header.SealedIdBytes > 0)
        {
            ids!.Seal(_digest, _id, entry[header.SealedId]);
        }

        Span<byte> nonce = entry.Slice(header.Bytes, NonceBytes);
        Nonces.Draw(nonce);
        TtlStamp.Write(header.TtlSeconds, nonce, header.Slack, header.IsSession);
        return nonce;
    }
}

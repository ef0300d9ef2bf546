using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Embedded.Sealing;
using Holdfast.Sessions;

namespace Holdfast.Embedded.RocksDb;

/// <summary>
/// The database's key for a session, and the secret that encrypts the session's value. Both are halves of the SHA-512 of the id, so only the
/// id opens the value (docs/internals/decisions/encryption.md).
/// </summary>
/// <remarks>An entry has the header, a random nonce, the encrypted value and a tag. The tag authenticates the header, too.</remarks>
internal readonly ref struct EntryKey
{
    /// <summary>The size of the memory that the constructor needs.</summary>
    public const int DigestBytes = KeyRange.PrefixBytesMax + SHA512.HashSizeInBytes;

    /// <summary>The error for an entry that was changed on disk.</summary>
    public const string Damaged = "an entry on disk is damaged";

    private const int SecretBytes = 32;
    private const int NonceBytes = Cipher.NonceBytes;
    private const int TagBytes = Cipher.TagBytes;

    private readonly ReadOnlySpan<byte> _id;
    private readonly ReadOnlySpan<byte> _digest;

    /// <param name="digest">Memory for the hash. It must not change while this key is in use.</param>
    public EntryKey(ReadOnlySpan<byte> id, Span<byte> digest)
        : this(id, new KeyRange(Databases.DatabaseOf(id)), digest)
    {
    }

    /// <summary>The same in another range than the id's own.</summary>
    public EntryKey(ReadOnlySpan<byte> id, KeyRange range, Span<byte> digest)
    {
        range.WritePrefix(digest);
        Cipher.Fastest.Hash(id, digest[range.PrefixBytes..]);
        _digest = digest[..(range.PrefixBytes + SHA512.HashSizeInBytes)];
        _id = id;
    }

    /// <summary>The key in the database.</summary>
    public ReadOnlySpan<byte> Stored => _digest[..^SecretBytes];

    private ReadOnlySpan<byte> Secret => _digest[^SecretBytes..];

    /// <summary>The size of an entry with a value of this size.</summary>
    public static int EntryBytes(long valueBytes, EntryHeader header = default) => checked((int)valueBytes + header.Bytes + NonceBytes + TagBytes);

    /// <summary>The length of the value in an entry.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static int ValueLength(ReadOnlySpan<byte> entry) =>
        entry.Length - EntryBytes(0, EntryHeader.Read(entry)) is >= 0 and var length ? length : throw new RocksDbException(Damaged);

    /// <summary>A number that is new for each write of an entry: the start of its nonce.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static long WriteIdOf(ReadOnlySpan<byte> entry) =>
        BinaryPrimitives.ReadInt64LittleEndian(entry[^(ValueLength(entry) + NonceBytes + TagBytes)..]);

    /// <summary>Writes the entry with the encrypted value.</summary>
    /// <param name="header">Stays readable, because RocksDB drops expired entries.</param>
    /// <param name="entry">Exactly <see cref="EntryBytes"/> long.</param>
    /// <param name="seal">Needed if the header has room for the id.</param>
    public void Encrypt(EntryHeader header, in ReadOnlySequence<byte> value, Span<byte> entry, IdSeal? seal = null)
    {
        header.Write(entry);
        if (header.SealedIdBytes > 0)
        {
            seal!.Seal(_digest[^SHA512.HashSizeInBytes..], _id, entry[header.SealedId]);
        }

        Span<byte> nonce = entry.Slice(header.Bytes, NonceBytes);
        Nonces.Draw(nonce);
        Span<byte> text = entry[(header.Bytes + NonceBytes)..^TagBytes];
        value.CopyTo(text);
        Cipher.Fastest.Encrypt(Secret, nonce, entry[..header.Bytes], text, entry[^TagBytes..]);
    }

    /// <summary>Returns the value of an entry.</summary>
    /// <exception cref="RocksDbException">A bit of the entry has changed.</exception>
    public byte[] Decrypt(ReadOnlySpan<byte> entry)
    {
        byte[] value = GC.AllocateUninitializedArray<byte>(ValueLength(entry));
        Decrypt(entry, value);
        return value;
    }

    /// <inheritdoc cref="Decrypt(ReadOnlySpan{byte})"/>
    /// <param name="value">Gets the value. Exactly <see cref="ValueLength"/> long.</param>
    public void Decrypt(ReadOnlySpan<byte> entry, Span<byte> value)
    {
        int nonceAt = entry.Length - TagBytes - value.Length - NonceBytes;
        ReadOnlySpan<byte> text = entry[(nonceAt + NonceBytes)..^TagBytes];
        if (!Cipher.Fastest.TryDecrypt(Secret, entry.Slice(nonceAt, NonceBytes), entry[..nonceAt], text, entry[^TagBytes..], value))
        {
            throw new RocksDbException(Damaged);
        }
    }
}

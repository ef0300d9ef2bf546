using System.Buffers;
using System.Security.Cryptography;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The database's key for a session, and the <see cref="EntrySeal"/> of its value. Damage is an error of the database.</summary>
internal readonly ref struct EntryKey
{
    /// <summary>The size of the memory that the constructor needs.</summary>
    public const int DigestBytes = KeyRange.PrefixBytesMax + SHA512.HashSizeInBytes;

    /// <summary>The error for an entry that was changed on disk.</summary>
    public const string Damaged = "an entry on disk is damaged";

    private readonly EntrySeal _seal;
    private readonly ValueSecrets? _secrets;

    /// <param name="digest">Memory for the hash. It must not change while this key is in use.</param>
    /// <param name="secrets">Needed to encrypt or decrypt the value of a client's key.</param>
    public EntryKey(ReadOnlySpan<byte> id, Span<byte> digest, ValueSecrets? secrets = null)
        : this(id, new KeyRange(Databases.DatabaseOf(id)), digest, secrets)
    {
    }

    /// <summary>The same in another range than the id's own.</summary>
    public EntryKey(ReadOnlySpan<byte> id, KeyRange range, Span<byte> digest, ValueSecrets? secrets = null)
    {
        range.WritePrefix(digest);
        _seal = EntrySeal.Of(id, digest[range.PrefixBytes..], _secrets = secrets);
        Stored = digest[..(range.PrefixBytes + EntrySeal.NameBytes)];
    }

    /// <summary>The key in the database.</summary>
    public ReadOnlySpan<byte> Stored { get; }

    /// <inheritdoc cref="EntrySeal.EntryBytes"/>
    public static int EntryBytes(long valueBytes, EntryHeader header = default) => EntrySeal.EntryBytes(valueBytes, header);

    /// <summary>Reads the header of an entry from the database.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static EntryHeader HeaderOf(ReadOnlySpan<byte> entry) =>
        EntryHeader.TryRead(entry, out EntryHeader header) ? header.WithStampOf(entry) : throw new RocksDbException(Damaged);

    /// <summary>The length of the value in an entry.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static int ValueLength(ReadOnlySpan<byte> entry) =>
        EntrySeal.ValueLength(entry) is >= 0 and var length ? length : throw new RocksDbException(Damaged);

    /// <inheritdoc cref="EntrySeal.WriteIdOf"/>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static long WriteIdOf(ReadOnlySpan<byte> entry) =>
        EntrySeal.ValueLength(entry) >= 0 ? EntrySeal.WriteIdOf(entry) : throw new RocksDbException(Damaged);

    /// <inheritdoc cref="EntrySeal.Encrypt"/>
    public void Encrypt(EntryHeader header, in ReadOnlySequence<byte> value, Span<byte> entry, IdSeal? ids = null) =>
        _seal.Encrypt(header, value, entry, ids);

    /// <inheritdoc cref="EntrySeal.WithSealedId"/>
    public byte[]? WithSealedId(ReadOnlySpan<byte> entry, IdSeal ids) => _seal.WithSealedId(entry, ids, keepsWriteId: true);

    /// <inheritdoc cref="EntrySeal.WithSecret"/>
    public byte[]? WithSecret(ReadOnlySpan<byte> entry, IdSeal? ids) => _seal.WithSecret(entry, ids, keepsWriteId: true);

    /// <inheritdoc cref="EntrySeal.NoteRead"/>
    public bool NoteRead(in SessionKey id, in EntryHeader header, ReadOnlyMemory<byte>? value) => _seal.NoteRead(id, header, value);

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
        if (!_seal.TryDecrypt(entry, value))
        {
            throw new RocksDbException(_secrets?.Lacks(HeaderOf(entry).SecretMark) is true ? ValueSecrets.Locked : Damaged);
        }
    }
}

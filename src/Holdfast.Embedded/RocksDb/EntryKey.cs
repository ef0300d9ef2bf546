using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using static Holdfast.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Embedded.RocksDb;

/// <summary>
/// The database's key for a session, and the secret that encrypts the session's value. Both are halves of the SHA-512 of the id, so only the
/// id opens the value. The id itself is never written (docs/internals/decisions/encryption.md).
/// </summary>
/// <remarks>An entry has the header, a random nonce, the encrypted value and a tag. The tag authenticates the header, too.</remarks>
internal readonly ref struct EntryKey
{
    /// <summary>The size of the memory that the constructor needs.</summary>
    public const int DigestBytes = SHA512.HashSizeInBytes;

    /// <summary>The error for an entry that was changed on disk.</summary>
    public const string Damaged = "an entry on disk is damaged";

    private const int StoredBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int ValueAt = EntryHeader.Length + NonceBytes;

    [ThreadStatic]
    private static IncrementalHash? _hash; // reused, because OpenSSL needs more time to set up a hash than to compute it

    private readonly ReadOnlySpan<byte> _digest;

    /// <param name="digest">Memory for the hash. It must not change while this key is in use.</param>
    public EntryKey(ReadOnlySpan<byte> id, Span<byte> digest)
    {
        IncrementalHash hash = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA512);
        hash.AppendData(id);
        _ = hash.GetHashAndReset(digest);
        _digest = digest;
    }

    /// <summary>The key in the database.</summary>
    public ReadOnlySpan<byte> Stored => _digest[..StoredBytes];

    private ReadOnlySpan<byte> Secret => _digest[StoredBytes..];

    /// <summary>The size of an entry with a value of this size.</summary>
    public static int EntryBytes(long valueBytes) => checked((int)valueBytes + ValueAt + TagBytes);

    /// <summary>Writes the entry with the encrypted value.</summary>
    /// <param name="header">Stays readable, because RocksDB drops expired entries.</param>
    /// <param name="entry">Exactly <see cref="EntryBytes"/> long.</param>
    public void Encrypt(EntryHeader header, in ReadOnlySequence<byte> value, Span<byte> entry)
    {
        header.Write(entry);
        Span<byte> nonce = entry[EntryHeader.Length..ValueAt];
        RandomNumberGenerator.Fill(nonce);
        Span<byte> text = entry[ValueAt..^TagBytes];
        value.CopyTo(text);
        using AesGcm cipher = new(Secret, TagBytes);
        cipher.Encrypt(nonce, text, text, entry[^TagBytes..], entry[..EntryHeader.Length]);
    }

    /// <summary>The length of the value in an entry.</summary>
    /// <exception cref="RocksDbException">The entry is too short.</exception>
    public static int ValueLength(ReadOnlySpan<byte> entry) =>
        entry.Length >= ValueAt + TagBytes ? entry.Length - ValueAt - TagBytes : throw new RocksDbException(Damaged);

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
        using AesGcm cipher = new(Secret, TagBytes);
        try
        {
            cipher.Decrypt(
                entry[EntryHeader.Length..ValueAt], entry[ValueAt..^TagBytes], entry[^TagBytes..], value, entry[..EntryHeader.Length]);
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new RocksDbException(Damaged);
        }
    }
}

/// <summary>The header before each value on disk: one byte for the version, then the expiry time.</summary>
/// <param name="ExpiresAtMs">Milliseconds since the Unix epoch; 0 for never.</param>
internal readonly record struct EntryHeader(long ExpiresAtMs)
{
    /// <summary>Bytes before the value.</summary>
    public const int Length = 1 + sizeof(long);

    private const byte Version = 1;

    /// <summary>The header of an entry that is written now; a TTL of 0 means no expiry.</summary>
    public static EntryHeader For(int ttlSeconds, long nowMs) => new(ttlSeconds == 0 ? 0 : nowMs + (ttlSeconds * 1000L));

    public bool IsExpired(long nowMs) => ExpiresAtMs != 0 && ExpiresAtMs <= nowMs;

    /// <summary>Seconds of life left, rounded up; 0 for an entry that never expires.</summary>
    public int SecondsLeft(long nowMs) =>
        ExpiresAtMs == 0 ? 0 : (int)Math.Clamp((ExpiresAtMs - nowMs + 999) / 1000, 1, int.MaxValue);

    public void Write(Span<byte> destination)
    {
        destination[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(destination[1..], ExpiresAtMs);
    }

    /// <summary>Reads the header of an entry from the database.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static EntryHeader Read(ReadOnlySpan<byte> entry) =>
        TryRead(entry, out EntryHeader header) ? header : throw new RocksDbException(EntryKey.Damaged);

    /// <summary>False when these bytes are not an entry of this version.</summary>
    public static bool TryRead(ReadOnlySpan<byte> entry, out EntryHeader header)
    {
        if (entry.Length < Length || entry[0] != Version)
        {
            header = default;
            return false;
        }

        header = new EntryHeader(BinaryPrimitives.ReadInt64LittleEndian(entry[1..]));
        return true;
    }
}

/// <summary>The compaction filter that lets RocksDB reclaim expired entries while it rewrites files anyway.</summary>
/// <remarks>
/// RocksDB replaces a dropped entry by a tombstone if older versions may exist in lower levels, so old values cannot return. RocksDB calls
/// the filter on background threads. The filter must not throw.
/// </remarks>
internal sealed unsafe class ExpiryCompactionFilter : IDisposable
{
    private static readonly byte[] Name = "holdfast.expiry\0"u8.ToArray();
    private static readonly GCHandle PinnedName = GCHandle.Alloc(Name, GCHandleType.Pinned);

    private readonly Func<long> _certainMs;
    private readonly GCHandle _self;

    /// <param name="certainMs">Returns the time up to which expired entries may be dropped.</param>
    public ExpiryCompactionFilter(Func<long> certainMs)
    {
        _certainMs = certainMs;
        _self = GCHandle.Alloc(this);
        Handle = rocksdb_compactionfilter_create(GCHandle.ToIntPtr(_self), &OnDestroy, &Filter, &GetName);
    }

    public nint Handle { get; }

    public void Dispose()
    {
        rocksdb_compactionfilter_destroy(Handle);
        _self.Free();
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void OnDestroy(nint state)
    {
        // The handle is freed by Dispose, after the filter.
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte* GetName(nint state) => (byte*)PinnedName.AddrOfPinnedObject();

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte Filter(
        nint state, int level, byte* key, nuint keyLength, byte* value, nuint valueLength,
        byte** newValue, nuint* newValueLength, byte* valueChanged)
    {
        ExpiryCompactionFilter filter = (ExpiryCompactionFilter)GCHandle.FromIntPtr(state).Target!;
        ReadOnlySpan<byte> entry = new(value, (int)valueLength);
        return EntryHeader.TryRead(entry, out EntryHeader header) && header.IsExpired(filter._certainMs()) ? (byte)1 : (byte)0;
    }
}

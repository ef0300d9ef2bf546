using System.Buffers.Binary;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The keys of one database in RocksDB. They lie together, so a flush is one record, and a count reads no other database.</summary>
/// <remarks>
/// In database 0, a key is the hash alone. All other keys have a prefix that sorts behind every hash: sixteen bytes 0xFF, and the
/// <see cref="DatabaseCode"/>.
/// </remarks>
/// <param name="Database">Null for the service's own entries.</param>
public readonly record struct KeyRange(int? Database)
{
    public const int PrefixBytesMax = FillBytes + DatabaseCode.MaxLength;

    /// <summary>Hashes are spread evenly over the positions from 0 to this. A position is the start of a hash.</summary>
    public const long Positions = 1L << 48;

    private const int FillBytes = 16;

    /// <summary>The ranges that every store has: all but the high databases.</summary>
    public static IEnumerable<KeyRange> Usual =>
        Enumerable.Range(0, Databases.Count).Select(number => new KeyRange(number)).Append(new(null));

    public bool IsHigh => Database >= Databases.Count;

    public int PrefixBytes => Database == 0 ? 0 : FillBytes + DatabaseCode.Of(Database).Length;

    /// <summary>From 0 to <see cref="Databases.MaxCount"/>. It is not stored.</summary>
    public int Number => Database ?? Databases.MaxCount;

    public static bool IsKeyLength(int bytes) => bytes - EntrySeal.NameBytes is 0 or FillBytes + 1 or PrefixBytesMax;

    public static KeyRange Of(ReadOnlySpan<byte> storedKey) =>
        new(storedKey.Length == EntrySeal.NameBytes ? 0 : DatabaseCode.Read(storedKey[FillBytes..]));

    /// <summary>The stored key whose hash is all zeros.</summary>
    public byte[] FirstKey()
    {
        byte[] key = new byte[PrefixBytes + EntrySeal.NameBytes];
        WritePrefix(key);
        return key;
    }

    public void WritePrefix(Span<byte> prefix)
    {
        if (Database != 0)
        {
            prefix[..FillBytes].Fill(0xFF);
            DatabaseCode.Of(Database).CopyTo(prefix[FillBytes..]);
        }
    }

    /// <summary>The bound before all keys at a position. <see cref="Positions"/> gives the bound behind the last key.</summary>
    public byte[] BoundAt(long position)
    {
        if (position >= Positions)
        {
            return [.. Enumerable.Repeat((byte)0xFF, FillBytes), .. DatabaseCode.After(Database)];
        }

        byte[] bound = new byte[PrefixBytes + sizeof(long)];
        WritePrefix(bound);
        BinaryPrimitives.WriteInt64BigEndian(bound.AsSpan(PrefixBytes), position << 16);
        return bound;
    }

    public long PositionOf(ReadOnlySpan<byte> storedKey) => BinaryPrimitives.ReadInt64BigEndian(storedKey[PrefixBytes..]) >>> 16;
}

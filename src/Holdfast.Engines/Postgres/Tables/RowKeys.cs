using System.Buffers.Binary;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Postgres.Tables;

/// <summary>The key of a row: the <see cref="DatabaseCode"/>, and the public half of the id's hash.</summary>
internal static class RowKeys
{
    /// <summary>The usual length. A high database has two more bytes.</summary>
    public const int Length = 1 + EntrySeal.NameBytes;

    /// <summary>Hashes are spread evenly over the positions from 0 to this. A position is the start of a hash.</summary>
    public const long Positions = 1L << 48;

    public static byte[] Of(SessionKey key, EntrySeal seal) => Of(Databases.DatabaseOf(key.Utf8.Span), seal.Name);

    public static byte[] Of(int? database, ReadOnlySpan<byte> name) => [.. DatabaseCode.Of(database), .. name];

    /// <summary>Sorts before all keys of a database.</summary>
    public static byte[] StartOf(int? database) => Of(database, []);

    /// <summary>Sorts before all keys at a position.</summary>
    public static byte[] BoundAt(int? database, long position)
    {
        if (position >= Positions)
        {
            return DatabaseCode.After(database);
        }

        Span<byte> start = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(start, position << 16);
        return Of(database, start);
    }

    public static long PositionOf(ReadOnlySpan<byte> key) => LockOf(key) >>> 16;

    /// <summary>The number of the advisory lock for a key.</summary>
    public static long LockOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(NameOf(key));

    /// <summary>The number of the advisory lock for the database of a key.</summary>
    public static int DatabaseLockOf(byte[] key) => key[0] == DatabaseCode.High ? DatabaseCode.Read(key)!.Value + 1 : key[0];

    /// <summary>The key without its database.</summary>
    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> key) =>
        key[(key[0] == DatabaseCode.High ? DatabaseCode.MaxLength : 1)..];
}

using System.Buffers.Binary;
using Holdfast.Sealing;
using Holdfast.Sessions;

namespace Holdfast.Postgres.Tables;

/// <summary>The key of a row: one byte for the database, and the public half of the id's hash.</summary>
/// <remarks>The service's own entries have the number after the last database.</remarks>
internal static class RowKeys
{
    public const int Length = 1 + EntrySeal.NameBytes;

    /// <summary>Hashes are spread evenly over the positions from 0 to this. A position is the start of a hash.</summary>
    public const long Positions = 1L << 48;

    public static byte[] Of(SessionKey key, EntrySeal seal) => Of(Databases.DatabaseOf(key.Utf8.Span), seal.Name);

    public static byte[] Of(int? database, ReadOnlySpan<byte> name) => [(byte)(database ?? Databases.Count), .. name];

    /// <summary>Sorts before all keys of a database.</summary>
    public static byte[] StartOf(int? database) => Of(database, []);

    /// <summary>Sorts before all keys at a position.</summary>
    public static byte[] BoundAt(int database, long position)
    {
        if (position >= Positions)
        {
            return StartOf(database + 1);
        }

        Span<byte> start = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(start, position << 16);
        return Of(database, start);
    }

    public static long PositionOf(ReadOnlySpan<byte> key) => LockOf(key) >>> 16;

    /// <summary>The number of the advisory lock for a key.</summary>
    public static long LockOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key[1..]);
}

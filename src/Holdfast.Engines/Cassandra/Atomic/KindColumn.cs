using System.Buffers.Binary;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The column <c>kind</c> of the atomic table: the number of the kind, or null for a sorted set.</summary>
/// <remarks>
/// Version 0.3 takes each number that it does not know for a list, but fails on a null. Later versions refuse an unknown number, so a
/// further kind can have its number.
/// <para>
/// A row outlives its entry, so 0.3 also fails on an expired sorted set. <c>holdfast schema downgrade</c> rewrites those rows.
/// </para>
/// </remarks>
internal static class KindColumn
{
    public static EntryKind Read(CqlRows rows, int column) =>
        rows.IsNull(column) ? EntryKind.SortedSet : (EntryKind)BinaryPrimitives.ReadInt32BigEndian(rows.Column(column));

    public static void Write(CqlValueWriter writer, EntryKind kind)
    {
        if (kind == EntryKind.SortedSet)
        {
            writer.WriteNull();
        }
        else
        {
            writer.WriteInt32((int)kind);
        }
    }
}

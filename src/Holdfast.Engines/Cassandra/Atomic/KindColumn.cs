using System.Buffers.Binary;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>The column <c>kind</c> of the atomic table: the number of the kind, or null for a sorted set.</summary>
/// <remarks>The null is how the rows of sorted sets have always been stored. An unknown number is refused, so a further kind can have its own.</remarks>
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

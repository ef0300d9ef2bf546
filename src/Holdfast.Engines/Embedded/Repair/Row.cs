using System.Buffers.Binary;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>The numbers are those of RocksDB.</summary>
internal enum RowKind : byte
{
    Delete = 0,
    Put = 1,

    /// <summary>Deletes the older rows from its key up to the key in its value.</summary>
    DeleteRange = 15,
}

/// <summary>One version of a key in RocksDB. The one with the highest sequence number counts.</summary>
internal sealed record Row(ReadOnlyMemory<byte> Key, long Sequence, RowKind Kind, ReadOnlyMemory<byte> Value)
{
    /// <summary>The number of its table file. A later file has a higher one.</summary>
    public long File { get; init; }

    /// <summary>By key, and then the newest first.</summary>
    public static Comparer<Row> Order { get; } =
        Comparer<Row>.Create(
            (one, other) =>
                one.Key.Span.SequenceCompareTo(other.Key.Span) is not 0 and var order
                    ? order
                    : other.Sequence.CompareTo(one.Sequence)
        );

    /// <summary>In a table file, the last eight bytes of a key have its kind and its sequence number.</summary>
    public static Row Of((byte[] Key, ReadOnlyMemory<byte> Value) pair)
    {
        long trailer = BinaryPrimitives.ReadInt64LittleEndian(pair.Key.AsSpan(^sizeof(long)));
        return new(pair.Key.AsMemory(..^sizeof(long)), trailer >>> 8, (RowKind)(byte)trailer, pair.Value);
    }

    /// <summary>Only for a <see cref="RowKind.DeleteRange"/>. <see cref="SalvagedFlushes"/> knows whether it deletes the other row.</summary>
    public bool Covers(Row other) =>
        other.Sequence < Sequence
        && other.Key.Span.SequenceCompareTo(Key.Span) >= 0
        && other.Key.Span.SequenceCompareTo(Value.Span) < 0;
}

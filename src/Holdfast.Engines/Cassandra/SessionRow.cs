using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Reads the columns of <see cref="SessionStatements.Get"/>: the value, TTL(value) and WRITETIME(value).</summary>
internal static class SessionRow
{
    /// <summary>The seconds until the value expires, at least 1; zero if it never expires.</summary>
    public static int Ttl(CqlRows rows) =>
        rows.Column(1) is { Length: sizeof(int) } seconds ? Math.Max(1, BinaryPrimitives.ReadInt32BigEndian(seconds)) : 0;

    /// <summary>Microseconds since 1970.</summary>
    public static long? WriteTime(CqlRows rows, int column = 2) =>
        rows.Column(column) is { Length: sizeof(long) } microseconds ? BinaryPrimitives.ReadInt64BigEndian(microseconds) : null;
}

/// <summary>The value of a row, in the memory of the received frame.</summary>
internal sealed class CassandraSessionValue(CqlRows rows) : SessionValue
{
    private CqlRows? _rows = rows;

    public override int Length => Rows.Column(0).Length;

    public override int TtlSecondsLeft => SessionRow.Ttl(Rows);

    public CqlRows Rows => _rows ?? throw new ObjectDisposedException(nameof(CassandraSessionValue));

    public override void CopyTo(IBufferWriter<byte> destination) => destination.Write(Rows.Column(0));

    public override bool TryPeek(out ReadOnlySpan<byte> value)
    {
        value = Rows.Column(0);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        _rows?.Dispose();
        _rows = null;
        base.Dispose(disposing);
    }
}

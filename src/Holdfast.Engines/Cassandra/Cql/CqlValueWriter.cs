using System.Buffers;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>
/// The values of one request. The client copies them before it sends the request, so retries never read the caller's memory.
/// </summary>
public interface ICqlValues
{
    /// <summary>The serialized partition key, for the token.</summary>
    ReadOnlySpan<byte> PartitionKey { get; }

    /// <summary>How many values there are, one a marker.</summary>
    int Count { get; }

    /// <summary>
    /// The request id for log lines; may be null. Read only when a line is written, before the request ends.
    /// </summary>
    string? Caller => null;

    /// <summary>Writes every value in the order of the statement's markers.</summary>
    void Write(CqlValueWriter writer);
}

/// <summary>Writes the values of one request as the protocol has them: a length and the bytes, or null, or unset.</summary>
public readonly ref struct CqlValueWriter
{
    private readonly CqlOutput _output;

    internal CqlValueWriter(CqlOutput output) => _output = output;

    /// <summary>text, blob, or any value already serialized.</summary>
    public void WriteBytes(ReadOnlySpan<byte> value)
    {
        _output.Int(value.Length);
        _output.Bytes(value);
    }

    /// <summary>text, blob, or any value already serialized, in pieces.</summary>
    /// <exception cref="OverflowException">The value is longer than 2 GiB.</exception>
    public void WriteBytes(in ReadOnlySequence<byte> value)
    {
        int length = checked((int)value.Length);
        _output.Int(length);
        value.CopyTo(_output.Append(length));
    }

    /// <summary>int.</summary>
    public void WriteInt32(int value)
    {
        _output.Int(4);
        _output.Int(value);
    }

    /// <summary>bigint, timestamp.</summary>
    public void WriteInt64(long value)
    {
        _output.Int(8);
        _output.Long(value);
    }

    /// <summary>Null: deletes the column.</summary>
    public void WriteNull() => _output.Int(-1);

    /// <summary>Unset: leaves the column as it is.</summary>
    public void WriteUnset() => _output.Int(-2);
}

using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>
/// Writes requests, one envelope each, as the Apache Cassandra project specifies them in native_protocol_v4.spec and native_protocol_v5.spec.
/// </summary>
internal static class RequestWriter
{
    public const int HeaderLength = 9;

    private const byte FlagValues = 0x01;
    private const byte FlagSkipMetadata = 0x02;
    private const byte FlagSerialConsistency = 0x10;
    private const byte FlagTimestamp = 0x20;

    public static void Options(CqlOutput output, ProtocolVersion version, short stream) =>
        End(output, Begin(output, version, stream, Opcode.Options));

    public static void Startup(
        CqlOutput output, ProtocolVersion version, short stream, IReadOnlyList<KeyValuePair<string, string>> options)
    {
        int start = Begin(output, version, stream, Opcode.Startup);
        output.Short((ushort)options.Count);
        foreach ((string name, string value) in options)
        {
            ShortBytes(output, Encoding.UTF8.GetBytes(name));
            ShortBytes(output, Encoding.UTF8.GetBytes(value));
        }

        End(output, start);
    }

    public static void AuthResponse(CqlOutput output, ProtocolVersion version, short stream, ReadOnlySpan<byte> token)
    {
        int start = Begin(output, version, stream, Opcode.AuthResponse);
        LongBytes(output, token);
        End(output, start);
    }

    public static void Register(CqlOutput output, ProtocolVersion version, short stream, IReadOnlyList<string> events)
    {
        int start = Begin(output, version, stream, Opcode.Register);
        output.Short((ushort)events.Count);
        foreach (string name in events)
        {
            ShortBytes(output, Encoding.UTF8.GetBytes(name));
        }

        End(output, start);
    }

    public static void Prepare(CqlOutput output, ProtocolVersion version, short stream, string cql)
    {
        int start = Begin(output, version, stream, Opcode.Prepare);
        LongBytes(output, Encoding.UTF8.GetBytes(cql));
        if (version == ProtocolVersion.V5)
        {
            output.Int(0);
        }

        End(output, start);
    }

    public static void Query(CqlOutput output, ProtocolVersion version, short stream, string cql, ConsistencyLevel level)
    {
        int start = Begin(output, version, stream, Opcode.Query);
        LongBytes(output, Encoding.UTF8.GetBytes(cql));
        output.Short((ushort)level);
        Flags(output, version, 0);
        End(output, start);
    }

    /// <summary>Writes the number of values and the values, or nothing when there are none.</summary>
    public static void Values(CqlOutput output, ICqlValues values)
    {
        if (values.Count > 0)
        {
            output.Short(checked((ushort)values.Count));
            values.Write(new CqlValueWriter(output));
        }
    }

    /// <summary>The same in a new array, for rare requests.</summary>
    public static byte[] Values(ICqlValues values)
    {
        CqlOutput output = new();
        Values(output, values);
        byte[] bytes = output.WrittenSpan.ToArray();
        output.Free();
        return bytes;
    }

    /// <summary>Executes a prepared statement. The rows come without metadata, because the response to PREPARE had it.</summary>
    /// <param name="output">The buffer that gets the request. An exception leaves it unchanged.</param>
    /// <param name="version">The connection's protocol version.</param>
    /// <param name="stream">The request's stream id.</param>
    /// <param name="prepared">The statement as this connection knows it.</param>
    /// <param name="level">The consistency level.</param>
    /// <param name="timestamp">The write time in microseconds since 1970; null for a read.</param>
    /// <param name="values">The bytes that <see cref="Values(CqlOutput, ICqlValues)"/> wrote.</param>
    public static void Execute(
        CqlOutput output, ProtocolVersion version, short stream, PreparedStatement prepared, ConsistencyLevel level, long? timestamp,
        ReadOnlySpan<byte> values, ConsistencyLevel? serialLevel = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(timestamp.GetValueOrDefault(), nameof(timestamp));
        int start = output.Length;
        try
        {
            _ = Begin(output, version, stream, Opcode.Execute);
            ShortBytes(output, prepared.Id);
            if (version == ProtocolVersion.V5)
            {
                ShortBytes(output, prepared.ResultMetadataId ?? throw new ArgumentException("It was prepared in v4.", nameof(prepared)));
            }

            output.Short((ushort)level);
            int flags = (prepared.ResultColumns > 0 ? FlagSkipMetadata : 0) | (values.IsEmpty ? 0 : FlagValues)
                | (serialLevel is null ? 0 : FlagSerialConsistency) | (timestamp is null ? 0 : FlagTimestamp);
            Flags(output, version, flags);
            output.Bytes(values);
            if (serialLevel is { } serial)
            {
                output.Short((ushort)serial);
            }

            if (timestamp is { } microseconds)
            {
                output.Long(microseconds);
            }

            End(output, start);
        }
        catch
        {
            // The server could not read what follows half an envelope.
            output.Truncate(start);
            throw;
        }
    }

    private static int Begin(CqlOutput output, ProtocolVersion version, short stream, Opcode opcode)
    {
        int start = output.Length;
        Span<byte> header = output.Append(HeaderLength);
        header[0] = (byte)version;
        header[1] = 0;
        BinaryPrimitives.WriteInt16BigEndian(header[2..], stream);
        header[4] = (byte)opcode;
        return start;
    }

    private static void End(CqlOutput output, int start) =>
        BinaryPrimitives.WriteInt32BigEndian(output.WrittenSpan[(start + 5)..], output.Length - start - HeaderLength);

    private static void Flags(CqlOutput output, ProtocolVersion version, int flags)
    {
        if (version == ProtocolVersion.V5)
        {
            output.Int(flags);
        }
        else
        {
            output.Byte((byte)flags);
        }
    }

    private static void ShortBytes(CqlOutput output, ReadOnlySpan<byte> bytes)
    {
        output.Short(checked((ushort)bytes.Length));
        output.Bytes(bytes);
    }

    private static void LongBytes(CqlOutput output, ReadOnlySpan<byte> bytes)
    {
        output.Int(bytes.Length);
        output.Bytes(bytes);
    }
}

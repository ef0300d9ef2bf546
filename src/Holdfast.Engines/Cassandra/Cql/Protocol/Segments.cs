using System.Buffers.Binary;
using System.IO.Hashing;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>
/// v5 segments (native_protocol_v5.spec, section 2). A self-contained one has as many whole envelopes as fit. An envelope that is larger than
/// a segment is spread over several.
/// </summary>
internal static class Segments
{
    public const int PayloadMax = 128 * 1024 - 1;
    public const int HeaderLength = 6;
    public const int TrailerLength = 4;

    private const int SelfContained = 1 << 17;

    /// <summary>Writes whole envelopes as segments.</summary>
    public static void Write(ReadOnlySpan<byte> envelopes, CqlOutput output)
    {
        while (!envelopes.IsEmpty)
        {
            int whole = WholeEnvelopes(envelopes);
            int length = whole > 0 ? whole : EnvelopeLength(envelopes);
            for (int sent = 0; sent < length; sent += PayloadMax)
            {
                WriteSegment(envelopes[sent..Math.Min(length, sent + PayloadMax)], selfContained: whole > 0, output);
            }

            envelopes = envelopes[length..];
        }
    }

    /// <summary>Reads one segment if it has arrived completely.</summary>
    /// <exception cref="ProtocolException">A checksum is wrong.</exception>
    public static bool TryRead(ReadOnlySpan<byte> received, out ReadOnlySpan<byte> payload, out bool selfContained)
    {
        payload = default;
        selfContained = false;
        if (received.Length < HeaderLength)
        {
            return false;
        }

        if (ReadInt24(received[3..]) != Checksums.Crc24(received[..3]))
        {
            throw new ProtocolException("a segment's header fails its checksum");
        }

        int header = (int)ReadInt24(received);
        int length = header & PayloadMax;
        if (received.Length < HeaderLength + length + TrailerLength)
        {
            return false;
        }

        selfContained = (header & SelfContained) != 0;
        payload = received.Slice(HeaderLength, length);
        return Checksums.OfPayload(payload) == BinaryPrimitives.ReadUInt32LittleEndian(received[(HeaderLength + length)..])
            ? true
            : throw new ProtocolException("a segment's payload fails its checksum");
    }

    /// <summary>The length of the envelopes that fit into one segment.</summary>
    private static int WholeEnvelopes(ReadOnlySpan<byte> envelopes)
    {
        int whole = 0;
        while (whole < envelopes.Length && whole + EnvelopeLength(envelopes[whole..]) is var next && next <= PayloadMax)
        {
            whole = next;
        }

        return whole;
    }

    private static int EnvelopeLength(ReadOnlySpan<byte> envelope) =>
        RequestWriter.HeaderLength + BinaryPrimitives.ReadInt32BigEndian(envelope[5..]);

    private static void WriteSegment(ReadOnlySpan<byte> payload, bool selfContained, CqlOutput output)
    {
        Span<byte> segment = output.Append(HeaderLength + payload.Length + TrailerLength);
        WriteInt24(segment, (uint)(payload.Length | (selfContained ? SelfContained : 0)));
        WriteInt24(segment[3..], Checksums.Crc24(segment[..3]));
        payload.CopyTo(segment[HeaderLength..]);
        BinaryPrimitives.WriteUInt32LittleEndian(segment[(HeaderLength + payload.Length)..], Checksums.OfPayload(payload));
    }

    private static uint ReadInt24(ReadOnlySpan<byte> from) => (uint)(from[0] | (from[1] << 8) | (from[2] << 16));

    private static void WriteInt24(Span<byte> to, uint value)
    {
        to[0] = (byte)value;
        to[1] = (byte)(value >> 8);
        to[2] = (byte)(value >> 16);
    }
}

/// <summary>The two checksums of a segment.</summary>
internal static class Checksums
{
    private static readonly byte[] s_crc32Preamble = [0xFA, 0x2D, 0x55, 0xCA];

    [ThreadStatic]
    private static Crc32? t_crc32;

    /// <summary>Of a segment's header.</summary>
    public static uint Crc24(ReadOnlySpan<byte> header)
    {
        uint crc = 0x875060;
        foreach (byte next in header)
        {
            crc ^= (uint)next << 16;
            for (int bit = 0; bit < 8; bit++)
            {
                crc <<= 1;
                crc ^= (crc >> 24) * 0x1974F0B;
            }
        }

        return crc;
    }

    /// <summary>Of a segment's payload.</summary>
    public static uint OfPayload(ReadOnlySpan<byte> payload)
    {
        Crc32 crc = t_crc32 ??= new Crc32();
        crc.Append(s_crc32Preamble);
        crc.Append(payload);
        uint hash = crc.GetCurrentHashAsUInt32();
        crc.Reset();
        return hash;
    }
}

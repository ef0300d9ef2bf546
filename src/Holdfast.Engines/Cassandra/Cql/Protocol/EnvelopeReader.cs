using System.Buffers.Binary;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>One response or event. The body is valid until the next read.</summary>
internal readonly ref struct Envelope
{
    public ProtocolVersion Version { get; init; }

    public short Stream { get; init; }

    public Opcode Opcode { get; init; }

    /// <summary>True when the server warns that the disk of a replica is nearly full.</summary>
    public bool WarnsOfDisk { get; init; }

    /// <summary>The message, without tracing id, warnings and custom payload.</summary>
    public ReadOnlySpan<byte> Body { get; init; }
}

/// <summary>Splits received bytes into envelopes, and in v5 checks the segments around them. Not thread-safe.</summary>
/// <remarks>After a <see cref="ProtocolException"/>, each further read fails.</remarks>
internal sealed class EnvelopeReader(int envelopeBytesMax)
{
    /// <summary>A receive call with less room is not worth its cost.</summary>
    private const int ReceiveMin = 4 * 1024;

    /// <summary>The longest body of anything but a RESULT.</summary>
    private const int ControlBytesMax = 256 * 1024;

    private const byte Response = 0x80;
    private const byte Compressed = 0x01;
    private const byte Tracing = 0x02;
    private const byte CustomPayload = 0x04;
    private const byte Warning = 0x08;

    private readonly CqlInput _received = new();

    /// <summary>v5: the payloads of segments whose checksum is right.</summary>
    private readonly CqlInput _payloads = new();

    private bool _usesSegments;
    private bool _isSelfContained;
    private bool _failed;

    /// <summary>True when the next envelope is complete, and its segment is checked.</summary>
    public bool HasNext
    {
        get
        {
            ReadOnlySpan<byte> bytes = (_usesSegments ? _payloads : _received).Bytes;
            return bytes.Length >= RequestWriter.HeaderLength && BodyLength(bytes) <= bytes.Length - RequestWriter.HeaderLength;
        }
    }

    /// <summary>From now on, envelopes come in segments: v5, after the response to STARTUP.</summary>
    public void UseSegments() => _usesSegments = true;

    /// <summary>The memory for the next bytes. Ends the life of the last envelope.</summary>
    public Memory<byte> GetMemory() => _received.Reserve(ReceiveMin);

    public void Advance(int count) => _received.Advance(count);

    /// <summary>Reads the next envelope if it has arrived completely.</summary>
    /// <exception cref="ProtocolException">The received bytes are not valid.</exception>
    public bool TryRead(out Envelope envelope)
    {
        if (_failed)
        {
            throw new ProtocolException("the connection has failed before");
        }

        _failed = true;
        bool isRead = _usesSegments ? TryReadFromSegments(out envelope) : TryRead(_received, out envelope);
        _failed = false;
        return isRead;
    }

    /// <summary>Gives the buffers back.</summary>
    public void Close()
    {
        _failed = true;
        _payloads.Free();
        _received.Free();
    }

    private bool TryReadFromSegments(out Envelope envelope)
    {
        while (!TryRead(_payloads, out envelope))
        {
            if (_payloads.Length > 0 && _isSelfContained)
            {
                throw new ProtocolException("a self-contained segment ends within an envelope");
            }

            if (!TryTakeSegment())
            {
                return false;
            }
        }

        if (_payloads.Length > 0 && !_isSelfContained)
        {
            throw new ProtocolException("an envelope spread over segments is longer than it said");
        }

        return envelope.Version == ProtocolVersion.V5
            ? true
            : throw new ProtocolException("a response of another protocol version in a segment");
    }

    /// <summary>Moves the payload of the next complete segment to <see cref="_payloads"/>.</summary>
    private bool TryTakeSegment()
    {
        if (!Segments.TryRead(_received.Bytes, out ReadOnlySpan<byte> payload, out bool selfContained))
        {
            return false;
        }

        if (selfContained && _payloads.Length > 0 && !payload.IsEmpty)
        {
            throw new ProtocolException("a self-contained segment within an envelope that is spread over several");
        }

        _isSelfContained = selfContained;
        payload.CopyTo(_payloads.Reserve(payload.Length).Span);
        _payloads.Advance(payload.Length);
        _received.Skip(Segments.HeaderLength + payload.Length + Segments.TrailerLength);
        return true;
    }

    private bool TryRead(CqlInput from, out Envelope envelope)
    {
        envelope = default;
        ReadOnlySpan<byte> bytes = from.Bytes;
        if (bytes.Length < RequestWriter.HeaderLength)
        {
            return false;
        }

        CheckHeader(bytes);
        int length = RequestWriter.HeaderLength + BodyLength(bytes);
        if (bytes.Length < length)
        {
            return false;
        }

        envelope = Parse(bytes[..length]);
        from.Skip(length);
        return true;
    }

    private static int BodyLength(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadInt32BigEndian(header[5..]);

    private void CheckHeader(ReadOnlySpan<byte> header)
    {
        if ((header[0] & Response) == 0)
        {
            throw new ProtocolException("a request where a response was expected");
        }

        // Servers that are too old refuse the connection in version 3.
        int version = header[0] & ~Response;
        if (version is not (3 or 4 or 5))
        {
            throw new ProtocolException($"a response of protocol version {version}");
        }

        if ((header[1] & Compressed) != 0)
        {
            throw new ProtocolException("a compressed response, which was not agreed on");
        }

        int max = (Opcode)header[4] switch
        {
            Opcode.Result => envelopeBytesMax,
            Opcode.Error or Opcode.Ready or Opcode.Authenticate or Opcode.Supported or Opcode.Event or Opcode.AuthChallenge
                or Opcode.AuthSuccess => Math.Min(envelopeBytesMax, ControlBytesMax),
            _ => throw new ProtocolException($"a response with opcode 0x{header[4]:X2}"),
        };
        int length = BodyLength(header);
        if (length < 0 || length > max)
        {
            throw new ProtocolException($"a response of {length} bytes, where {max} are the most");
        }
    }

    private static Envelope Parse(ReadOnlySpan<byte> envelope)
    {
        int flags = envelope[1];
        bool warnsOfDisk = false;
        BodyReader body = new(envelope[RequestWriter.HeaderLength..]);
        if ((flags & Tracing) != 0)
        {
            body.Skip(16);
        }

        if ((flags & Warning) != 0)
        {
            for (int left = body.Short(); left > 0; left--)
            {
                warnsOfDisk |= body.ShortBytes().IndexOf("disk usage exceeds"u8) >= 0;
            }
        }

        if ((flags & CustomPayload) != 0)
        {
            for (int left = body.Short(); left > 0; left--)
            {
                _ = body.ShortBytes();
                _ = body.Bytes();
            }
        }

        return new Envelope
        {
            Version = (envelope[0] & ~Response) == (int)ProtocolVersion.V5 ? ProtocolVersion.V5 : ProtocolVersion.V4,
            Stream = BinaryPrimitives.ReadInt16BigEndian(envelope[2..]),
            Opcode = (Opcode)envelope[4],
            WarnsOfDisk = warnsOfDisk,
            Body = body.Rest,
        };
    }
}

using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>The server sent invalid data, so the connection must end. The message never quotes the data.</summary>
internal sealed class ProtocolException(string message) : Exception(message);

/// <summary>Reads the notations of the protocol (section 3 of the specifications). Each length is checked before it is used.</summary>
internal ref struct BodyReader(ReadOnlySpan<byte> body)
{
    private static readonly UTF8Encoding s_utf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>The rest of the body.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; } = body;

    public byte Byte() => Take(1)[0];

    public int Short() => BinaryPrimitives.ReadUInt16BigEndian(Take(2));

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(4));

    public string String() => Text(Take(Short()));

    public ReadOnlySpan<byte> ShortBytes() => Take(Short());

    /// <summary>[bytes]; empty for null.</summary>
    public ReadOnlySpan<byte> Bytes() => TryBytes(out ReadOnlySpan<byte> bytes) ? bytes : default;

    /// <summary>[bytes]; false for null.</summary>
    public bool TryBytes(out ReadOnlySpan<byte> bytes)
    {
        int length = Int();
        bytes = length < 0 ? default : Take(length);
        return length >= 0;
    }

    public IPEndPoint EndPoint()
    {
        int length = Byte();
        IPAddress address = length is 4 or 16 ? new IPAddress(Take(length)) : throw new ProtocolException($"an address of {length} bytes");
        int port = Int();
        return port is >= 0 and <= 65535 ? new IPEndPoint(address, port) : throw new ProtocolException($"port {port}");
    }

    public void Skip(int count) => _ = Take(count);

    public void SkipTexts(int count)
    {
        for (; count > 0; count--)
        {
            _ = ShortBytes();
        }
    }

    /// <summary>The number of things that follow, each of at least <paramref name="bytesEach"/> bytes.</summary>
    public int Count(int bytesEach)
    {
        int count = Int();
        return count >= 0 && (long)count * bytesEach <= Rest.Length
            ? count
            : throw new ProtocolException("a count of more than there is");
    }

    public static string Text(ReadOnlySpan<byte> utf8)
    {
        try
        {
            return s_utf8.GetString(utf8);
        }
        catch (DecoderFallbackException)
        {
            throw new ProtocolException("a text that is not UTF-8");
        }
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if ((uint)count > (uint)Rest.Length)
        {
            throw new ProtocolException("a body that ends too soon");
        }

        ReadOnlySpan<byte> taken = Rest[..count];
        Rest = Rest[count..];
        return taken;
    }
}

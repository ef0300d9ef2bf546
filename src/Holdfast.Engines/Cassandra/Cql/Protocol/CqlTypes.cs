using System.Buffers.Binary;
using System.Net;

namespace Holdfast.Engines.Cassandra.Cql.Protocol;

/// <summary>Reads the types that system tables have (section 6 of the v4 specification, 5 of v5).</summary>
internal static class CqlTypes
{
    public static int ReadInt(ReadOnlySpan<byte> value) =>
        value.Length == 4 ? BinaryPrimitives.ReadInt32BigEndian(value) : throw Wrong("int", value.Length);

    public static Guid ReadUuid(ReadOnlySpan<byte> value) =>
        value.Length == 16 ? new Guid(value, bigEndian: true) : throw Wrong("uuid", value.Length);

    public static IPAddress ReadInet(ReadOnlySpan<byte> value) =>
        value.Length is 4 or 16 ? new IPAddress(value) : throw Wrong("inet", value.Length);

    /// <summary>Empty for null, because Cassandra stores an empty set as null.</summary>
    public static List<string> ReadTextSet(ReadOnlySpan<byte> value)
    {
        List<string> texts = [];
        if (!value.IsEmpty)
        {
            BodyReader body = new(value);
            for (int left = body.Count(4); left > 0; left--)
            {
                texts.Add(BodyReader.Text(body.Bytes()));
            }
        }

        return texts;
    }

    /// <summary>Empty for null.</summary>
    public static Dictionary<string, string> ReadTextMap(ReadOnlySpan<byte> value)
    {
        Dictionary<string, string> map = new(StringComparer.Ordinal);
        if (!value.IsEmpty)
        {
            BodyReader body = new(value);
            for (int left = body.Count(8); left > 0; left--)
            {
                string key = BodyReader.Text(body.Bytes());
                map[key] = BodyReader.Text(body.Bytes());
            }
        }

        return map;
    }

    private static ProtocolException Wrong(string type, int length) => new($"{length} bytes where {type} was expected");
}

using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Limiting;

/// <summary>Recognises the clients of other session stores, so that the operator learns why they fail. Holdfast serves none of them.</summary>
public static class ForeignProtocols
{
    private const string UseRedis = "Switch the application to its Redis session store.";

    /// <summary>The operations OP_QUERY and OP_MSG, with which a driver of MongoDB begins.</summary>
    private static readonly int[] s_mongoOperations = [2004, 2013];

    /// <summary>Those that are no commands of Redis.</summary>
    private static readonly string[] s_memcachedCommands =
        "add cas delete flush_all gat gats gets md mg mn ms stats version".Split(' ');

    /// <summary>Its client can turn its own headers off.</summary>
    private static readonly string[] s_upstashLines = ["Upstash-", "POST /pipeline ", "POST /multi-exec "];

    private static readonly Refusal s_memcached = Of("it is the protocol of Memcached", UseRedis);
    private static readonly Refusal s_mongo = Of("it is the protocol of MongoDB", UseRedis);
    private static readonly Refusal s_dynamo = Of("it is the API of DynamoDB", UseRedis);

    private static readonly Refusal s_upstash = Of(
        "it is the REST API of Upstash",
        "Replace that client with one for Redis, such as node-redis or redis-py, and give it the address of the Redis port."
    );

    private static readonly Refusal s_https = Of(
        "it is HTTPS, perhaps for the REST API of Upstash or for DynamoDB",
        "This port takes only clients for Redis, such as node-redis or redis-py."
    );

    /// <summary>Looks at the start of a request that may have no line end. Returns null for an unknown protocol, or too few bytes.</summary>
    public static Refusal? FindBinary(ReadOnlySpan<byte> start) =>
        start switch
        {
            [0x80, _, _, _, _, 0, 0, 0, ..] => s_memcached, // the magic byte of a request, then no data type and no bucket
            [_, _, _, 0, _, _, _, _, 0, 0, 0, 0, _, _, _, _, ..]
                when s_mongoOperations.Contains(BinaryPrimitives.ReadInt32LittleEndian(start[12..])) => s_mongo,
            [0x16, 0x03, ..] when start.IndexOf("\bhttp/1.1"u8) > 0 => s_https, // a greeting of TLS that offers this protocol
            _ => null,
        };

    /// <summary>Looks at a line of text. The <c>get</c> of Memcached is also an inline command of Redis, so it is not recognised.</summary>
    public static Refusal? FindText(IReadOnlyList<ReadOnlyMemory<byte>> words)
    {
        var name = words is [{ Length: <= 16 } first, ..] ? Encoding.Latin1.GetString(first.Span) : "";

        // Its set has a key, and then the flags, the TTL and the length as numbers.
        var isSet = name == "set" && words.Count >= 5 && words.Skip(2).Take(3).All(IsNumber);
        return isSet || s_memcachedCommands.Contains(name) ? s_memcached : null;

        static bool IsNumber(ReadOnlyMemory<byte> word) => !word.Span.ContainsAnyExceptInRange((byte)'0', (byte)'9');
    }

    /// <summary>Looks at the first line of an HTTP request, or at one header, as <c>Name: value</c>.</summary>
    public static Refusal? FindHttp(string line) =>
        s_upstashLines.Any(start => line.StartsWith(start, StringComparison.OrdinalIgnoreCase)) ? s_upstash
        : line.StartsWith("X-Amz-Target: DynamoDB", StringComparison.OrdinalIgnoreCase) ? s_dynamo
        : null;

    /// <summary>A scanner of ports sends the same bytes, so none of these changes the state.</summary>
    private static Refusal Of(string cause, string remedy) =>
        new(RefusalKind.UnknownCommand, $"{cause}, which Holdfast does not speak", remedy) { IsOnlyWarning = true };
}

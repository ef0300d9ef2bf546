namespace Holdfast.Testing.Ordering;

/// <summary>The requests of a history. Semicolons divide those of a pipeline.</summary>
internal static class Workload
{
    /// <summary>Each # becomes a number that no other pipeline writes.</summary>
    public static string[] Pipelines { get; } =
    [
        "GET :a",
        "SET :a #",
        "SET :a #; EXPIRE :a 9999",
        "GET :a; SET :a #",
        "SET :b #; SET :a #; GET :a",
        "SET :b # NX",
        "MSET :a # :b #",
        "INCR :b; SET :a #",
        "INCR :b; SET :b #",
        "HSET :h f #",
        "HSET :h g #; HGET :h f",
        "DEL :h; HSET :h f #; EXPIRE :h 9999",
        "DEL :a",
        "DEL :h",
        "DEL :a :b",
        "DEL :a; DEL :h",
        "GETDEL :a",
        "FLUSHDB",
        "MULTI SET :a #, EXPIRE :a 9999",
        "MULTI SET :a #, INCR :b",
        "MULTI SET :a # NX, HSET :h a #",
        "MULTI DEL :h, HSET :h f #",
        "MULTI GET :a, GET :b",
        "MULTI GET :a, DEL :a",
        "MULTI GET :a, FLUSHDB",
        "IF SET :b # NX, SET :a #",
        "IF GET :b, DEL :b :a",
    ];

    /// <summary>One transaction that reads all values which the requests may have written.</summary>
    public static string ReadAll(IEnumerable<Exchange> exchanges)
    {
        var reads = exchanges
            .SelectMany(exchange => exchange.Request.Commands)
            .SelectMany(command =>
                command switch
                {
                    ["HSET", var key, var field, _] => [$"HGET {key} {field}"],
                    ["SET" or "MSET" or "INCR", ..] => command.Where(word => word[0] == ':').Select(key => $"GET {key}"),
                    _ => [],
                }
            );
        return $"MULTI {string.Join(", ", reads.Distinct())}";
    }

    public static string Encode(IEnumerable<Exchange> pipeline) =>
        string.Concat(pipeline.SelectMany(exchange => exchange.Request.OnWire).Select(RedisSocket.Encode));

    /// <summary>Returns the reply in the form of <see cref="PlainRedis"/>.</summary>
    public static async Task<string> ReadReplyAsync(RedisSocket socket, Request request)
    {
        var reply = "";
        foreach (var _ in request.OnWire)
        {
            reply = await socket.ReadReplyAsync();
        }

        return reply.TrimEnd().ReplaceLineEndings(" ");
    }
}

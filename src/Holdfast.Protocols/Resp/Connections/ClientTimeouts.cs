using Holdfast.Limiting;

namespace Holdfast.Protocols.Resp.Connections;

/// <summary>The option of each client library that makes it give up on a command.</summary>
public static class ClientTimeouts
{
    /// <summary>The first column is what the library sends with <c>CLIENT SETINFO LIB-NAME</c>.</summary>
    private static readonly (string Sent, string Library, string Option)[] s_libraries =
    [
        ("redis-py", "redis-py", "socket_timeout"),
        ("valkey-py", "valkey-py", "socket_timeout"),
        ("redis-rb", "redis-rb", "read_timeout"),
        ("go-redis", "go-redis", "ReadTimeout"),
        ("valkey", "valkey-go", "ConnWriteTimeout"),
        ("rueidis", "rueidis", "ConnWriteTimeout"),
        ("SE.Redis", "StackExchange.Redis", "asyncTimeout and syncTimeout"),
        ("node-redis", "node-redis", "socket.socketTimeout"),
        ("ioredis", "ioredis", "socketTimeout"),
        ("Lettuce", "Lettuce", "timeout"),
        ("jedis", "Jedis", "socketTimeoutMillis"),
        ("predis", "Predis", "read_write_timeout"),
    ];

    /// <summary>The report for a client that has hung up. It repeats nothing of the name, which may be any text.</summary>
    public static Refusal RefusalFor(string? library)
    {
        // A package that wraps a library adds its own name in brackets.
        var name = library?.Split('(')[0];
        var known = Array.Find(s_libraries, row => row.Sent.Equals(name, StringComparison.OrdinalIgnoreCase));
        return new(
            RefusalKind.Limit,
            $"{known.Library ?? "a client"} hung up while its command waited for the storage, which can log its user out",
            known.Option is { } option
                ? $"Raise its option {option} above redis.storage_wait."
                : "Raise its timeout above redis.storage_wait: read_timeout in Ruby and PHP, and socket_timeout in Python."
        )
        {
            IsOnlyWarning = true,
        };
    }
}

using Holdfast.Limiting;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Resp.Commands;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The errors for a client that takes the Redis port for a Sentinel, or for a node of Redis Cluster.</summary>
/// <remarks>
/// A client that needs one of them fails, and the operator must learn that. StackExchange.Redis, rueidis and valkey-go send the same
/// commands only to find out what the server is, and are known by their names.
/// </remarks>
internal static class Topologies
{
    private static readonly Refusal s_sentinel = new(
        RefusalKind.UnknownCommand,
        "it needs a Sentinel, and this is the port for sessions",
        "Set redis.sentinel_port where the client connects, and give the client that port. Or turn Sentinel off in the client."
    );

    private static readonly Refusal s_cluster = new(
        RefusalKind.UnknownCommand,
        "it needs Redis Cluster, which Holdfast is not",
        "Turn the cluster mode off in the client, and give it one address."
    );

    /// <summary>Returns null for another command than SENTINEL.</summary>
    public static CommandException? NoSentinel(Call call)
    {
        if (!call.Arguments.Is(0, "SENTINEL"u8))
        {
            return null;
        }

        var isProbe = call.Arguments.Is(1, "MASTERS"u8) && MayBeStackExchange(call.Client);
        return new(
            "ERR unknown command 'SENTINEL': Holdfast answers it on redis.sentinel_port",
            refusal: isProbe ? null : s_sentinel
        );
    }

    public static CommandException NoCluster(Call call)
    {
        var isNeeded =
            call.Command!.Name == "CLUSTER"
            && call.Arguments.WordAt(1) switch
            {
                "NODES" => !MayBeStackExchange(call.Client),
                "SLOTS" or "SHARDS" => !IsStackExchange(call.Client) && call.Client.LibraryName is not ("rueidis" or "valkey"),
                _ => false,
            };
        return new("ERR This instance has cluster support disabled", refusal: isNeeded ? s_cluster : null);
    }

    /// <summary>Its older versions do not name the library, but all versions name the connection.</summary>
    private static bool MayBeStackExchange(Client client) =>
        IsStackExchange(client) || client is { LibraryName: null, Name: not null };

    /// <summary>A package that wraps it adds its own name.</summary>
    private static bool IsStackExchange(Client client) =>
        client.LibraryName?.StartsWith("SE.Redis", StringComparison.Ordinal) is true;
}

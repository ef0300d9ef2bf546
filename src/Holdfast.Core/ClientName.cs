using System.Net;

namespace Holdfast;

/// <summary>A client's address for the operator. The same IPv4 client has one name on all listeners.</summary>
internal static class ClientName
{
    /// <param name="client">Null on a Unix socket.</param>
    public static string Of(IPAddress? client) =>
        (client is { IsIPv4MappedToIPv6: true } ? client.MapToIPv4() : client)?.ToString() ?? "the Unix socket";
}

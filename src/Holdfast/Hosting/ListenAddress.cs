using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;

namespace Holdfast.Hosting;

/// <summary>From a configured host name or address to one that can be listened on.</summary>
internal static class ListenAddress
{
    /// <summary>One address, IPv4 where a name has both, as Kask's runtime chooses; an empty name and <c>::</c> mean all of them.</summary>
    public static IPEndPoint Resolve(string host, int port)
    {
        IPAddress[] addresses =
            host is "" or "::" ? [Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any]
            : IPAddress.TryParse(host, out var address) ? [address]
            : Dns.GetHostAddresses(host);
        return new(
            Array.Find(addresses, candidate => candidate.AddressFamily == AddressFamily.InterNetwork) ?? addresses[0],
            port
        );
    }

    /// <summary>
    /// The addresses of a list of hosts, without those that a wildcard covers. <c>localhost</c> stands for both loopback addresses.
    /// <c>::1</c> comes last, because a machine may lack it.
    /// </summary>
    public static List<IPAddress> ResolveAll(string hosts)
    {
        var all = Hosts
            .Split(hosts)
            .SelectMany<string, IPAddress>(host =>
                host switch
                {
                    "localhost" => [IPAddress.Loopback, IPAddress.IPv6Loopback],
                    Hosts.AllOfIPv6 => Socket.OSSupportsIPv6 || hosts == host ? [IPAddress.IPv6Any] : [],
                    _ => [Resolve(host, 0).Address],
                }
            )
            .Distinct()
            .ToList();
        return [.. all.Where(address => !all.Exists(other => Covers(other, address))).OrderBy(IPAddress.IPv6Loopback.Equals)];

        bool Covers(IPAddress wildcard, IPAddress address) =>
            !wildcard.Equals(address)
            && (
                (
                    wildcard.Equals(IPAddress.IPv6Any)
                    && (address.AddressFamily == AddressFamily.InterNetworkV6 || !IsIPv6Only(hosts))
                ) || (wildcard.Equals(IPAddress.Any) && address.AddressFamily == AddressFamily.InterNetwork)
            );
    }

    /// <summary>What a port binds for a list of hosts.</summary>
    public static IEnumerable<IPEndPoint> ListEndPoints(string hosts, int port) =>
        ResolveAll(hosts)
            .Select(address =>
                address.Equals(IPAddress.IPv6Any) && IsIPv6Only(hosts)
                    ? new IPv6OnlyEndPoint(port)
                    : new IPEndPoint(address, port)
            );

    /// <summary>The address for users and clients. They cannot connect to a wildcard address, so loopback replaces it.</summary>
    /// <remarks>The wildcard of IPv6 takes IPv4 too, and a container often has no <c>::1</c>.</remarks>
    public static Uri ToUri(IPEndPoint endPoint, bool secure)
    {
        var address =
            endPoint.Address.Equals(IPAddress.Any) || endPoint.Address.Equals(IPAddress.IPv6Any)
                ? IPAddress.Loopback
                : endPoint.Address;
        return new($"{(secure ? "https" : "http")}://{new IPEndPoint(address, endPoint.Port)}");
    }

    private static bool IsIPv6Only(string hosts) => Hosts.Split(hosts).Contains(Hosts.AllOfIPv6);
}

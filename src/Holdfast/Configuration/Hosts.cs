using System.Net;

namespace Holdfast.Configuration;

/// <summary>The names and addresses of hosts, as settings have them.</summary>
internal static class Hosts
{
    /// <summary>The wildcard of IPv6 without the addresses of IPv4, as Redis writes it. <c>::</c> includes them.</summary>
    public const string AllOfIPv6 = "::*";

    /// <summary>Whether a host is this machine's loopback. No name is resolved.</summary>
    public static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>The hosts of a listen address. An empty setting has one empty host.</summary>
    public static string[] Split(string hosts) => hosts.Split(',');

    public static bool AreLoopback(string hosts) => Split(hosts).All(IsLoopback);
}

using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Hosting;

/// <summary>The wildcard of IPv6 with <c>IPV6_V6ONLY</c>. On a plain wildcard, Kestrel serves IPv4 too.</summary>
internal sealed class IPv6OnlyEndPoint(int port) : IPEndPoint(IPAddress.IPv6Any, port)
{
    /// <summary>Binds a new socket to any kind of address.</summary>
    public static Socket Bind(EndPoint address)
    {
        if (address is not IPv6OnlyEndPoint)
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        }

        Socket socket = new(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp) { DualMode = false };
        try
        {
            socket.Bind(address);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Whether a socket serves exactly the clients that <see cref="Bind"/> would serve for this address.</summary>
    public static bool Fits(Socket socket, EndPoint address) =>
        address.Equals(socket.LocalEndPoint)
        && (address is not IPEndPoint ip || !ip.Address.Equals(IPAddress.IPv6Any) || socket.DualMode != (ip is IPv6OnlyEndPoint));
}

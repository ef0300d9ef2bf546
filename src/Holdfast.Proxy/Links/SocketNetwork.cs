using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Configuration;
using Holdfast.Redis;

namespace Holdfast.Proxy.Links;

/// <summary>Reaches the instances over TCP, with TLS if <c>proxy.tls</c> asks for it.</summary>
/// <exception cref="IOException">A file of <c>proxy.tls</c> cannot be used.</exception>
internal sealed class SocketNetwork(ProxyOptions options) : INetwork
{
    /// <summary>Firewalls forget idle connections after some minutes, and then drop their packets silently.</summary>
    private const int KeepAliveSeconds = 30;

    private volatile ClientTls? _tls = options.ReadTls();

    /// <summary>Reads the certificates again, for new connections.</summary>
    /// <exception cref="IOException">A file cannot be used. The old ones stay.</exception>
    public void Reload() => _tls = options.ReadTls();

    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellationToken);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public async Task<Wire> ConnectAsync(InstanceAddress address, CancellationToken cancellationToken)
    {
        Socket? socket = null;
        Stream? stream = null;
        try
        {
            socket = new(address.EndPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            ClientSockets.KeepAlive(socket, KeepAliveSeconds);
            await socket.ConnectAsync(address.EndPoint, cancellationToken);
            stream = new NetworkStream(socket, ownsSocket: true);
            if (_tls is { } tls)
            {
                var secure = new SslStream(stream);
                stream = secure;
                await secure.AuthenticateAsClientAsync(tls.OptionsFor(options.TlsServerName ?? address.Host), cancellationToken);
            }

            return new(stream, () => HasInput(socket), DrawName());
        }
        catch (Exception failure)
        {
            await (stream?.DisposeAsync() ?? default);
            socket?.Dispose();
            if (failure is SocketException or AuthenticationException or IOException)
            {
                throw stream is null
                    ? new IOException(failure.Message, failure)
                    : new HandshakeException(failure.Message, failure);
            }

            throw;
        }
    }

#pragma warning disable RS0030 // This is the injected source. RandomNumberGenerator would load OpenSSL, which takes 4 MiB.
    private static string DrawName() => Guid.NewGuid().ToString("N");
#pragma warning restore RS0030

    private static bool HasInput(Socket socket)
    {
        try
        {
            return socket.Poll(0, SelectMode.SelectRead);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }
}

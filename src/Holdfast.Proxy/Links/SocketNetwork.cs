using System.Net;
using System.Net.Sockets;
using Holdfast.Options;
using Holdfast.Protocols.Resp.Protocol;

namespace Holdfast.Proxy.Links;

/// <summary>Reaches the instances over TCP, with TLS if <c>proxy.tls</c> asks for it.</summary>
/// <exception cref="IOException">A file of <c>proxy.tls</c> cannot be used.</exception>
public sealed class SocketNetwork(ProxyOptions options) : INetwork
{
    /// <summary>Firewalls forget idle connections after some minutes, and then drop their packets silently.</summary>
    private const int KeepAliveSeconds = 30;

    private readonly ClientTls? _tls = options.ReadTls();

    /// <summary>Reads the certificates again, for new connections.</summary>
    /// <exception cref="IOException">A file cannot be used. The old ones stay.</exception>
    public void Reload() => _tls?.Reload();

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
        var tls = _tls?.OptionsFor(options.TlsServerName ?? address.Host);
        var (stream, socket) = await Dialer.ConnectAsync(address.EndPoint, tls, KeepAliveSeconds, cancellationToken);
        return new(stream, () => HasInput(socket), DrawName());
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

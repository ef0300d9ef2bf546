using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Holdfast.Options;
using Holdfast.Protocols.Resp;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage.Systems;

namespace Holdfast.Proxy.Links;

/// <summary>Reaches the instances over TCP, with TLS if <c>proxy.tls</c> asks for it.</summary>
public sealed class SocketNetwork : INetwork
{
    /// <summary>Firewalls forget idle connections after some minutes, and then drop their packets silently.</summary>
    private const int KeepAliveSeconds = 30;

    private readonly string? _serverName;
    private readonly ClientTls? _tls;
    private readonly Func<Socket, NetworkStream> _openTrunk;
    private readonly TimeProvider _time;
    private readonly TrunkPool _trunks;

    /// <param name="openTrunk">Returns a stream that owns the socket of a trunk, and that a socket thread reads.</param>
    /// <param name="trunks">The number of trunks to each instance.</param>
    /// <exception cref="IOException">A file of <c>proxy.tls</c> cannot be used.</exception>
    public SocketNetwork(ProxyOptions options, Func<Socket, NetworkStream> openTrunk, int trunks, TimeProvider time)
    {
        (_serverName, _tls, _openTrunk, _time) = (options.TlsServerName, options.ReadTls(), openTrunk, time);
        _trunks = new(ConnectTrunkAsync, trunks, time);
    }

    /// <summary>Reads the certificates again, for new connections.</summary>
    /// <exception cref="IOException">A file cannot be used. The old ones stay.</exception>
    public void Reload()
    {
        _tls?.Reload();
        _trunks.RetireAll();
    }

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
        var (stream, socket) = await Dialer.ConnectAsync(address.EndPoint, TlsFor(address), KeepAliveSeconds, cancellationToken);
        return new(stream, () => HasInput(socket), DrawName());
    }

    public Task<Wire> ShareAsync(InstanceAddress address, CancellationToken cancellationToken) =>
        _trunks.OpenAsync(address, DrawName(), cancellationToken);

    private SslClientAuthenticationOptions? TlsFor(InstanceAddress address) => _tls?.OptionsFor(_serverName ?? address.Host);

    private async Task<ProxyTrunk> ConnectTrunkAsync(InstanceAddress address, CancellationToken cancellationToken)
    {
        var (stream, socket) = await Dialer.ConnectAsync(
            address.EndPoint,
            TlsFor(address),
            KeepAliveSeconds,
            cancellationToken,
            _openTrunk
        );
        try
        {
            // TCP sends no keep-alive while data is unacknowledged. A subscriber on a dead trunk would then wait for a quarter of an hour.
            Platform.Current.LimitUnacknowledgedTime(socket, TimeSpan.FromSeconds(KeepAliveSeconds));
            await Greeting.AskForTrunkAsync(stream, cancellationToken);
            return new(stream, () => ClientSockets.HasClosed(socket), _time);
        }
        catch
        {
            await stream.DisposeAsync();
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

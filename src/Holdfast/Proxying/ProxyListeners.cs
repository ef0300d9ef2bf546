using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Operations;
using Holdfast.Proxy;
using Holdfast.Redis;
using Holdfast.Systems;
using Holdfast.Telemetry.Writers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Proxying;

/// <summary>The listeners of a proxy: a port and a Unix socket for Redis clients, and the admin port.</summary>
internal sealed class ProxyListeners : IListeners
{
    private readonly HoldfastOptions _options;
    private readonly ConnectionLimits _clientLimits;
    private readonly ConnectionLimits _adminLimits;
    private readonly TaskCompletionSource<ProxyServices> _services = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ListenOptions? _admin;
    private Socket? _adminSocket;

    /// <exception cref="IOException">A file of <c>tls</c> cannot be used.</exception>
    public ProxyListeners(HoldfastOptions options, TimeProvider time)
    {
        _options = options;
        _adminLimits = ConnectionLimits.ForOperators(time);
        _clientLimits = new(options.Limits, time, () => Services is { } services ? (services.Limits, services.Refusals) : null);
        if (options.Service is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key })
        {
            Certificate = new ServerCertificate(certificate, key, clientCaPath: null);
        }

        ForClients = new(options.Redis, Certificate, _clientLimits, time);
    }

    /// <summary>Of the port for clients; null without TLS.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Null until the proxy serves. Clients that connect before then wait.</summary>
    public ProxyServices? Services { get; private set; }

    public RedisListeners ForClients { get; }

    public IEnumerable<EndPoint> EndPoints =>
        ForClients.EndPoints.Append(_admin?.EndPoint).Append(ForClients.SentinelEndPoint).OfType<EndPoint>();

    /// <summary>Null if another program uses the default port. Known once the server has started.</summary>
    public Uri? AdminAddress => _admin is null ? null : ListenAddress.ToUri(_admin.IPEndPoint!, secure: false);

    /// <summary>Why there is no admin port; null if there is one.</summary>
    public string? AdminProblem { get; private set; }

    public void Serve(ProxyServices services) => _services.SetResult(Services = services);

    public void Configure(KestrelServerOptions kestrel)
    {
        StoredSockets.Current?.KeepOnly(ForClients.Wanted);
        ForClients.AddTo(kestrel, ServeAsync);

        kestrel.AddServerHeader = false;
        var admin = ListenAddress.Resolve(_options.Admin.ListenAddress, _options.Admin.ListenPort);
        (_adminSocket, AdminProblem) = admin.Port == ProxyOptions.DefaultAdminPort ? ListeningSockets.TryListen(admin) : default;
        if (AdminProblem is null)
        {
            kestrel.Listen(admin, listen =>
            {
                (_admin = listen).Protocols = HttpProtocols.Http1;
                listen.Use(_adminLimits.Count);
            });
        }
    }

    public void Configure(SocketTransportOptions sockets) =>
        ListeningSockets.Configure(sockets, runsInline: false, endpoint =>
            ForClients.Includes(endpoint) ? ForClients.BindSocketFile(endpoint) : _adminSocket
        );

    public IConnectionListenerFactory CreateSockets(IServiceProvider services) =>
        new LimitedSockets(ListeningSockets.CreateFactory(services, ForClients.Includes), endpoint =>
            ForClients.Includes(endpoint) ? _clientLimits : _adminLimits
        );

    private async Task ServeAsync(ConnectionContext connection)
    {
        var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        try
        {
            if (address is not null && !IPAddress.IsLoopback(address))
            {
                ClientSockets.KeepAlive(socket);
            }

            var services = Services ?? await _services.Task.WaitAsync(stopping);
            var (endingInput, endingReceive) = Platform.Current.ShutdownEndsReceive
                ? (stopping, default)
                : (default(CancellationToken), stopping);
            await using var registration = endingInput.UnsafeRegister(
                static socket => ClientSockets.EndInput((Socket)socket!),
                socket
            );
            ClientWire client = new(
                connection.Features.GetRequiredFeature<Stream>(),
                () => Refusals.NameOf(address),
                () => ClientSockets.HasClosed(socket),
                connection.Abort
            )
            {
                Writer = new(Caller: null, Via.Redis, address, ClientSockets.UserOf(socket)),
            };
            await ProxyConnection.ServeAsync(services, client, stopping, endingReceive);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client has left before it was served, or the start has failed.
        }
    }
}

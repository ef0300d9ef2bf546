using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Proxy;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Proxying;

/// <summary>The listeners of a proxy: ports and a Unix socket for Redis clients, and the admin port.</summary>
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

        if (options.Proxy is { MetricsPort: not null, TlsCertificatePath: { } own, TlsKeyPath: { } ownKey })
        {
            MetricsCertificate = new ServerCertificate(own, ownKey, clientCaPath: null);
        }

        ForClients = new(options.Redis, Certificate, _clientLimits, time);
    }

    /// <summary>Of the port for clients; null without TLS.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Null without <c>proxy.metrics_port</c>.</summary>
    public ServerCertificate? MetricsCertificate { get; }

    /// <summary>Null until the proxy serves. Clients that connect before then wait.</summary>
    public ProxyServices? Services { get; private set; }

    public RedisListeners ForClients { get; }

    public IEnumerable<EndPoint> EndPoints => ForClients.Bound.Append(_admin?.EndPoint).OfType<EndPoint>();

    /// <summary>Null if another program uses the default port. Known once the server has started.</summary>
    public Uri? AdminAddress => _admin is null ? null : ListenAddress.ToUri(_admin.IPEndPoint!, secure: false);

    /// <summary>Why there is no admin port; null if there is one.</summary>
    public string? AdminProblem { get; private set; }

    public Lockout? FindLockout() => _clientLimits.FindLockout(Services is not { Pool.NeedsLogin: false });

    public void Serve(ProxyServices services) => _services.SetResult(Services = services);

    public void Configure(KestrelServerOptions kestrel)
    {
        StoredSockets.Current?.KeepOnly(ForClients.Wanted);
        ForClients.AddTo(kestrel, ServeAsync);

        kestrel.AddServerHeader = false;
        if (MetricsCertificate is { } certificate)
        {
            kestrel.ListenAnyIP(_options.Proxy.MetricsPort!.Value, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                listen.Use(_adminLimits.Count);
                listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(certificate.Options) });
            });
        }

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
        ListeningSockets.Configure(sockets, runsInline: false, endpoint => ForClients.Includes(endpoint)
                ? ForClients.BindSocketFile(endpoint)
            : endpoint.Equals(_admin?.EndPoint) ? _adminSocket
            : null);

    public IConnectionListenerFactory CreateSockets(IServiceProvider services) =>
        new ClientPortSockets(
            new LimitedSockets(ListeningSockets.CreateFactory(services, ForClients.Includes), endpoint =>
                ForClients.Includes(endpoint) ? _clientLimits : _adminLimits
            ),
            ForClients.Ports,
            services.GetRequiredService<ILoggerFactory>()
        );

    private async Task ServeAsync(ClientConnection connection) =>
        await ProxyConnection.ServeAsync(Services ?? await _services.Task.WaitAsync(connection.Wire.Stopping), connection);
}

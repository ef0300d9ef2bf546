using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Limiting;
using Holdfast.Protocols.Redis;
using Holdfast.Storage.Systems;
using Holdfast.Transactions;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Hosting;

/// <summary>Configures Kestrel's listeners. Every resource that a client can use has a limit.</summary>
internal sealed class KestrelConfiguration : IListeners
{
    private static readonly TimeSpan s_headersTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_keepAliveTimeout = TimeSpan.FromSeconds(130);

    /// <summary>
    /// The minimum rate of request bodies and answers, after ten seconds. With Kestrel's default, a client could hold 1 MiB for more than
    /// an hour. MediaWiki waits three seconds for a request.
    /// </summary>
    private static readonly MinDataRate s_slowest = new(BufferBudget.SlowestBytesPerSecond, BufferBudget.SlowClientGrace);

    private readonly HoldfastOptions _options;
    private readonly TimeProvider _time;
    private readonly ConnectionLimits _mainConnections;
    private readonly ConnectionLimits _adminConnections;
    private readonly ConnectionLimits _socketConnections;
    private readonly TaskCompletionSource<ServeClient> _serveRedis = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<EndPoint, Socket> _bound = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<EndPoint, Func<bool>> _late = new(ReferenceEqualityComparer.Instance);
    private readonly List<ClientPort> _http = [];
    private readonly TaskCompletionSource<string> _socketOpened = new();
    private ListenOptions? _admin;

    /// <summary>Counts the connections that the main listener refuses; null until the store is open.</summary>
    private volatile SessionService? _sessions;

    public KestrelConfiguration(HoldfastOptions options, TimeProvider time)
    {
        _options = options;
        _time = time;
        _adminConnections = ConnectionLimits.ForOperators(time);
        _socketConnections = ConnectionLimits.ForOperators(time); // connections that leak at the admin port must not lock out the commands
        _mainConnections = new ConnectionLimits(options.Limits, time, () => _sessions is { } sessions ? (sessions.Limits, sessions.Refusals) : null);

        // Some proxies do not end a line at a bare line feed. Such a proxy would see other headers than Kestrel.
        AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", true);
        if (options.Service is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key, TlsClientCaPath: var clientCa })
        {
            Certificate = new ServerCertificate(certificate, key, clientCa);
        }

        Redis = new RedisListeners(options.Redis, Certificate, _mainConnections, time);
        if (options.Service is { ServesHttp: true } http)
        {
            _http.Add(new("HTTP", http.ListenAddress, http.ListenPort, http.HasTlsOnListenPort ? Certificate : null, time));
            _http.AddRange(http.TlsPort is { } tls ? [new ClientPort("HTTP", http.ListenAddress, tls, Certificate, time)] : []);
        }
    }

    /// <summary>Of the main listener; null without TLS.</summary>
    public ServerCertificate? Certificate { get; }

    public RedisListeners Redis { get; }

    /// <summary>Where the main listener is bound; null if HTTP is off. Known once the server has started.</summary>
    public Uri? HttpAddress => HttpAddresses.FirstOrDefault();

    /// <summary>All addresses for HTTP clients, those of <c>listen_port</c> first.</summary>
    public IEnumerable<Uri> HttpAddresses =>
        from port in _http from address in port.Shown select ListenAddress.ToUri(address, port.Certificate is not null);

    /// <summary>Where the admin port is bound; null if another program uses it. Known once the server has started.</summary>
    public Uri? AdminAddress => _admin is null ? null : ListenAddress.ToUri(_admin.IPEndPoint!, secure: false);

    /// <summary>Listeners for operators that could not be bound. Sessions are served without them.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Null if another program uses the admin port. Known once the server has started.</summary>
    public IPEndPoint? AdminEndPoint => _admin?.IPEndPoint;

    /// <summary>Where the server listens; known once it has started.</summary>
    public IEnumerable<EndPoint> EndPoints => Redis.Bound.Concat(_http.SelectMany(port => port.EndPoints)).Append(AdminEndPoint).OfType<EndPoint>();

    /// <summary>Completes with the path of the admin socket. That is after the start if a predecessor had it, and never without one.</summary>
    public Task<string> SocketOpened => _socketOpened.Task;

    /// <summary>Where sessions are served; known once the server has started.</summary>
    public IEnumerable<EndPoint> SessionEndPoints =>
        _options.ServesHttpSessions ? _http.SelectMany(port => port.Shown).Concat(Redis.EndPoints) : Redis.EndPoints;

    /// <summary>The address of the first listener that other machines can reach best.</summary>
    public EndPoint EndPointForPeers =>
        _http.Concat(Redis.Ports).FirstOrDefault()?.EndPoints.MinBy(bound => IPAddress.IsLoopback(bound.Address)) ?? SessionEndPoints.First();

    /// <inheritdoc cref="RedisListeners.ReadUsage"/>
    public List<Usage> ReadUsage() => [.. ClientPort.ReadUsage(_http), .. Redis.ReadUsage()];

    /// <summary>
    /// Begins to serve the connections of Redis clients. Those that are open already have waited for this: Django logs a user out when its
    /// connection is closed.
    /// </summary>
    public void Open(Doors doors)
    {
        _sessions = doors.Sessions;
        _serveRedis.SetResult(doors.Redis);
    }

    /// <summary>Says that from now on, each answer closes its connection.</summary>
    public void BeginDraining() => _mainConnections.IsDraining = true;

    /// <inheritdoc cref="ConnectionLimits.FindLockout"/>
    public Lockout? FindLockout(bool needsLogin) => _mainConnections.FindLockout(needsLogin);

    /// <summary>True for a request on the Unix socket, which has no port.</summary>
    public static bool IsAdminSocket(HttpContext context) => context.Connection.LocalPort == 0;

    /// <summary>True for a request on the admin port or the Unix socket.</summary>
    public bool IsAdmin(HttpContext context)
    {
        // Bound before the first request, and not changed after. Two addresses may share one port.
        var port = context.Connection.LocalPort;
        return port == 0 || (_admin?.IPEndPoint is { } admin && port == admin.Port
            && (!IsHttpPort(port) || admin.Address.Equals(context.Connection.LocalIpAddress)));
    }

    public void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.RequestHeaderEncodingSelector = StrictContentLength.Select;
        kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = HttpProtocols.Http1);

        var limits = kestrel.Limits;

        // The endpoint enforces the exact limit. Kestrel also counts the framing of chunks, which makes a body with chunks of one byte six
        // times as long. This higher limit only stops bodies that are mostly framing.
        limits.MaxRequestBodySize = (_options.Limits.MaxValueBytes * 8L) + (64 * 1024);
        limits.RequestHeadersTimeout = s_headersTimeout;
        limits.KeepAliveTimeout = s_keepAliveTimeout;
        limits.MinRequestBodyDataRate = s_slowest;
        limits.MinResponseDataRate = s_slowest;

        EndPoint[] forClients = [.. _http.SelectMany(port => port.Wanted), .. Redis.Wanted];
        StoredSockets.Current?.KeepOnly(forClients);
        _http.ForEach(port => port.AddTo(kestrel, listen => ForClients(listen, port.Certificate)));
        ListenForOperators(kestrel);
        Redis.AddTo(kestrel, connection => new EarlyConnection(connection, _serveRedis.Task, _options.Redis.StorageWait, _time).ServeAsync());
    }

    public void Configure(SocketTransportOptions sockets) =>
        ListeningSockets.Configure(sockets, runsInline: true, endpoint => _bound.TryRemove(endpoint, out var bound) ? bound : Redis.BindSocketFile(endpoint));

    /// <summary>The sockets that Kestrel listens on.</summary>
    public IConnectionListenerFactory CreateSockets(IServiceProvider services)
    {
        LimitedSockets sockets = new(
            new LateSockets(ListeningSockets.CreateFactory(services, isBare: Redis.Includes), _late, _time),
            endpoint => Redis.Includes(endpoint) || _http.Exists(port => port.Includes(endpoint)) ? _mainConnections
                : endpoint is UnixDomainSocketEndPoint ? _socketConnections
                : _adminConnections);
        return new ClientPortSockets(sockets, _http.Concat(Redis.Ports), services.GetRequiredService<ILoggerFactory>());
    }

    /// <summary>Closes the sockets that Kestrel did not take because the start failed. Otherwise the file of the Unix socket would stay.</summary>
    public void CloseUnused() => _bound.Values.ToList().ForEach(socket => socket.Dispose());

    /// <summary>
    /// Adds the admin port and the Unix socket. A second instance on the same machine finds the default port in use, and serves without it.
    /// </summary>
    private void ListenForOperators(KestrelServerOptions kestrel)
    {
        var address = ListenAddress.Resolve(_options.Admin.ListenAddress, _options.Admin.ListenPort);
        var portProblem = address.Port == AdminOptions.DefaultPort ? TryBind(address) : null;
        if (OperatingSystem.IsWindows())
        {
            ListenOnPipe(kestrel);
        }
        else
        {
            ListenOnSocket(kestrel);
        }

        // Whoever has this instance's socket is its predecessor, and has the port too.
        if (portProblem is not null && _late.Count > 0)
        {
            _late.Add(address, () => TryBind(address) is null);
        }
        else if (portProblem is not null)
        {
            Problems.Add(portProblem);
            return;
        }

        kestrel.Listen(address, listen =>
        {
            _admin = listen;
            listen.Use(_adminConnections.Count);
        });
    }

    /// <summary>Kestrel lets only the user of the server open a pipe.</summary>
    [SupportedOSPlatform("windows")]
    private void ListenOnPipe(KestrelServerOptions kestrel)
    {
        if (AdminSocket.Paths(_options) is not [var path])
        {
            return;
        }

        if (AdminSocket.Connect(path) != SocketError.ConnectionRefused)
        {
            Problems.Add($"{path} belongs to another process");
            return;
        }

        _socketOpened.SetResult(path);
        kestrel.ListenNamedPipe(WindowsPlatform.PipeName(path), listen => listen.Use(_socketConnections.AdmitAndCount));
    }

    [UnsupportedOSPlatform("windows")]
    private void ListenOnSocket(KestrelServerOptions kestrel)
    {
        var (socket, problem, taken) = AdminSocket.Listen(AdminSocket.Paths(_options));
        if (problem is not null)
        {
            Problems.Add(taken is null ? problem : $"{problem}. It is taken over when that process has ended");
        }

        if ((socket?.LocalEndPoint ?? (taken is null ? null : new UnixDomainSocketEndPoint(taken))) is not { } path)
        {
            return;
        }

        kestrel.Listen(path, listen => listen.Use(_socketConnections.Count));
        if (!TryUse(socket))
        {
            _late.Add(path, () => TryUse(AdminSocket.Listen([taken!]).Socket));
        }

        bool TryUse(Socket? listening)
        {
            if (listening is not null)
            {
                _bound[path] = listening;
                _socketOpened.TrySetResult(path.ToString()!);
            }

            return listening is not null;
        }
    }

    /// <summary>Returns null, or why the address cannot be had.</summary>
    private string? TryBind(IPEndPoint address)
    {
        var (socket, problem) = ListeningSockets.TryListen(address);
        if (socket is not null)
        {
            _bound[address] = socket;
        }

        return problem;
    }

    private bool IsHttpPort(int number) => _http.Exists(port => port.Number == number);

    private void ForClients(ListenOptions listen, ServerCertificate? certificate)
    {
        listen.Use(_mainConnections.Count);
        if (certificate is not null)
        {
            listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(certificate.Options) });
        }
    }
}

using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Operations;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Hosting;

/// <summary>Configures Kestrel's listeners. Every resource that a client can use has a limit.</summary>
internal sealed class KestrelConfiguration
{
    private static readonly TimeSpan s_headersTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_keepAliveTimeout = TimeSpan.FromSeconds(130);

    /// <summary>
    /// The minimum rate of request bodies and answers, after ten seconds. With Kestrel's default, a client could hold 1 MiB for more than
    /// an hour. MediaWiki waits three seconds for a request.
    /// </summary>
    private static readonly MinDataRate s_slowest = new(BufferBudget.SlowestBytesPerSecond, BufferBudget.SlowClientGrace);

    private const int SendBufferBytes = 64 * 1024;

    /// <summary>Operators need few connections. With more, a local program could use up the open files that sessions need.</summary>
    private static readonly LimitsOptions s_adminLimits = new() { MaxConnections = 100, MaxConnectionsPerClient = 100 };

    private readonly HoldfastOptions _options;
    private readonly ConnectionLimits _mainConnections;
    private readonly ConnectionLimits _adminConnections;
    private readonly TaskCompletionSource<ConnectionDelegate> _serveRedis = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<EndPoint, Socket> _bound = new(ReferenceEqualityComparer.Instance);
    private ListenOptions? _main;
    private ListenOptions? _admin;
    private ListenOptions? _redis;

    public KestrelConfiguration(HoldfastOptions options, TimeProvider time)
    {
        _options = options;
        _adminConnections = new ConnectionLimits(s_adminLimits, time, () => null);
        _mainConnections = new ConnectionLimits(options.Limits, time, () => Limits);

        // Some proxies do not end a line at a bare line feed. Such a proxy would see other headers than Kestrel.
        AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", true);
        if (options.Service is { TlsCertificatePath: { } certificate, TlsKeyPath: { } key, TlsClientCaPath: var clientCa })
        {
            Certificate = new ServerCertificate(certificate, key, clientCa);
        }
    }

    /// <summary>Counts the connections that the main listener refuses; null until the metrics have started.</summary>
    public Limits? Limits { get; set; }

    /// <summary>Of the main listener; null without TLS.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Where the main listener is bound; known once the server has started.</summary>
    public Uri Address => ListenAddress.ToUri(_main!.IPEndPoint!, _options.Service.TlsCertificatePath is not null);

    /// <summary>Where the admin port is bound; null if another program uses it. Known once the server has started.</summary>
    public Uri? AdminAddress => _admin is null ? null : ListenAddress.ToUri(_admin.IPEndPoint!, secure: false);

    /// <summary>Listeners for operators that could not be bound. Sessions are served without them.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Where Redis clients are served; null if they are not. Known once the server has started.</summary>
    public Uri? RedisAddress => _redis is null ? null : new Uri($"{(Certificate is null ? "redis" : "rediss")}://{_redis.IPEndPoint}");

    /// <summary>Where the server listens; known once it has started.</summary>
    public IEnumerable<EndPoint> EndPoints => SessionEndPoints.Append(_admin?.IPEndPoint).OfType<EndPoint>();

    /// <summary>Where sessions are served; known once the server has started.</summary>
    public IEnumerable<IPEndPoint> SessionEndPoints => new[] { _main!.IPEndPoint, _redis?.IPEndPoint }.OfType<IPEndPoint>();

    /// <summary>
    /// Begins to serve the connections of Redis clients. Those that are open already have waited for this: Django logs a user out when its
    /// connection is closed.
    /// </summary>
    public void ServeRedis(ConnectionDelegate serve) => _serveRedis.SetResult(serve);

    /// <summary>Says that from now on, each answer closes its connection.</summary>
    public void BeginDraining() => _mainConnections.IsDraining = true;

    /// <summary>True for a request on the Unix socket, which has no port.</summary>
    public static bool IsAdminSocket(HttpContext context) => context.Connection.LocalPort == 0;

    /// <summary>True for a request on the admin port or the Unix socket.</summary>
    public bool IsAdmin(HttpContext context)
    {
        // Bound before the first request, and not changed after. Two addresses may share one port.
        var port = context.Connection.LocalPort;
        return port == 0 || (_admin?.IPEndPoint is { } admin && port == admin.Port
            && (_main!.IPEndPoint!.Port != admin.Port || admin.Address.Equals(context.Connection.LocalIpAddress)));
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

        kestrel.Listen(ListenAddress.Resolve(_options.Service.ListenAddress, _options.Service.ListenPort), listen => _main = ForClients(listen));
        ListenForOperators(kestrel);
        if (_options.Redis.ListenPort is { } port)
        {
            kestrel.Listen(ListenAddress.Resolve(_options.Redis.ListenAddress, port), listen => (_redis = ForClients(listen)).Run(async connection =>
            {
                var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
                await ((Task)_serveRedis.Task.WaitAsync(stopping)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (_serveRedis.Task.IsCompletedSuccessfully)
                {
                    await (await _serveRedis.Task)(connection);
                }
            }));
        }
    }

    /// <summary>
    /// Turns off Kestrel's queues between the sockets and the thread pool. They would run the requests of one core one after another:
    /// docs/internals/decisions/threads.md.
    /// </summary>
    public void Configure(SocketTransportOptions sockets)
    {
        sockets.IOQueueCount = 0;

        // If thousands of clients connect at once, Linux drops those that exceed this queue. They try again after 1, 3 and 7 seconds.
        sockets.Backlog = 4096;

        // The bytes that a connection may buffer without using the budget. Larger bodies and answers pass through in parts.
        sockets.MaxReadBufferSize = BufferBudget.ExemptBytes;
        sockets.MaxWriteBufferSize = BufferBudget.ExemptBytes;

        // Accepted sockets inherit this size. Without it, Linux keeps up to 4 MiB of an answer for each client that does not read.
        sockets.CreateBoundListenSocket = endpoint =>
        {
            var socket = _bound.Remove(endpoint, out var bound) ? bound
                : InheritedSockets.Find(endpoint) ?? SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            socket.SendBufferSize = SendBufferBytes;
            return socket;
        };
        sockets.UnsafePreferInlineScheduling = SocketThreading.Handle(_options);
    }

    /// <summary>The sockets that Kestrel listens on.</summary>
    public IConnectionListenerFactory CreateSockets(IServiceProvider services) => new LimitedSockets(
        new SocketTransportFactory(services.GetRequiredService<IOptions<SocketTransportOptions>>(), services.GetRequiredService<ILoggerFactory>()),
        endpoint => endpoint is UnixDomainSocketEndPoint || ReferenceEquals(endpoint, _admin?.EndPoint) ? _adminConnections : _mainConnections);

    /// <summary>Closes the sockets that Kestrel did not take because the start failed. Otherwise the file of the Unix socket would stay.</summary>
    public void CloseUnused() => _bound.Values.ToList().ForEach(socket => socket.Dispose());

    /// <summary>
    /// Adds the admin port and the Unix socket. A second instance on the same machine finds the default port in use, and serves without it.
    /// </summary>
    private void ListenForOperators(KestrelServerOptions kestrel)
    {
        var address = ListenAddress.Resolve(_options.Admin.ListenAddress, _options.Admin.ListenPort);
        if (address.Port != AdminOptions.DefaultPort || TryBind(address))
        {
            kestrel.Listen(address, listen =>
            {
                _admin = listen;
                listen.Use(_adminConnections.Count);
            });
        }

        var (socket, problem) = AdminSocket.Listen(AdminSocket.Paths(_options));
        if (socket is { LocalEndPoint: { } path })
        {
            _bound.Add(path, socket);
            kestrel.Listen(path, listen => listen.Use(_adminConnections.Count));
        }
        else if (problem is not null)
        {
            Problems.Add(problem);
        }
    }

    private bool TryBind(IPEndPoint address)
    {
        Socket? socket = null;
        try
        {
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
            socket.Listen(); // Linux lets two programs bind a port until one of them listens
            _bound.Add(address, socket);
            return true;
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket?.Dispose();
            Problems.Add($"{address}: {failure.Message}");
            return false;
        }
    }

    private ListenOptions ForClients(ListenOptions listen)
    {
        listen.Use(_mainConnections.Count);
        return Certificate is { } certificate
            ? listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(certificate.Options) })
            : listen;
    }
}

/// <summary>
/// Makes Kestrel answer 400 to a Content-Length that has other characters than digits (RFC 9110, 8.6). By default, Kestrel also accepts
/// <c>+1</c>, which a proxy may read as another length. The encoding is the only place where Kestrel shows the bytes.
/// </summary>
internal sealed class StrictContentLength : ASCIIEncoding
{
    private static readonly StrictContentLength s_instance = new();

    /// <summary>For <c>KestrelServerOptions.RequestHeaderEncodingSelector</c>; all other headers keep Kestrel's encoding.</summary>
    public static Encoding? Select(string header) => header == HeaderNames.ContentLength ? s_instance : null;

    public override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars) =>
        base.GetChars(bytes.Length > chars.Length || bytes.ContainsAnyExceptInRange((byte)'0', (byte)'9') ? "invalid"u8 : bytes, chars);
}

/// <summary>From a configured host name or address to one that can be listened on.</summary>
internal static class ListenAddress
{
    /// <summary>One address, IPv4 where a name has both, as Kask's runtime chooses; an empty name means all of them.</summary>
    public static IPEndPoint Resolve(string host, int port)
    {
        IPAddress[] addresses = host.Length == 0 ? [Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any]
            : IPAddress.TryParse(host, out var address) ? [address] : Dns.GetHostAddresses(host);
        return new(Array.Find(addresses, candidate => candidate.AddressFamily == AddressFamily.InterNetwork) ?? addresses[0], port);
    }

    /// <summary>The address for users and clients. They cannot connect to a wildcard address, so loopback replaces it.</summary>
    public static Uri ToUri(IPEndPoint endPoint, bool secure)
    {
        var address = endPoint.Address.Equals(IPAddress.Any) ? IPAddress.Loopback
            : endPoint.Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : endPoint.Address;
        return new($"{(secure ? "https" : "http")}://{new IPEndPoint(address, endPoint.Port)}");
    }
}

/// <summary>
/// The listening sockets that systemd passes to the program (<c>sd_listen_fds(3)</c>). systemd keeps them open during a restart, so new
/// connections wait instead of being refused.
/// </summary>
internal static class InheritedSockets
{
    private const int FirstDescriptor = 3;

    /// <summary>The inherited socket with this port and address; null if there is none.</summary>
    public static Socket? Find(EndPoint wanted) => ReadAll().FirstOrDefault(socket => wanted.Equals(socket.LocalEndPoint));

    /// <summary>The addresses of the inherited sockets that no listener uses. Clients that connect to them get no answer.</summary>
    public static IEnumerable<EndPoint> FindUnused(IEnumerable<EndPoint> used) => ReadAll().Select(socket => socket.LocalEndPoint!).Except(used);

    private static IEnumerable<Socket> ReadAll()
    {
        if (Environment.GetEnvironmentVariable("LISTEN_PID") != Environment.ProcessId.ToString(CultureInfo.InvariantCulture)
            || !int.TryParse(Environment.GetEnvironmentVariable("LISTEN_FDS"), NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            yield break;
        }

        for (var descriptor = FirstDescriptor; descriptor < FirstDescriptor + count; descriptor++)
        {
            // Not owned, because .NET shuts an owned socket down when it closes it, also for systemd.
            yield return new Socket(new SafeSocketHandle(descriptor, ownsHandle: false));
        }
    }
}

/// <summary>
/// Selects the threads that handle requests. With Cassandra, requests run on the threads that read the sockets. Each step takes
/// microseconds and never blocks, so waking another thread would cost more. The embedded store reads from disk, so its requests run on the
/// thread pool. docs/internals/decisions/threads.md.
/// </summary>
internal static class SocketThreading
{
    /// <summary>Whether a request is handled on the thread that received it.</summary>
    public static bool Handle(HoldfastOptions options) => options.Storage.Engine == StorageEngine.Cassandra;

    /// <summary>
    /// Sets options that the runtime reads only once. Call this before the first socket and the first thread of the pool are created. A
    /// later call does not change the threads, and requests are only slower.
    /// </summary>
    public static void Choose(HoldfastOptions options)
    {
        if (!Handle(options))
        {
            return;
        }

        // Half of the processors read the sockets and handle the requests. The other half is for the garbage collector and the thread pool.
        Prefer("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", 1);
        Prefer("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", (Environment.ProcessorCount + 1) / 2);

        // The thread pool gets little work, so its threads must not spin while they wait.
        AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", 0);
    }

    /// <summary>These options can only be set by environment variables. A value from the operator has priority.</summary>
    private static void Prefer(string variable, int value)
    {
        if (Environment.GetEnvironmentVariable(variable) is null)
        {
            Environment.SetEnvironmentVariable(variable, value.ToString(CultureInfo.InvariantCulture));
        }
    }
}

using System.Net;
using System.Net.Sockets;
using Holdfast.Access;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Protocols.Redis.Sentinel;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Holdfast.Hosting;

/// <summary>Where an instance or a proxy listens for Redis clients: ports, their Sentinel ports, and a Unix socket. Each is optional.</summary>
internal sealed class RedisListeners
{
    private readonly RedisOptions _options;
    private readonly ConnectionLimits _limits;
    private readonly TimeProvider _time;
    private readonly List<ClientPort> _ports = [];
    private readonly List<Sentinel> _sentinels = [];
    private readonly UnixDomainSocketEndPoint? _socket;

    /// <param name="certificate">Null without TLS. The Unix socket never has it.</param>
    public RedisListeners(RedisOptions options, ServerCertificate? certificate, ConnectionLimits limits, TimeProvider time)
    {
        (_options, _limits, _time) = (options, limits, time);
        _socket = options.Socket is { } path ? new(path) : null;
        AddPort(options.ListenPort, options.SentinelPort, options.TlsPort is null ? certificate : null);
        AddPort(options.TlsPort, options.SentinelTlsPort, certificate);
    }

    /// <summary>Also the Sentinel ports.</summary>
    public IEnumerable<ClientPort> Ports => _ports.Concat(_sentinels.Select(sentinel => sentinel.Port));

    /// <summary>The addresses of the configuration. Reading them first resolves the names, and prepares the socket's folder.</summary>
    public IReadOnlyList<EndPoint> Wanted => field ??= Prepare();

    /// <summary>Where sessions are served, with the real ports; known once the server has started.</summary>
    public IEnumerable<EndPoint> EndPoints => WithSocket(_ports.SelectMany(port => port.Shown));

    /// <summary>Every address that is bound, also for Sentinel clients.</summary>
    public IEnumerable<EndPoint> Bound => WithSocket(Ports.SelectMany(port => port.EndPoints));

    /// <summary><see cref="EndPoints"/> for people, <c>redis.listen_port</c> first.</summary>
    public IReadOnlyList<Uri> Addresses =>
        [
            .. from port in _ports
            from address in port.Shown
            select new Uri($"{(port.Certificate is null ? "redis" : "rediss")}://{address}"),
            .. WithSocket([]).Select(socket => new Uri($"unix://{Path.GetFullPath($"{socket}")}")),
        ];

    /// <summary>The first address for Sentinel clients, or null; known once the server has started.</summary>
    public IPEndPoint? SentinelEndPoint => _sentinels.SelectMany(sentinel => sentinel.Port.EndPoints).FirstOrDefault();

    /// <summary>Whether an address that Kestrel is about to bind is one of these.</summary>
    public bool Includes(EndPoint address) => Wanted.Contains(address, ReferenceEqualityComparer.Instance);

    /// <inheritdoc cref="ClientPort.ReadUsage(IReadOnlyList{ClientPort})"/>
    public List<Usage> ReadUsage() =>
        [.. ClientPort.ReadUsage(_ports), .. ClientPort.ReadUsage(_sentinels.ConvertAll(sentinel => sentinel.Port))];

    public void AddTo(KestrelServerOptions kestrel, Func<ClientConnection, Task> serve)
    {
        _ports.ForEach(port => port.AddTo(kestrel, listen => Run(listen, ServeUntilIdleAsync, port.Certificate)));
        if (_socket is not null)
        {
            kestrel.Listen(_socket, listen => Run(listen, ServeUntilIdleAsync, certificate: null));
        }

        _sentinels.ForEach(one => one.Port.AddTo(kestrel, listen => Run(listen, one.ServeAsync, one.Port.Certificate)));

        Task ServeUntilIdleAsync(ClientConnection connection)
        {
            connection.StopWhenIdle(_options.IdleTimeout);
            return serve(connection);
        }
    }

    /// <summary>Begins to answer on the Sentinel ports. Clients that have connected already have waited for this.</summary>
    /// <param name="canServe">Whether clients should come to this server now.</param>
    public void OpenSentinel(Func<ValueTask<bool>> canServe, Refusals refusals, ILogger logger)
    {
        foreach (var sentinel in _sentinels)
        {
            sentinel.Opened.SetResult(
                new(_options, sentinel.Primary.Number, canServe, refusals)
                {
                    IsOfTlsPort = _options.TlsPort is not null && sentinel.Primary == _ports[^1],
                }
            );
            logger.SentinelServing(_options.SentinelName, sentinel.Port.EndPoints[0]);
        }
    }

    /// <summary>Binds the Unix socket. Returns null for any other address.</summary>
    public Socket? BindSocketFile(EndPoint address) =>
        ReferenceEquals(address, _socket) ? RedisSocketFile.Bind(_socket, _options) : null;

    private void AddPort(int? number, int? sentinel, ServerCertificate? certificate)
    {
        if (number is null)
        {
            return;
        }

        _ports.Add(new("Redis", _options.ListenAddress, number.Value, certificate, _time));
        if (sentinel is not null)
        {
            _sentinels.Add(new(new("Sentinel", _options.ListenAddress, sentinel.Value, certificate, _time), _ports[^1]));
        }
    }

    private List<EndPoint> Prepare()
    {
        List<EndPoint> wanted = [.. WithSocket(Ports.SelectMany(port => port.Wanted))];
        if (_options.Socket is { } path)
        {
            RedisSocketFile.PrepareFolder(path);
        }

        return wanted;
    }

    private IEnumerable<EndPoint> WithSocket(IEnumerable<EndPoint> ports) => _socket is null ? ports : ports.Append(_socket);

    private void Run(ListenOptions listen, Func<ClientConnection, Task> serve, ServerCertificate? certificate)
    {
        listen.Use(_limits.Count);
        TrunkedLinks links = new(serve, _limits, _time, listen.ApplicationServices.GetRequiredService<ILogger<TrunkedLinks>>());
        listen.Run(BareConnection.OpenStream(serve, certificate, _time, links).Invoke);
    }

    /// <param name="Primary">The port that it names.</param>
    private sealed record Sentinel(ClientPort Port, ClientPort Primary)
    {
        public TaskCompletionSource<SentinelPort> Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task ServeAsync(ClientConnection connection) =>
            await (await Opened.Task.WaitAsync(connection.Wire.Stopping)).ServeAsync(connection);
    }
}

using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Limiting;
using Holdfast.Redis.Sentinel;
using Holdfast.Resp.Connections;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Holdfast.Hosting;

/// <summary>Where an instance or a proxy listens for Redis clients: a port, a Unix socket, and the Sentinel port. Each is optional.</summary>
/// <param name="certificate">Null without TLS. The Unix socket never has it.</param>
internal sealed class RedisListeners(
    RedisOptions options,
    ServerCertificate? certificate,
    ConnectionLimits limits,
    TimeProvider time
)
{
    private readonly List<ListenOptions> _listeners = [];
    private readonly TaskCompletionSource<SentinelPort> _sentinelPort = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ListenOptions? _sentinel;

    /// <summary>The addresses of the configuration, the Sentinel port last. Reading them first resolves the name, and prepares the socket's folder.</summary>
    public IReadOnlyList<EndPoint> Wanted => field ??= [.. Prepare()];

    /// <summary>Where sessions are served, with the real port; known once the server has started.</summary>
    public IEnumerable<EndPoint> EndPoints => _listeners.Select(listen => listen.EndPoint);

    /// <summary><see cref="EndPoints"/> for people, the port first.</summary>
    public IReadOnlyList<Uri> Addresses =>
        [
            .. EndPoints.Select(address => new Uri(
                address is IPEndPoint
                    ? $"{(certificate is null ? "redis" : "rediss")}://{address}"
                    : $"unix://{Path.GetFullPath($"{address}")}"
            )),
        ];

    /// <summary>Null without <c>redis.sentinel_port</c>; known once the server has started.</summary>
    public IPEndPoint? SentinelEndPoint => _sentinel?.IPEndPoint;

    /// <summary>Whether an address that Kestrel is about to bind is one of these.</summary>
    public bool Includes(EndPoint address) => Wanted.Contains(address, ReferenceEqualityComparer.Instance);

    public void AddTo(KestrelServerOptions kestrel, Func<ClientConnection, Task> serve)
    {
        var forSessions = options.SentinelPort is null ? Wanted.Count : Wanted.Count - 1;
        _listeners.AddRange(Wanted.Take(forSessions).Select(address => Listen(kestrel, address, serve)));
        _sentinel = options.SentinelPort is null ? null : Listen(kestrel, Wanted[^1], ServeSentinelAsync);
    }

    /// <summary>Begins to answer on the Sentinel port, if there is one. Clients that have connected already have waited for this.</summary>
    /// <param name="canServe">Whether clients should come to this server now.</param>
    public void OpenSentinel(Func<ValueTask<bool>> canServe, Refusals refusals, ILogger logger)
    {
        if (SentinelEndPoint is { } address)
        {
            _sentinelPort.SetResult(new(options, _listeners[0].IPEndPoint!.Port, canServe, refusals));
            logger.SentinelServing(options.SentinelName, address);
        }
    }

    /// <summary>Binds the Unix socket. Returns null for any other address.</summary>
    public Socket? BindSocketFile(EndPoint address) =>
        address is UnixDomainSocketEndPoint path && Includes(path) ? RedisSocketFile.Bind(path, options) : null;

    private IEnumerable<EndPoint> Prepare()
    {
        if (options.ListenPort is { } port)
        {
            yield return ListenAddress.Resolve(options.ListenAddress, port);
        }

        if (options.Socket is { } path)
        {
            RedisSocketFile.PrepareFolder(path);
            yield return new UnixDomainSocketEndPoint(path);
        }

        if (options.SentinelPort is { } sentinel)
        {
            yield return ListenAddress.Resolve(options.ListenAddress, sentinel);
        }
    }

    private async Task ServeSentinelAsync(ClientConnection connection) =>
        await (await _sentinelPort.Task.WaitAsync(connection.Wire.Stopping)).ServeAsync(connection);

    private ListenOptions Listen(KestrelServerOptions kestrel, EndPoint address, Func<ClientConnection, Task> serve)
    {
        ListenOptions? added = null;
        kestrel.Listen(address, listen =>
        {
            (added = listen).Use(limits.Count);
            listen.Run(BareConnection.OpenStream(serve, address is IPEndPoint ? certificate : null, time).Invoke);
        });
        return added!;
    }
}

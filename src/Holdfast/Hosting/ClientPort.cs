using System.Net;
using System.Net.Sockets;
using Holdfast.Access;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Holdfast.Hosting;

/// <summary>One port for clients, on all addresses of its setting. It counts its connections for the status.</summary>
/// <param name="protocol">For the operator.</param>
/// <param name="number">0 for any free one, which all addresses then share.</param>
/// <param name="certificate">Null without TLS.</param>
internal sealed class ClientPort(string protocol, string hosts, int number, ServerCertificate? certificate, TimeProvider time)
{
    private readonly List<IPEndPoint> _bound = [];
    private readonly LastUse _last = new(time);
    private int _connections;

    public ServerCertificate? Certificate => certificate;

    /// <summary>The addresses of the configuration. Reading them first resolves the names.</summary>
    public IReadOnlyList<IPEndPoint> Wanted => field ??= [.. ListenAddress.ListEndPoints(hosts, Number)];

    /// <summary>With the real port; known once the server has started.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => _bound;

    /// <summary><see cref="EndPoints"/> for people, who need only one address of <c>localhost</c>.</summary>
    public IEnumerable<IPEndPoint> Shown =>
        _bound.Where(address => !IsOptional(address) || hosts.Contains("::1", StringComparison.Ordinal));

    /// <summary>The real number, once the first address is bound.</summary>
    public int Number { get; private set; } = number;

    /// <summary>The usage of a plain port and of the TLS port beside it. Returns none if there is only one port.</summary>
    public static IEnumerable<Usage> ReadUsage(IReadOnlyList<ClientPort> ports) =>
        ports.Count > 1 ? ports.Select(port => port.ReadUsage()) : [];

    /// <summary>Whether an address that Kestrel is about to bind is one of these.</summary>
    public bool Includes(EndPoint address) => Wanted.Contains(address, ReferenceEqualityComparer.Instance);

    public void AddTo(KestrelServerOptions kestrel, Action<ListenOptions> configure)
    {
        foreach (var address in Wanted)
        {
            kestrel.Listen(address, listen =>
            {
                listen.Use(next => connection => CountAsync(connection, next));
                configure(listen);
            });
        }
    }

    /// <summary>Binds one of <see cref="Wanted"/>. Kestrel binds them in their order. Returns null if the port does without the address.</summary>
    public async ValueTask<IConnectionListener?> TryBindAsync(
        IPEndPoint address,
        IConnectionListenerFactory sockets,
        ILogger logger,
        CancellationToken cancellationToken
    )
    {
        try
        {
            address.Port = Number; // in place, because the other factories know a listener by this object
            var listener = await sockets.BindAsync(address, cancellationToken);
            _bound.Add((IPEndPoint)listener.EndPoint);
            Number = _bound[0].Port;
            return listener;
        }
        catch (AddressInUseException) when (IsOptional(address))
        {
            logger.LoopbackTaken(address);
        }
        catch (SocketException failure) when (IsOptional(address))
        {
            logger.LoopbackMissing(address, failure.Message);
        }

        return null;
    }

    /// <summary>The same configuration must start on machines with and without IPv6.</summary>
    private bool IsOptional(IPEndPoint address) => Wanted.Count > 1 && address.Address.Equals(IPAddress.IPv6Loopback);

    private Usage ReadUsage() =>
        _last.ToUsage($"{protocol} port {Number} ({(certificate is null ? "plain" : "TLS")})", Volatile.Read(ref _connections));

    private async Task CountAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        _last.Note((connection.RemoteEndPoint as IPEndPoint)?.Address);
        Interlocked.Increment(ref _connections);
        try
        {
            await next(connection);
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
        }
    }
}

/// <summary>The log lines of a <see cref="ClientPort"/>.</summary>
internal static partial class ClientPortLog
{
    [LoggerMessage(
        821,
        LogLevel.Warning,
        "Another program listens on {Address}, so clients of 'localhost' may reach it instead. Stop it and restart Holdfast, or give the clients 127.0.0.1"
    )]
    public static partial void LoopbackTaken(this ILogger logger, IPEndPoint address);

    [LoggerMessage(822, LogLevel.Information, "Not listening on {Address}, because IPv6 is not available: {Reason}")]
    public static partial void LoopbackMissing(this ILogger logger, IPEndPoint address, string reason);
}

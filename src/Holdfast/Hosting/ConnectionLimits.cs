using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Storage.Systems;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Hosting;

/// <summary>Keeps the open connections of one listener within <c>max_connections</c> and <c>max_connections_per_client</c>.</summary>
/// <remarks>
/// Connections are refused where they are accepted. Kestrel's own limit first queues them. A client that connects faster than the queue empties
/// would use up the files that this process may open, and .NET ends a process that can open no file.
/// </remarks>
/// <param name="limits">May be lowered until the listener is bound.</param>
/// <param name="counted">Where refusals are counted and reported; null for nowhere.</param>
internal sealed class ConnectionLimits(LimitsOptions limits, TimeProvider time, Func<(Limits Limits, Refusals Refusals)?> counted)
{
    private static readonly TimeSpan s_lately = TimeSpan.FromSeconds(15);

    private readonly Dictionary<IPAddress, int> _clients = [];
    private readonly Dictionary<ConnectionLogin, IPAddress?> _logins = [];
    private long? _refusedAt;
    private int _open;

    /// <summary>True when each answer closes its connection, so that clients leave.</summary>
    public bool IsDraining { get; set; }

    /// <summary>Operators need few connections. With more, a local program could use up the open files that sessions need.</summary>
    public static ConnectionLimits ForOperators(TimeProvider time) => new(new() { MaxConnections = 100, MaxConnectionsPerClient = 100 }, time, () => null);

    /// <summary>The next connection within the limits; null when the listener has stopped.</summary>
    public async ValueTask<ConnectionContext?> AcceptAsync(IConnectionListener listener, CancellationToken cancellationToken)
    {
        while (await listener.AcceptAsync(cancellationToken) is { } connection)
        {
            if (TryAdd(ClientOf(connection)))
            {
                return connection;
            }

            await connection.DisposeAsync();
        }

        return null;
    }

    /// <summary>A connection middleware that counts the connection until it ends.</summary>
    public ConnectionDelegate Count(ConnectionDelegate next) => async connection =>
    {
        ConnectionLogin login = new();
        connection.Features.Set(login);
        lock (_clients)
        {
            _logins[login] = ClientOf(connection);
        }

        try
        {
            await next(connection);
        }
        finally
        {
            Remove(login);
        }
    };

    /// <summary>As <see cref="Count"/>, for a listener that does not accept through <see cref="AcceptAsync"/>.</summary>
    public ConnectionDelegate AdmitAndCount(ConnectionDelegate next) =>
        connection => TryAdd(ClientOf(connection)) ? Count(next)(connection) : Task.CompletedTask;

    /// <summary>Returns null while new clients can connect.</summary>
    /// <param name="needsLogin">False if everybody may do everything.</param>
    public Lockout? FindLockout(bool needsLogin)
    {
        KeyValuePair<ConnectionLogin, IPAddress?>[] open;
        bool hasRefusedLately;
        lock (_clients)
        {
            hasRefusedLately = _refusedAt is { } at && time.GetElapsedTime(at) < s_lately;
            if (!hasRefusedLately && _open < limits.MaxConnections && !_clients.ContainsValue(limits.MaxConnectionsPerClient))
            {
                return null;
            }

            open = [.. _logins];
        }

        return Lockout.Find(Array.ConvertAll(open, one => (one.Value, !needsLogin || one.Key.IsComplete?.Invoke() is true)), limits, hasRefusedLately);
    }

    /// <summary>
    /// At the end of a drain, some clients have just connected or are about to send their next request. This waits as long as connections
    /// end, so that these clients get their answer. Idle connections are not waited for.
    /// </summary>
    public async Task WaitForLeavingClientsAsync(CancellationToken cancellationToken)
    {
        for (var unchanged = 0; IsDraining && Volatile.Read(ref _open) > 0 && unchanged < 2 && !cancellationToken.IsCancellationRequested;)
        {
            var before = Volatile.Read(ref _open);
            await Task.Delay(TimeSpan.FromMilliseconds(50), time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            unchanged = Volatile.Read(ref _open) < before ? 0 : unchanged + 1;
        }
    }

    /// <summary>Null for a connection without an address, as on a Unix socket. The same IPv4 client has one address on all listeners.</summary>
    private static IPAddress? ClientOf(ConnectionContext connection) => connection.RemoteEndPoint is not IPEndPoint { Address: var address }
        ? null
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Counts a connection, or else its refusal.</summary>
    private bool TryAdd(IPAddress? client)
    {
        lock (_clients)
        {
            if (_open >= limits.MaxConnections)
            {
                Refuse(client, all => all.Connections);
                return false;
            }

            if (client is not null)
            {
                var count = _clients.GetValueOrDefault(client);
                if (count >= limits.MaxConnectionsPerClient)
                {
                    Refuse(client, all => all.ConnectionsPerClient);
                    return false;
                }

                _clients[client] = count + 1;
            }

            _open++;
            return true;
        }
    }

    private void Refuse(IPAddress? client, Func<Limits, Limit> choose)
    {
        _refusedAt = time.GetTimestamp();
        if (counted() is var (all, refusals))
        {
            var limit = choose(all);
            limit.CountRefusal();
            refusals.Report(limit.Refusal, Refusals.NameOf(client));
        }
    }

    private void Remove(ConnectionLogin login)
    {
        lock (_clients)
        {
            _open--;
            _logins.Remove(login, out var client);
            if (client is not null && --_clients[client] == 0)
            {
                _clients.Remove(client);
            }
        }
    }
}

/// <summary>Kestrel's sockets, which accept connections within each listener's <see cref="ConnectionLimits"/>.</summary>
internal sealed class LimitedSockets(IConnectionListenerFactory sockets, Func<EndPoint, ConnectionLimits> limitsOf)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>Kestrel has another factory for the named pipes of Windows.</summary>
    public bool CanBind(EndPoint endpoint) => endpoint is not NamedPipeEndPoint;

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), limitsOf(endpoint));

    private sealed class Listener(IConnectionListener inner, ConnectionLimits limits) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) => limits.AcceptAsync(inner, cancellationToken);

        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            await inner.UnbindAsync(cancellationToken);
            await limits.WaitForLeavingClientsAsync(cancellationToken);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}

/// <summary>Keeps client connections from using up the files that this process may have open.</summary>
internal static class OpenFileLimit
{
    /// <summary>RocksDB keeps up to 1,024 files open; .NET, the logs, operators and the cluster need some hundred.</summary>
    private const int Reserved = 1024 + 512;

    /// <summary>How the names of the assemblies begin that handle requests.</summary>
    private static readonly string[] s_handling = ["Holdfast", "Microsoft.AspNetCore.Http", "Microsoft.AspNetCore.Server.Kestrel.Core"];
    private static readonly string[] s_parts = ["Holdfast.Storage", "Holdfast.Core", "Holdfast.Engines", "Holdfast.Protocols", "Holdfast.Proxy"];

    /// <summary>Lowers <c>limits.max_connections</c> if the limit of open files (<c>ulimit -n</c>) is too low for it, and logs that.</summary>
    public static void Apply(LimitsOptions limits, ILogger logger, int filesPerConnection = 1)
    {
        if (Platform.Current.ReadOpenFileLimit() is { } openFiles && Math.Max(1, Room(openFiles) / filesPerConnection) is var room && room < limits.MaxConnections)
        {
            logger.ConnectionsLowered(room, limits.MaxConnections, openFiles);
            limits.MaxConnectionsPerClient = Math.Max(1, (int)((long)limits.MaxConnectionsPerClient * room / limits.MaxConnections));
            limits.MaxConnections = room;
        }
    }

    /// <summary>Connections that leave enough files for everything else.</summary>
    public static int Room(int openFiles) => Math.Max(1, Math.Max(openFiles - Reserved, openFiles / 2));

    /// <summary>
    /// Loads the assemblies that requests need. If the first request loaded them while no file could be opened, .NET would remember the
    /// failure, and all later requests would fail too.
    /// </summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A native program has no assemblies to load.")]
    public static void LoadAssemblies()
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return;
        }

        // First the parts of the program, so that the references of each part are found below.
        foreach (var part in s_parts)
        {
            Assembly.Load(part);
        }

        var handling = AppDomain.CurrentDomain.GetAssemblies().Where(
            assembly => s_handling.Any(prefix => assembly.GetName().Name!.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)));
        foreach (var reference in handling.SelectMany(assembly => assembly.GetReferencedAssemblies()))
        {
            Assembly.Load(reference);
        }
    }
}

using System.Diagnostics.Metrics;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Operations;
using Holdfast.Protocols.Http;
using Holdfast.Protocols.Redis;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Telemetry;
using Holdfast.Transactions;

namespace Holdfast.Hosting;

/// <summary>
/// Connects HTTP and Redis to one <see cref="SessionService"/>, so that both have the same rules, limits and metrics.
/// </summary>
internal sealed class Doors
{
    /// <param name="access">Null to let everybody do everything.</param>
    /// <param name="backups">Null without <c>backup.path</c>, and on an engine that makes no backups.</param>
    public Doors(
        HoldfastOptions options,
        SessionService service,
        ConnectedClients clients,
        AccessControl? access,
        ServiceHealth health,
        SelfReport report,
        IBackgroundBackups? backups,
        IMeterFactory meters
    )
    {
        (Sessions, Metrics) = (service, new RequestMetrics(meters));
        Http = new SessionEndpoint(
            options.Service,
            options.ServesHttpSessions,
            service,
            service.Time,
            Metrics,
            service.Logger,
            health,
            access
        );
        RedisServer = new(service, clients, health, report, new CommandMetrics(meters)) { Backups = backups };
        Dispatcher commands = new(RedisServer, RedisServer.Metrics, new EquivalentRequests(Metrics), service.Time);
        RedisConnections = new OpenConnections(clients, health, service.Time);
        Redis = (connection, early) => RedisConnection.ServeAsync(commands, access, connection, early ?? Handshake.None);
    }

    public RequestMetrics Metrics { get; }

    public SessionService Sessions { get; }

    public SessionEndpoint Http { get; }

    public RedisServer RedisServer { get; }

    public ServeClient Redis { get; }

    public OpenConnections RedisConnections { get; }
}

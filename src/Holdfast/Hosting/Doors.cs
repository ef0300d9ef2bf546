using System.Diagnostics.Metrics;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Http;
using Holdfast.Messaging;
using Holdfast.Operations;
using Holdfast.Redis;
using Holdfast.Redis.Commands;
using Holdfast.Redis.Proxies;
using Holdfast.Resp.Commands;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions;
using Holdfast.Users;

namespace Holdfast.Hosting;

/// <summary>
/// Connects HTTP and Redis to one <see cref="SessionService"/>, so that both have the same rules, limits and metrics.
/// </summary>
internal sealed class Doors
{
    /// <param name="access">Null to let everybody do everything.</param>
    /// <param name="hasOlderPeer">Null for an instance without peers.</param>
    public Doors(
        HoldfastOptions options,
        IEntryStore store,
        AccessControl? access,
        ServiceHealth health,
        SelfReport report,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger,
        IOldBus? oldBus = null,
        IBackgroundBackups? backups = null,
        Func<bool>? hasOlderPeer = null
    )
    {
        Metrics = new RequestMetrics(meters);
        Users = new(store, options.Sessions, meters, time, logger)
        {
            HasLeftPool = () => health.LeftPool is not null,
            HasOlderPeer = hasOlderPeer,
        };
        SessionService service = new(options.Sessions, store, meters, time, logger, Users)
        {
            HasLeftPool = Users.HasLeftPool,
            NoteServedRead = health.Probe.NoteServedRead,
            OldBus = oldBus,
        };
        (Sessions, Broker) = (service, service.Broker);
        Http = new SessionEndpoint(options.Service, service, time, Metrics, logger, health, access);
        RedisServer redis = new(service, health, report, new CommandMetrics(meters)) { Backups = backups };
        RedisServer = redis;
        Dispatcher commands = new(redis, redis.Metrics, new EquivalentRequests(Metrics), time);
        ReadPasswordUsage = () =>
            access?.ReadPasswordUsage(redis.Clients.WithMonitors.Select(client => client.Login.Credential)) ?? [];
        RedisConnections = new OpenConnections(redis.Clients, health, time);
        Redis = (connection, early) => RedisConnection.ServeAsync(commands, access, connection, early ?? Handshake.None);
    }

    public RequestMetrics Metrics { get; }

    public SessionService Sessions { get; }

    public UserWatch Users { get; }

    public Broker Broker { get; }

    public SessionEndpoint Http { get; }

    public RedisServer RedisServer { get; }

    public ServeClient Redis { get; }

    public Func<List<Usage>> ReadPasswordUsage { get; }

    public OpenConnections RedisConnections { get; }
}

using System.Security.Cryptography;
using Holdfast.Admin;
using Holdfast.Health;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Pages;
using Holdfast.Peers;
using Holdfast.Protocols.Redis.Clients;
using Holdfast.Protocols.Redis.Proxies;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Users;
using Holdfast.Watching;

namespace Holdfast.Hosting;

/// <summary>All parts of a server that need the open store. Each is built from those before it, and none is changed afterwards.</summary>
internal sealed class Instance : IDisposable
{
    private readonly Front _front;
    private readonly SelfReport _report;
    private readonly StoreChecks _checks;
    private readonly Canary? _canary;
    private readonly PageSweeper? _sweeper;

    /// <param name="store">The engine's own. It has Holdfast's records in each phase of a move, while clients use that of the mover.</param>
    /// <exception cref="IOException">A file of <c>move.tls</c> cannot be used.</exception>
    public Instance(Front front, IEntryStore store)
    {
        (_front, Store) = (front, store);
        var (options, engine, listeners) = (front.Options, front.Engine.Capabilities, front.Listeners);
        var (meters, stopping, time, logger) = (front.Host.Meters, front.Host.Stopping, front.Time, front.Logger);

        // The storage
        var roster = engine.IsShared
            ? new(
                OwnRow.Create(
                    options,
                    listeners.EndPointForPeers,
                    listeners.AdminEndPoint,
                    front.Started,
                    store.Capabilities.KeyNames?.Secrets
                )
            )
            : Roster.Alone;
        var intake = Intake.Of(options.Limits, options.Redis, store.WhyUnsupported) with
        {
            Recognizer = options.Sessions.Recognizer,
        };
        Mover = new(options.Move, intake, store, roster, time, logger);
        ProbeRead? routed = options.Move.From is null ? null : new(Mover.Store, Mover.ProbeKey, time, logger, stopping);
        StorageProbe probe = new(store, () => Mover.Health, engine.IsShared, routed, time, logger, stopping);
        if (engine.IsShared)
        {
            front.Depooling.UseStorage(store, $"{Environment.MachineName}:{options.Service.ListenPort}", time);
        }

        Health = new(options.RequireBackend, front.Depooling, probe, logger);
        Names = NameUpkeep.For(store.Capabilities, roster.ReadRows, time, logger);
        Secrets = SecretUpkeep.For(store, options.Sessions.Recognizer, roster, time);
        _sweeper = PageSweeper.For(store, time, logger);
        _checks = ChecksOf(front, store);
        _canary = options.CanaryInterval > TimeSpan.Zero ? new(_checks) : null;

        // The rules
        Users = new(Mover.Store, options.Sessions, () => Health.LeftPool is not null, roster, meters, time, logger);
        SessionService service = new(options.Sessions, Mover.Store, Health, roster, Users, Mover.OldBus, meters, time, logger);
        Counter = new(service, _sweeper);

        // The clients, the peers and the proxies
        ConnectedClients connected = new();
        Clients = new(service, Users, Health, connected, front.Access, _canary, () =>
            listeners.FindLockout(front.Access is not null)
        )
        {
            Secrets = Secrets,
        };
        Peers = engine.IsShared
            ? new(roster, options.LeavesPool, Mover.Store, Health, () => Clients.FindFailures().Any(), meters, time, logger)
            : null;
        Func<ListedIds>? readIds = engine.IsShared ? () => roster.ReadIds(store.NowMs) : null;
        _report = new(store, Health, readIds, Clients.ReadForProxies, time, logger, stopping);
        Doors = new(options, service, connected, front.Access, Health, _report, engine.Backup?.Background, meters);

        // The operators
        History = new(Doors.Metrics.ReadTotals, () => engine.Hosts?.ReadStates() ?? [], Users.Read, time);
        ServiceMetrics.Register(meters, Health, front.Host.Log, listeners.Certificate, engine.ReadExpiries);
        SessionMetrics.Register(meters, Counter);
    }

    /// <summary>The engine's own.</summary>
    public IEntryStore Store { get; }

    public Mover Mover { get; }

    public ServiceHealth Health { get; }

    /// <summary>Null without listing.</summary>
    public NameUpkeep? Names { get; }

    /// <summary>Null for a store that does not encrypt.</summary>
    public SecretUpkeep? Secrets { get; }

    public UserWatch Users { get; }

    public SessionCounter Counter { get; }

    public ClientHealth Clients { get; }

    /// <summary>Null for an engine that has only one instance.</summary>
    public PeerWatch? Peers { get; }

    public Doors Doors { get; }

    public StatusHistory History { get; }

    /// <summary>Starts all background tasks of an instance. Each name is a label of <c>holdfast_background_failures_total</c>.</summary>
    public void StartBackgroundTasks()
    {
        var (host, sessions, second) = (_front.Host, Doors.Sessions, TimeSpan.FromSeconds(1));
        host.Run(Mover.Loops());
        host.Run(Mover.LoopsOfMoveOut(sessions.Broker), after: Mover.MoveOutBegun);
        host.Run("readiness", Health.WatchAsync);
        host.Repeat("metrics", second, Doors.Metrics.Flush);
        host.Repeat("prefixes", second, sessions.Prefixes.Collect);
        host.Run("history", History.RunAsync);
        host.Run("files", _front.Files.RunAsync);
        host.Run("connections", Doors.RedisConnections.WatchAsync);
        host.Run("logouts", Doors.RedisServer.LeftLogouts.RunAsync);
        host.Repeat("tombstones", second, sessions.Tombstones.Unsaved.SaveAsync);
        host.Run("user index", new IndexUpkeep(sessions.UserIndex, _front.Time).RunAsync);
        host.Run("user index gaps", new CompletenessWatch(sessions.UserIndex, _front.Time).RunAsync);
        host.Run(sessions.Broker.Loops());
        host.Run(Users.Loops());
        host.Run(Peers?.Loops() ?? []);
        host.Run(Names?.Loops() ?? []);
        host.Run(Secrets?.Loops() ?? []);
        host.Run(_sweeper?.Loops(host.Meters) ?? []);
        if (_canary is not null)
        {
            host.Run("canaries", _canary.RunAsync);
        }

        if (_front.Options.SentinelInterval is { Ticks: > 0 } interval)
        {
            host.Run("sentinels", new SentinelSessions(Store, _checks with { Interval = interval }).RunAsync);
        }

        if (_front.Engine.Capabilities.Backup?.ScheduleLoop is { } backups)
        {
            host.Run("backups", backups);
        }
    }

    /// <summary>Call this after the background tasks have ended. Afterwards the store may close.</summary>
    public async Task LeaveStoreAsync()
    {
        await _report.FindingId;
        await Mover.DisposeAsync();
    }

    public void Dispose() => Peers?.Dispose();

    /// <summary>For the loops that check the store with test entries.</summary>
    private static StoreChecks ChecksOf(Front front, IEntryStore store)
    {
        // Without hosts, the label 'coordinator' of the canary's metrics has this one value.
        Func<IReadOnlyList<(string, IEntryStore)>> coordinators = front.Engine.Capabilities.Hosts is { } hosts
            ? hosts.ThroughEach
            : () => [("embedded", store)];
        CheckKeys keys = new(Convert.ToHexString(RandomNumberGenerator.GetBytes(8)));
        return new(front.Options.CanaryInterval, coordinators, keys, front.Host.Meters, front.Time, front.Logger);
    }
}

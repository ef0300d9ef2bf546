using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Hosting.Reloading;
using Holdfast.Http;
using Holdfast.Move;
using Holdfast.Naming;
using Holdfast.Pages;
using Holdfast.Peers;
using Holdfast.Redis.Proxies;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>
/// The running service: an open store, and Kestrel on the main and the admin address. This folder contains the start, the setup of Kestrel,
/// and the shutdown.
/// </summary>
internal sealed class HoldfastServer : IAsyncDisposable
{
    private readonly HoldfastOptions _options;
    private readonly IEngine _engine;
    private readonly TimeProvider _time;
    private readonly IReadOnlyList<AdminEndpoint> _adminEndpoints;
    private readonly FileWatch _files;
    private readonly AccessControl? _access;
    private readonly KestrelConfiguration _kestrel;
    private readonly ServerHost _host;
    private readonly ILogger _logger;
    private readonly DateTimeOffset _started;
    private readonly Depooling _depooling;
    private readonly ServiceHealth _health;
    private readonly ServiceEndpoints _endpoints;
    private readonly RequestGate _gate;
    private IEntryStore? _store;
    private Mover? _mover;
    private Canary? _canary;
    private PeerWatch? _peers;
    private NameUpkeep? _names;
    private SelfReport? _report;

    /// <param name="engine">Opens the store, once at start. <see cref="StartAsync"/> does not catch its exceptions. The
    /// server closes the store.</param>
    /// <param name="logOutput">The output for the log; null for standard output.</param>
    public HoldfastServer(
        HoldfastOptions options,
        IEngine engine,
        TimeProvider time,
        IReadOnlyList<AdminEndpoint>? adminEndpoints = null,
        Stream? logOutput = null)
    {
        _options = options;
        _engine = engine;
        _time = time;
        _adminEndpoints = adminEndpoints ?? [];
        _files = new FileWatch(time);
        WatchFiles();
        _access = AccessControl.Create(options.Access, time);
        _kestrel = new KestrelConfiguration(options, time);
        _host = new ServerHost(options, _kestrel, time, logOutput);
        _logger = _host.Logger;
        _started = time.GetUtcNow();
        _depooling = new Depooling(Path.Combine(options.Admin.StateFolder, $"holdfast-depooled-{options.Service.ListenPort}"));
        _health = new ServiceHealth(options.RequireBackend, _depooling, time, _logger);
        _endpoints = new ServiceEndpoints(options, _health, _depooling, context => _kestrel.IsAdmin(context));
        _gate = new RequestGate(options.Admin, options.Limits.ClientTimeout, _endpoints, _health, _kestrel.IsAdmin, time);
    }

    /// <summary>Where sessions are served, with the real port and without a path: over HTTP, unless that is off. Known once started.</summary>
    public Uri Address => _kestrel.HttpAddress ?? RedisAddress!;

    /// <inheritdoc cref="KestrelConfiguration.HttpAddresses"/>
    public IEnumerable<Uri> HttpAddresses => _kestrel.HttpAddresses;

    /// <summary>Where the admin port is; null if another program uses it. Known once started.</summary>
    public Uri? AdminAddress => _kestrel.AdminAddress;

    /// <inheritdoc cref="RedisListeners.Addresses"/>
    public IReadOnlyList<Uri> RedisAddresses => _kestrel.Redis.Addresses;

    /// <summary>The first of <see cref="RedisAddresses"/>; null if Redis clients are not served.</summary>
    public Uri? RedisAddress => RedisAddresses is [var first, ..] ? first : null;

    /// <inheritdoc cref="RedisListeners.SentinelEndPoint"/>
    public IPEndPoint? SentinelAddress => _kestrel.Redis.SentinelEndPoint;

    /// <summary>Reads the configuration again, for <see cref="Reload"/>.</summary>
    public Func<LoadedConfiguration>? ReadConfiguration { get; set; }

    /// <summary>The state of a move in sentences; null without one. Known once started.</summary>
    public string? MoveSummary => _mover?.Describe() is { IsShown: true } move ? move.Summary : null;

    /// <summary>Binds the ports, opens the store, and serves.</summary>
    /// <remarks>
    /// The ports are bound first, because a start that fails on a used port must not leave a new data folder behind. Session requests wait
    /// shortly until the store is open, and then get 503 with <c>Retry-After</c>.
    /// </remarks>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _host.StartAsync(_gate.HandleAsync, filesPerConnection: 1, cancellationToken);
        _kestrel.Problems.ForEach(_logger.NoAdminListener);
        if (_depooling.Current is { } depooled)
        {
            _logger.Depooled(depooled.Reason);
        }

        var meters = _host.Meters;
        _store = _engine.Open(_host.Loggers, meters);
        _kestrel.SocketOpened = () => AdminSocket.Note(_kestrel.SocketPath, _engine.Capabilities.DataFolder, _logger);
        _kestrel.SocketOpened();
        ServiceMetrics.Register(meters, _health, _host.Log, _kestrel.Certificate, _engine.Capabilities.ReadExpiries);

        _options.Move.ReadPassword = _options.ReaderOf("move.password");
        _options.Move.ReadSentinelPassword = _options.ReaderOf("move.sentinel_password");
        PagePolicy? pages = null; // the service needs the mover's store, and exists before the mover copies
        var intake = Intake.Of(_options.Limits, _options.Redis, _store.WhyUnsupported) with { WhyNoNewPages = () => pages!.WhyNoNewPages };
        var mover = _mover = new Mover(_options.Move, intake, _store, _time, _logger);
        _health.Probe.ReadMove = () => mover.Health;
        _health.Probe.Use(_store, _host.Stopping);
        _endpoints.Peers = _peers = _engine.Capabilities.IsShared ? WatchPeers(mover.Store, meters) : null;
        mover.ReadInstances = () =>
            [.. from peer in _peers?.Read() ?? [] select (peer.Row.Id, $"{peer.Row.Machine} ({peer.Row.Address})")];
        _names = NameUpkeep.For(_store.Capabilities, () => _peers is null ? [] : _peers.ReadRows(), _time, _logger);
        var report = _report = new SelfReport(_store, _health, _peers is null ? null : _peers.ReadIds, _time, _logger, _host.Stopping);
        Doors doors = new(
            _options, mover.Store, _access, _health, report, meters, _time, _logger, mover.OldBus, _engine.Capabilities.Backup?.Background,
            hasOlderPeer: _peers is { } peers ? () => peers.Read().Any(peer => !peer.Row.KeepsHistory) : null);
        pages = doors.Sessions.Pages;
        doors.Sessions.Pages.AllPeersReadPages = () => _peers is null || _peers.ReadRows()?.All(row => row.ReadsPages) is true;
        var hosts = _engine.Capabilities.Hosts;
        StatusHistory history = new(doors.Metrics.ReadTotals, () => hosts?.ReadStates() ?? [], doors.Users.Read, _time);
        var sweeper = PageSweeper.For(_store, _time, _logger);
        SessionCounter sessions = new(doors.Sessions, sweeper);
        SessionMetrics.Register(meters, sessions);
        HttpRouter router = new(
            _options.Service, _options.Admin.Only, doors.Http, Operators(sessions), Actions(history, doors, sessions, mover), _kestrel.IsAdmin,
            doors.Sessions.Refusals, _logger);
        _kestrel.Sessions = doors.Sessions;
        _kestrel.ServeRedis(doors.Redis);
        _kestrel.Redis.OpenSentinel(_health.WantsClientsAsync, doors.Sessions.Refusals, _logger);
        _gate.Open(router.HandleAsync);
        _host.NoteServing(_kestrel.EndPoints);
        _logger.Serving(
            _options.Service.ServesHttp ? $"{Address}{_options.Service.BaseUri.TrimStart('/')}" : Address.OriginalString,
            string.Join(' ', new[] { _kestrel.HttpAddress, AdminAddress }.OfType<Uri>().Concat(RedisAddresses).Concat(HttpAddresses.Skip(1))));
        AccessControl.LogCallers(_access, _kestrel.SessionEndPoints, _logger);
        StartBackgroundTasks(_store, mover, doors, history, sweeper);
    }

    /// <summary>Waits up to one second until the storage can serve. Returns the reason if it cannot, or else null.</summary>
    public async Task<string?> FindStorageProblemAsync(CancellationToken cancellationToken)
    {
        for (var i = 0; i < 20 && !_health.IsStorageReady && !cancellationToken.IsCancellationRequested; i++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), _time, CancellationToken.None);
        }

        return _health.StorageProblem;
    }

    /// <summary>Serves until the process gets a signal to stop, and then stops cleanly.</summary>
    /// <param name="signals">Created before the start, so that no signal is missed.</param>
    /// <param name="cancellationToken">Stops the service without a drain.</param>
    public async Task RunAsync(ProcessSignals signals, CancellationToken cancellationToken)
    {
        var drain = await signals.FirstAsync(cancellationToken);
        await LeaveAsync(drain, signals.ForceStop);
    }

    /// <summary>Reloads the certificates, the access file and the password. After an error, the old ones stay in use.</summary>
    public void Reload()
    {
        _logger.Reloading();
        string[] ofEngine = _engine.Capabilities.TlsFiles is { } files ? [files.Section] : [];
        _files.Reload(["tls", "move.tls", .. ofEngine, "access.file"], () =>
        {
            // The configuration can name another password file now.
            if (ReadConfiguration?.Invoke() is { } configuration && ReloadPassword(configuration) is null)
            {
                WatchPasswordFile(configuration.Options.Access is { Password: not null } access ? access.PasswordPath : null);
            }
        });
    }

    /// <summary>
    /// Stops the service. <c>/readyz</c> returns 503 at once. New requests are served until the drain time is over. Running requests then
    /// have the configured time to finish.
    /// </summary>
    /// <param name="drain">False skips the drain.</param>
    /// <param name="forceStop">Ends the drain and aborts running requests.</param>
    public async Task LeaveAsync(bool drain, CancellationToken forceStop)
    {
        if (_health.BeginDraining() && drain)
        {
            await _host.DrainAsync(BeginDrain, forceStop);
        }

        await _host.StopAsync(CloseStoreAsync, forceStop);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await LeaveAsync(drain: false, CancellationToken.None);
        await _host.DisposeAsync();
        _kestrel.CloseUnused();
        _peers?.Dispose();
    }

    /// <summary>All background tasks of an instance. Each name is a label of <c>holdfast_background_failures_total</c>.</summary>
    /// <param name="store">The engine's own, which has Holdfast's records in each phase of a move.</param>
    private void StartBackgroundTasks(IEntryStore store, Mover mover, Doors doors, StatusHistory history, PageSweeper? sweeper)
    {
        _host.Run(mover.Loops());
        _host.Run(mover.LoopsOfMoveOut(doors.Broker), after: mover.MoveOutBegun);
        _host.Run("readiness", _health.WatchAsync);
        _host.Repeat("metrics", TimeSpan.FromSeconds(1), doors.Metrics.Flush);
        _host.Repeat("prefixes", TimeSpan.FromSeconds(1), doors.Sessions.Prefixes.Collect);
        _host.Run("history", history.RunAsync);
        _host.Run("files", _files.RunAsync);
        _host.Run("connections", doors.RedisConnections.WatchAsync);
        _host.Repeat("tombstones", TimeSpan.FromSeconds(1), doors.Sessions.Tombstones.Unsaved.SaveAsync);
        _host.Run(doors.Broker.Loops());
        _host.Run(doors.Users.Loops());
        _host.Run(_peers?.Loops() ?? []);
        _host.Run(_names?.Loops() ?? []);
        _host.Run(sweeper?.Loops(_host.Meters) ?? []);
        _host.Run(StoreChecks(store, _host.Meters));
        _host.Run(BackupLoop());
    }

    private void BeginDrain()
    {
        _kestrel.BeginDraining();
        _gate.BeginDraining();
        _engine.Capabilities.PrepareToStop?.Invoke(_options.Shutdown.Drain);
    }

    private async Task CloseStoreAsync()
    {
        await (_report?.FindingId ?? Task.CompletedTask);
        await (_mover?.DisposeAsync() ?? default);
        if (_store is not null)
        {
            await _engine.CloseAsync();
        }
    }

    private void WatchFiles()
    {
        var service = _options.Service;
        _files.Watch("tls", new([service.TlsCertificatePath, service.TlsKeyPath, service.TlsClientCaPath], () => _kestrel.Certificate?.Reload(_logger)));
        _files.Watch("access.file", new([_options.AccessFile], () => _access!.Reload(_logger)));
        WatchPasswordFile(_options.Access.PasswordPath);
        var move = _options.Move;
        WatchClientTls("move.tls", [move.TlsCaPath, move.TlsCertificatePath, move.TlsKeyPath], () => move.ReadTls().Reload());
        if (_engine.Capabilities.TlsFiles is var (section, paths, reload))
        {
            WatchClientTls(section, paths, reload);
        }
    }

    private void WatchClientTls(string section, string?[] paths, Action reload) =>
        _files.Watch(section, new(paths, () => CertificateReload.Run(reload, _logger)));

    private void WatchPasswordFile(string? path) =>
        _files.Watch("redis.password_file", new([path], () => ReloadPassword(ConfigurationLoader.LoadPasswordFile(path!)), wasRead: true));

    private string? ReloadPassword(LoadedConfiguration configuration) =>
        AccessControl.ReloadPassword(_access, configuration.Options.Access, configuration.Errors, _logger);

    private PeerWatch WatchPeers(IEntryStore entries, IMeterFactory meters)
    {
        var own = OwnRow.Create(_options, _kestrel.EndPointForPeers, _kestrel.AdminEndPoint, _started);
        _health.Probe.ReadForPool(_options.Move.From is null ? null : new(entries, Mover.ProbeKey, _time, _logger, _host.Stopping));
        return new PeerWatch(own, _options.LeavesPool, entries, _health, meters, _time, _logger);
    }

    private IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> BackupLoop() =>
        _engine.Capabilities.Backup?.ScheduleLoop is { } loop ? [("backups", loop)] : [];

    /// <summary>The loops that check the store with test entries.</summary>
    private IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> StoreChecks(IEntryStore store, IMeterFactory meters)
    {
        // Without hosts, the label 'coordinator' of the canary's metrics has this one value.
        Func<IReadOnlyList<(string, IEntryStore)>> coordinators =
            _engine.Capabilities.Hosts is { } hosts ? hosts.ThroughEach : () => [("embedded", store)];
        CheckKeys keys = new(Convert.ToHexString(RandomNumberGenerator.GetBytes(8)));
        StoreChecks checks = new(_options.CanaryInterval, coordinators, keys, meters, _time, _logger);
        if (_options.CanaryInterval > TimeSpan.Zero)
        {
            _canary = new Canary(checks);
            yield return ("canaries", _canary.RunAsync);
        }

        if (_options.SentinelInterval > TimeSpan.Zero)
        {
            yield return ("sentinels", new SentinelSessions(store, checks with { Interval = _options.SentinelInterval }).RunAsync);
        }
    }

    /// <summary>The endpoints of the admin listener, each behind the guard.</summary>
    private IEnumerable<AdminEndpoint> Actions(StatusHistory history, Doors doors, SessionCounter sessions, Mover mover)
    {
        StatusReader reader = new(
            _engine, doors.Sessions, doors.Users, _health, sessions, mover, _peers, _names, () => _canary?.Report() ?? CanaryReport.None,
            () => _kestrel.FindLockout(needsLogin: _access is not null))
        {
            NamesPreviousKey = _options.PreviousListingKeyFile is not null,
            ReadPasswords = doors.ReadPasswordUsage,
            ReadPorts = _kestrel.ReadUsage,
            FindConfigurationProblems = () => _files.Findings.Concat(AccessFindings.Of(_access is { AdmitsNobody: true }, _options)),
        };
        _report!.ClientSource = reader.ReadForProxies;
        _peers?.ReadClientsFail = () => reader.FindClientFailures().Any();
        var status = StatusEndpoints.Create(
            reader,
            () => new InstanceView(Address.ToString(), BuildInfo.Version, _started, _health.IsInUse, _depooling.Current)
            {
                Machine = Environment.MachineName,
                Listeners = [.. HttpAddresses.Select(http => http.ToString()), .. RedisAddresses.Select(redis => redis.OriginalString)],
                LeftPool = _health.LeftPool,
                WaitingCommands = doors.Sessions.Waits.Waiting,
            },
            () => new RequestReport((_time.GetUtcNow() - _started).TotalSeconds, doors.Metrics.ReadCounts())
            {
                Writers = doors.Sessions.Writers.Read(),
                Prefixes = doors.Sessions.Prefixes.ReadRecent(),
                Commands = doors.RedisServer.Metrics.ReadCounts(),
                HttpRequests = doors.Metrics.ReadHttpCounts(),
            },
            _depooling,
            _time,
            _logger);
        AdminGuard guard = new(_options.Admin.ListenAddress, KestrelConfiguration.IsAdminSocket);
        InstanceGuard instanceGuard = new(Address, _kestrel.HttpAddress?.Port ?? _options.Service.ListenPort, _engine.Capabilities.DataFolder?.Folder);
        var endpoints = _adminEndpoints.Concat(status).Concat(SessionsEndpoints.Create(doors.Sessions, doors.Users, sessions, mover)).Concat(MoveEndpoints.Create(mover))
            .Append(ExpireUnlistedEndpoint.Create(doors.Sessions, () => (mover.SwitchedOut.IsCompleted ? _store! : mover.Store).Capabilities, _names));
        return endpoints.Concat(PageEndpoints.Create(StatusEndpoints.StatusPath, history, _host.Events)).Select(instanceGuard.Protect).Select(guard.Protect);
    }

    private Dictionary<string, RequestDelegate> Operators(SessionCounter sessions) => new()
    {
        ["/healthz"] = _endpoints.HealthAsync,
        ["/readyz"] = _endpoints.ReadyAsync,
        ["/metrics"] = SessionMetrics.CountBefore(ScrapeEndpoint.Create(_host.Services, context => _kestrel.IsAdmin(context)), sessions),
        ["/openapi"] = _endpoints.DescriptionAsync,
        ["/openapi.json"] = _endpoints.DescriptionAsJsonAsync,
    };
}

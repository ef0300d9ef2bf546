using System.Net;
using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Hosting.Reloading;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>
/// Starts and stops the service. It binds the ports of its <see cref="Front"/>, opens the store, and then lets an <see cref="Instance"/> serve.
/// </summary>
internal sealed class HoldfastServer : IAsyncDisposable
{
    private readonly HoldfastOptions _options;
    private readonly IEngine _engine;
    private readonly TimeProvider _time;
    private readonly IReadOnlyList<AdminEndpoint> _adminEndpoints;
    private readonly Func<LoadedConfiguration?>? _readConfiguration;
    private readonly FileWatch _files;
    private readonly AccessControl? _access;
    private readonly KestrelConfiguration _kestrel;
    private readonly ServerHost _host;
    private readonly ILogger _logger;
    private readonly Front _front;
    private readonly RequestGate _gate;
    private bool _isStoreOpen;

    /// <summary>Null until the store is open.</summary>
    private Instance? _instance;

    /// <param name="engine">Opens the store, once at start. <see cref="StartAsync"/> does not catch its exceptions. The
    /// server closes the store.</param>
    /// <param name="logOutput">The output for the log; null for standard output.</param>
    /// <param name="readConfiguration">Reads the configuration again, for <see cref="Reload"/>; null if it has no source.</param>
    public HoldfastServer(
        HoldfastOptions options,
        IEngine engine,
        TimeProvider time,
        IReadOnlyList<AdminEndpoint>? adminEndpoints = null,
        Stream? logOutput = null,
        Func<LoadedConfiguration?>? readConfiguration = null
    )
    {
        _options = options;
        _engine = engine;
        _time = time;
        _adminEndpoints = adminEndpoints ?? [];
        _readConfiguration = readConfiguration;
        _files = new FileWatch(time);
        WatchFiles();
        _access = AccessControl.Create(options.Access, time);
        _kestrel = new KestrelConfiguration(options, time);
        _host = new ServerHost(options, _kestrel, time, logOutput);
        _logger = _host.Logger;
        Depooling depooling = new(Path.Combine(options.Admin.StateFolder, $"holdfast-depooled-{options.Service.ListenPort}"));
        _front = new(options, engine, _kestrel, _host, _access, depooling, _files, time);
        ServiceEndpoints whileOpening = new(options, health: null, peers: null, depooling, _kestrel.IsAdmin);
        _gate = new RequestGate(options.Admin, options.Limits.ClientTimeout, whileOpening, _kestrel.IsAdmin, time);
    }

    /// <inheritdoc cref="Front.Address"/>
    public Uri Address => _front.Address;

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

    /// <summary>The state of a move in sentences; null without one. Known once started.</summary>
    public string? MoveSummary => _instance?.Mover.Describe() is { IsShown: true } move ? move.Summary : null;

    /// <summary>Binds the ports, opens the store, and serves.</summary>
    /// <remarks>
    /// The ports are bound first, because a start that fails on a used port must not leave a new data folder behind. Session requests wait
    /// shortly until the store is open, and then get 503 with <c>Retry-After</c>.
    /// </remarks>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _host.StartAsync(_gate.HandleAsync, filesPerConnection: 1, cancellationToken);
        _kestrel.Problems.ForEach(_logger.NoAdminListener);
        if (_front.Depooling.Current is { } depooled)
        {
            _logger.Depooled(depooled.Reason);
        }

        var store = _engine.Open(_host.Loggers, _host.Meters);
        _isStoreOpen = true;
        await new StorageChange(_options, _engine, store, _time).CheckAsync(cancellationToken);
        _ = NoteAdminSocketAsync();
        var instance = _instance = new(_front, store);
        var router = new HttpRoutes(_front, instance).CreateRouter(_adminEndpoints);
        _kestrel.Open(instance.Doors);
        _kestrel.Redis.OpenSentinel(instance.Health.WantsClientsAsync, instance.Doors.Sessions.Refusals, _logger);
        _gate.Open(router.HandleAsync, instance.Health);
        _host.NoteServing(_kestrel.EndPoints);
        _logger.Serving(
            _options.ServesHttpSessions
                ? $"{Address}{_options.Service.BaseUri.TrimStart('/')}"
                : RedisAddresses[0].OriginalString,
            string.Join(
                ' ',
                new[] { _kestrel.HttpAddress, AdminAddress }.OfType<Uri>().Concat(RedisAddresses).Concat(HttpAddresses.Skip(1))
            )
        );
        AccessControl.LogCallers(_access, _kestrel.SessionEndPoints, _logger);
        instance.StartBackgroundTasks();
    }

    /// <summary>Call this after the start. Waits up to one second until the storage can serve. Returns the reason if it cannot, or else null.</summary>
    public async Task<string?> FindStorageProblemAsync(CancellationToken cancellationToken)
    {
        var health = _instance!.Health;
        for (var i = 0; i < 20 && !health.IsStorageReady && !cancellationToken.IsCancellationRequested; i++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), _time, CancellationToken.None);
        }

        return health.StorageProblem;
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
            if (_readConfiguration?.Invoke() is { } configuration && ReloadPassword(configuration) is null)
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
        if (_instance?.Health.BeginDraining() is true && drain)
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
        _instance?.Dispose();
    }

    /// <summary>The data folder says where the admin socket is. If a predecessor still has that socket, this happens again later.</summary>
    private async Task NoteAdminSocketAsync()
    {
        var (opened, folder) = (_kestrel.SocketOpened, _engine.Capabilities.DataFolder);
        if (!opened.IsCompleted)
        {
            AdminSocket.Note(path: null, folder, _logger);
        }

        AdminSocket.Note(await opened, folder, _logger);
    }

    private void BeginDrain()
    {
        _kestrel.BeginDraining();
        _gate.BeginDraining();
        _engine.Capabilities.PrepareToStop?.Invoke(_options.Shutdown.Drain);
    }

    private async Task CloseStoreAsync()
    {
        await (_instance?.LeaveStoreAsync() ?? Task.CompletedTask);
        if (_isStoreOpen)
        {
            await _engine.CloseAsync();
        }
    }

    private void WatchFiles()
    {
        var service = _options.Service;
        _files.Watch(
            "tls",
            new([service.TlsCertificatePath, service.TlsKeyPath, service.TlsClientCaPath], () =>
                _kestrel.Certificate?.Reload(_logger)
            )
        );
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
        _files.Watch(
            "redis.password_file",
            new([path], () => ReloadPassword(ConfigurationLoader.LoadPasswordFile(path!)), wasRead: true)
        );

    private string? ReloadPassword(LoadedConfiguration configuration) =>
        AccessControl.ReloadPassword(_access, configuration.Options.Access, configuration.Errors, _logger);
}

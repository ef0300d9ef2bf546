using System.Net;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Hosting.Reloading;
using Holdfast.Options;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Proxy;
using Holdfast.Proxy.Links;
using Holdfast.Telemetry;

namespace Holdfast.Proxying;

/// <summary>The running proxy: its start, its loops and its stop. docs/internals/design/failover.md has the reasons for its design.</summary>
internal sealed class ProxyServer : IAsyncDisposable
{
    private const string ConfigurationFile = "the configuration";

    private readonly HoldfastOptions _options;
    private readonly TimeProvider _time;
    private readonly FileWatch _files;
    private readonly SocketNetwork _network;
    private readonly ProxyListeners _listeners;
    private readonly ServerHost _host;
    private readonly ILogger _logger;
    private readonly TaskCompletionSource<RequestDelegate> _admin = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile (string Setting, DateTime Expiry)[] _linkExpiries;
    private volatile bool _isDraining;

    /// <param name="logOutput">Null for standard output.</param>
    /// <exception cref="IOException">A certificate cannot be used.</exception>
    public ProxyServer(HoldfastOptions options, TimeProvider time, Stream? logOutput = null)
    {
        (_options, _time) = (options, time);
        _files = new FileWatch(time);
        WatchFiles();
        _network = new SocketNetwork(options.Proxy, SocketThreading.OpenRedisStream, SocketThreading.ProxyThreads, time);
        _linkExpiries = ReadLinkExpiries(options.Proxy);
        _listeners = new ProxyListeners(options, time);
        _host = new ServerHost(options, _listeners, time, logOutput);
        _logger = _host.Logger;
    }

    /// <summary>Null if the settings cannot change.</summary>
    public ProxyConfigurationFile? Configuration { get; init; }

    /// <inheritdoc cref="RedisListeners.Addresses"/>
    public IReadOnlyList<Uri> Addresses => _listeners.ForClients.Addresses;

    /// <inheritdoc cref="ProxyListeners.AdminAddress"/>
    public Uri? AdminAddress => _listeners.AdminAddress;

    /// <inheritdoc cref="RedisListeners.SentinelEndPoint"/>
    public IPEndPoint? SentinelAddress => _listeners.ForClients.SentinelEndPoint;

    /// <summary>Binds the ports, and serves. It does not wait for the instances: commands do.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _host.StartAsync(async context => await (await _admin.Task)(context), filesPerConnection: 2, cancellationToken);
        if (_listeners.AdminProblem is { } problem)
        {
            _logger.ProxyWarning(
                $"The proxy runs without its status and metrics ({problem}). Set admin.listen_port to another port"
            );
        }

        var (meters, started) = (_host.Meters, _time.GetUtcNow());
        ProxyServices services = new(
            _options.Proxy,
            _options.Redis,
            _options.Limits,
            CommandTable.Find,
            _network,
            meters,
            _time,
            _logger
        );
        var remembered = RememberedStorage.Find(_options.Redis, services.Pool, _logger);
        remembered?.Load();
        ServiceMetrics.RegisterProcess(meters, _host.Log, () => _linkExpiries.Concat(_listeners.Certificate?.Expiries ?? []));
        List<string> addresses = [.. Addresses.Select(address => address.OriginalString)];
        _listeners.Serve(services);
        _files.Watch(
            ConfigurationFile,
            new([Configuration?.Path], () => Configuration!.Reload(services.Pool.Names, _logger), wasRead: true)
        );
        _listeners.ForClients.OpenSentinel(() => new(true), services.Refusals, _logger); // without an instance, commands wait here
        var history = ProxyHistory.Create(services);
        ProxyEndpoints endpoints = new(
            _options.Admin.ListenAddress,
            ScrapeEndpoint.Create(_host.Services, isAdmin: _ => true),
            [
                AdminApi.ProxyStatus.Serve(ReadStatus),
                .. PageEndpoints.Create(AdminApi.ProxyStatus, history, _host.Events, ReadTables),
            ],
            () => _isDraining
        );
        _admin.SetResult(endpoints.HandleAsync);
        _host.NoteServing(_listeners.EndPoints);
        _logger.Proxying(
            string.Join(" and ", addresses),
            string.Join(", ", _options.Proxy.To),
            string.Join(' ', [.. addresses, AdminAddress]).Trim()
        );

        _host.Run("instances", services.Pool.RunAsync);
        _host.Run("connections", services.WatchAsync);
        _host.Run("fences", services.Abandoned.RunAsync);
        _host.Run("logouts", services.LeftLogouts.RunAsync);
        _host.Run("files", _files.RunAsync);
        _host.Run("history", history.RunAsync);
        _host.Run("memory", stopping => MemoryReturn.RunAsync(_time, stopping));
        if (remembered is not null)
        {
            _host.Repeat("storage", TimeSpan.FromSeconds(1), remembered.Save);
        }

        ProxyStatus ReadStatus()
        {
            Finding[] ofFiles = [.. _files.Findings, .. ProxyFindings.OfReplacedProgram()];
            var status = ProxyStatus.Read(services, addresses, started, _listeners.FindLockout(), ofFiles);
            return status with { Ports = _listeners.ForClients.ReadUsage() };
        }

        Report ReadTables()
        {
            var status = ReadStatus();
            return new StatusReport(_time.GetUtcNow()).OfPage(null, status.Writers, [.. status.Passwords, .. status.Ports]);
        }
    }

    /// <summary>Reads the certificates and <c>proxy.to</c> again. After an error, the old ones stay in use.</summary>
    public void Reload()
    {
        _logger.Reloading();
        _files.Reload(["tls", "proxy.tls", ConfigurationFile]);
    }

    /// <summary>Serves on for the time of the drain, in which the application beside it can end its pages. Then it stops.</summary>
    /// <param name="drain">False skips the drain.</param>
    /// <param name="forceStop">Ends the drain, and the commands that are under way.</param>
    public async Task LeaveAsync(bool drain, CancellationToken forceStop)
    {
        _isDraining = true;
        if (drain)
        {
            await _host.DrainAsync(begin: null, forceStop);
        }

        await _host.StopAsync(close: null, forceStop);
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    /// <summary>When the certificates of <c>proxy.tls</c> expire, by setting.</summary>
    private static (string Setting, DateTime Expiry)[] ReadLinkExpiries(ProxyOptions proxy)
    {
        return proxy.UsesTls
            ? [.. Read("proxy.tls.ca", proxy.TlsCaPath), .. Read("proxy.tls.cert", proxy.TlsCertificatePath)]
            : [];

        static (string, DateTime)[] Read(string setting, string? path)
        {
            X509Certificate2Collection certificates = [];
            if (path is not null)
            {
                certificates.ImportFromPemFile(path);
            }

            return certificates.Count == 0 ? [] : [(setting, certificates.Min(one => one.NotAfter))];
        }
    }

    private void WatchFiles()
    {
        var (service, proxy) = (_options.Service, _options.Proxy);
        _files.Watch("tls", new([service.TlsCertificatePath, service.TlsKeyPath], () => _listeners.Certificate?.Reload(_logger)));
        _files.Watch(
            "proxy.tls",
            new(proxy.UsesTls ? [proxy.TlsCaPath, proxy.TlsCertificatePath, proxy.TlsKeyPath] : [], () =>
                CertificateReload.Run(ReloadLinkCertificates, _logger) ?? _listeners.MetricsCertificate?.Reload(_logger)
            )
        );
    }

    private void ReloadLinkCertificates()
    {
        _network.Reload();
        _linkExpiries = ReadLinkExpiries(_options.Proxy);
    }
}

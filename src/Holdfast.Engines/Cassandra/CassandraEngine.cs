using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Engines.Features;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Engines.Cassandra;

/// <summary>Sessions in a Cassandra cluster. Its larger features are the other classes of this folder.</summary>
[SuppressMessage("Design", "CA1001", Justification = "CloseAsync disposes the store.")]
public sealed class CassandraEngine(CassandraSettings settings, TimeProvider time) : IEngine, IHosts
{
    private readonly CassandraOptions _cassandra = settings.Cassandra;
    private CassandraSessionStore? _store;
    private DrainedHost? _drained;
    private SeparationWatch? _separations;
    private volatile IReadOnlyList<(string Setting, DateTime Expiry)> _expiries = [];

    public string Name => "Cassandra";

    public EngineCapabilities Capabilities =>
        new(_store?.Entries!.Capabilities ?? Configured)
        {
            IsShared = true,
            Schema = Schema,
            CheckFiles = CheckFiles,
            ReadExpiries = () => _expiries,
            TlsFiles = (
                "cassandra.tls",
                [_cassandra.TlsCaPath, _cassandra.TlsCertificatePath, _cassandra.TlsKeyPath],
                ReloadCertificates
            ),
            Hosts = this,
            HostStops = _store is null ? null : new HostStops(_store, time),
            Coordinators =
                _drained is null || _separations is null ? null : new CassandraCoordinators(Store, _drained, _separations, time),
        };

    private Capabilities Configured =>
        new() { WhyUnsupported = (key, need) => CassandraLimits.WhyUnsupported(key, need, IsInKasksTable) };

    private CassandraSchema Schema => new(settings, time);

    private CassandraSessionStore Store => _store ?? throw new InvalidOperationException("The store is not open.");

    public string Describe() =>
        $"Cassandra, {_cassandra.Keyspace}.{_cassandra.Table} by way of {string.Join(", ", _cassandra.Hosts)}";

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        try
        {
            _store = new CassandraSessionStore(settings.Store(), settings.Cluster(), time, loggers, meters);
            _drained = new(_store, time);
            _separations = _store.WatchSeparations();
            _expiries = ReadExpiries();
            return _store.Entries!;
        }
        catch (Exception failure)
            when (_cassandra.TlsCaPath is not null
                && failure
                    is CryptographicException
                        or FileNotFoundException
                        or DirectoryNotFoundException
                        or UnauthorizedAccessException
            )
        {
            throw new IOException(
                $"cassandra.tls.ca, cassandra.tls.cert or cassandra.tls.key cannot be used: {failure.Message}",
                failure
            );
        }
    }

    public async ValueTask CloseAsync()
    {
        await (_drained?.DisposeAsync() ?? default);
        await (_separations?.DisposeAsync() ?? default);
        await Store.DisposeAsync();
    }

    public async Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken)
    {
        HostStops stops = new(Store, time);
        var status = await JudgeAsync(storage, stops, cancellationToken);
        return status with
        {
            DataCenter = Store.Cluster.LocalDataCenter,
            Hosts = [.. stops.Hosts().Select(host => new HostView(host.Address, host.State.ToString(), host.Since, host.Reason))],
            WriteProblem = Store.Cluster.WriteProblem,
            Warnings = Store.Warnings,
        };
    }

    public IEnumerable<(string Address, string State)> ReadStates() =>
        Store.Cluster.Coordinators().Select(host => (host.Address, host.State.ToString()));

    public IReadOnlyList<(string Address, IEntryStore Entries)> ThroughEach() => Store.EntriesThroughEach();

    public IEnumerable<string> CheckFiles(SettingPlaces places)
    {
        if (settings.Cluster().Tls is not { } tls)
        {
            return [];
        }

        NamedFile[] files =
        [
            new("cassandra.tls.ca", tls.CertificateAuthorityPath),
            new("cassandra.tls.cert", tls.CertificatePath),
            new("cassandra.tls.key", tls.KeyPath),
        ];
        return FileGroup.Check(places, files, tls.CheckFiles);
    }

    private void ReloadCertificates()
    {
        _store?.Cluster.ReloadCertificates();
        _expiries = ReadExpiries();
    }

    private IReadOnlyList<(string Setting, DateTime Expiry)> ReadExpiries() =>
        [
            .. ReadExpiry("cassandra.tls.ca", _cassandra.TlsCaPath),
            .. ReadExpiry("cassandra.tls.cert", _cassandra.TlsCertificatePath),
        ];

    private static IEnumerable<(string Setting, DateTime Expiry)> ReadExpiry(string setting, string? path)
    {
        X509Certificate2Collection certificates = [];
        if (path is not null)
        {
            certificates.ImportFromPemFile(path);
        }

        return certificates.Count == 0 ? [] : [(setting, certificates.Min(one => one.NotAfter))];
    }

    private bool IsInKasksTable(SessionKey key) =>
        Databases.DatabaseOf(key.Utf8.Span) == 0
        && !_cassandra.AtomicKeys.Any(pattern => Glob.Matches(Encoding.UTF8.GetBytes(pattern), Databases.NameOf(key).Span));

    private async Task<EngineStatus> JudgeAsync(StoreHealth storage, HostStops stops, CancellationToken cancellationToken)
    {
        var cluster = Store.Cluster;
        if (!storage.IsHealthy)
        {
            return new(StatusHealth.Unavailable, $"No session is served: {storage.Reason}.");
        }

        if (cluster.ReplicaSetsWithoutQuorum is > 0 and var lost)
        {
            return new(StatusHealth.Unavailable, $"Some sessions are not served: {lost} replica sets have no quorum.");
        }

        if (cluster.DataCenterInUse != cluster.LocalDataCenter)
        {
            return new(
                StatusHealth.Degraded,
                $"All sessions are served, but by data centre {cluster.DataCenterInUse}: {cluster.LocalDataCenter} is lost."
            );
        }

        var answer = await stops.AskAsync(host: null, claim: false, cancellationToken);
        if (_separations?.Problem is { } problem)
        {
            return new(StatusHealth.Degraded, $"All sessions are served, but {problem}.")
            {
                MayHostStop = answer.Verdict == StopVerdict.Yes,
            };
        }

        return answer.Verdict == StopVerdict.Yes
            ? new(StatusHealth.Healthy, "All sessions are served, and one host may go down.") { MayHostStop = true }
            : new(StatusHealth.Degraded, $"All sessions are served, but no host may go down: {answer.Reason}");
    }
}

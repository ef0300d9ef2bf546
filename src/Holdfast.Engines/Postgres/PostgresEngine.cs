using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Failover;
using Holdfast.Health;
using Holdfast.Options;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Engines.Postgres;

/// <summary>Sessions in PostgreSQL. Its larger features are the other classes of this folder.</summary>
[SuppressMessage("Design", "CA1001", Justification = "CloseAsync disposes the store.")]
public sealed class PostgresEngine(PostgresStoreOptions options, string? listingKeyFile, TimeProvider time)
    : IEngine,
        IHosts,
        IRestoredStorage
{
    private PostgresSessionStore? _store;
    private FailoverWatch? _failover;

    /// <summary>Null unless the password comes from a file.</summary>
    public Func<string>? ReadPassword { get; init; }

    /// <summary><c>redis.databases</c>.</summary>
    public int DatabaseCount { get; init; }

    public string? PreviousListingKeyFile { get; init; }

    /// <summary><c>storage.secret_file</c>.</summary>
    public string? SecretPath { get; init; }

    public string Name => "PostgreSQL";

    public EngineCapabilities Capabilities =>
        new(_store?.Capabilities ?? Configured)
        {
            IsShared = true,
            Schema = new PostgresSchema(options, time),
            CheckFiles = CheckFiles,
            Hosts = this,
            RestoredStorage = _store is null ? null : this,
            HostStops = _store is null ? null : new StandbyStops(_store, time),
        };

    public string BackupAdvice =>
        "Use PostgreSQL's own tools: 'pg_dump --format=custom DATABASE' makes a backup, and pg_restore reads it.";

    private Capabilities Configured =>
        new() { WhyUnsupported = (_, need) => Messages.WhyUnsupported(need, hasSecret: listingKeyFile is not null) };

    private PostgresSessionStore Store => _store ?? throw new InvalidOperationException("The store is not open.");

    public string Describe() => $"PostgreSQL, {Destination.Parse(options.Url!)}";

    /// <summary><c>sessions.history</c>.</summary>
    public TimeSpan History { get; init; }

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        options.CompletesInline = true;
        options.History = History;
        options.HasHighDatabases = DatabaseCount > Databases.Count;
        options.EndOfRound = static async () => await SocketRound.Current;
        options.ReadPassword = ReadPassword;
        options.ListingSecret = ListingSecret.Read(listingKeyFile, dataFolder: null);
        options.PreviousListingSecret = ListingSecret.ReadPrevious(PreviousListingKeyFile, dataFolder: null);
        options.ValueSecrets = StorageSecret.Read(SecretPath, dataFolder: null).Lines;
        var questions = CreateFailoverQuestions();
        _store = new PostgresSessionStore(options, time, loggers.CreateLogger<PostgresSessionStore>(), meters);
        _failover = questions is null ? null : new(questions, _store.Hosts.Read, FollowStrictMode, time);
        FailoverWatch.Export(_failover, meters.Create(StoreMetrics.MeterName));
        return _store;
    }

    public async ValueTask CloseAsync()
    {
        await (_failover?.DisposeAsync() ?? default);
        await Store.DisposeAsync();
    }

    public async Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken)
    {
        var mayHostStop = storage.IsHealthy && await new StandbyStops(Store, time).MayAnyStopAsync(cancellationToken);
        var status = PrimaryStatus.Of(
            storage,
            Store.Hosts.Read(),
            Store.Hosts.Refusal,
            Store.StandbyWait.IsInForce,
            time.GetUtcNow() - Store.Hosts.Now
        );
        var standbyProblem = Store.StandbyReads?.FindProblem();
        var clockWarning = Store.Hosts.Clocks.Warning;
        var obstacle = _failover?.Obstacle;
        string?[] warnings =
        [
            obstacle is null ? null : $"A failover would not work now: {obstacle.Problem}. {obstacle.Remedy}.",
            Store.Hosts.Loss,
            clockWarning,
            Store.Vacuum.Warning,
            .. Store.StandbyReads is null ? [] : StandbyReadGaps.Find(Store.Hosts.Read()),
            standbyProblem is null ? null : $"Standby reads are not ready, so reads wait for a silent primary: {standbyProblem}.",
        ];
        var risk =
            clockWarning is not null ? "a clock is wrong"
            : obstacle is not null ? $"a failover would not work now: {obstacle.Problem}"
            : Store.StandbyWait.FindProblem() is { } uncopied ? $"a failover could undo logouts: {uncopied}"
            : standbyProblem is not null ? "standby reads are not ready"
            : null;
        if (risk is not null && status.Health == StatusHealth.Healthy)
        {
            status = status with { Health = StatusHealth.Degraded, Summary = $"All sessions are served, but {risk}." };
        }

        return status with
        {
            MayHostStop = mayHostStop,
            Copies =
                Store.StandbyReads is not null && standbyProblem is null
                    ? $"{status.Copies} Standby reads are ready.".TrimStart()
                    : status.Copies,
            Warnings =
            [
                .. status.Warnings,
                .. warnings.OfType<string>().Select(text => new EngineWarning(text, LosesWrites: false)),
            ],
        };
    }

    public bool AwaitsChoice => Store.Restored.AwaitsChoice;

    public Task<string?> AcceptAsync(bool endsSessions) => Store.Restored.AcceptAsync(endsSessions);

    public IEnumerable<(string Address, string State)> ReadStates() =>
        Store.Hosts.Read().Select(host => (host.Address.ToString(), host.IsInOrder ? StatusHistory.Up : host.State.ToString()));

    /// <summary>Only the primary serves, and which host that is changes.</summary>
    public IReadOnlyList<(string Address, IEntryStore Entries)> ThroughEach() => [("primary", Store)];

    public IEnumerable<string> CheckFiles(SettingPlaces places)
    {
        var named = options.Url is null ? [] : Destination.Parse(options.Url, variable: _ => null).Files;
        return
        [
            .. ListingSecret.Check(places, listingKeyFile, PreviousListingKeyFile, dataFolder: null),
            .. StorageSecret.Check(places, SecretPath, dataFolder: null),
            .. named
                .Where(file => !File.Exists(file))
                .Select(file => $"{places.PlaceOf("postgres.url")}: postgres.url: there is no file {file}"),
        ];
    }

    private void FollowStrictMode(bool isStrict) =>
        Store.Hosts.ReadsStandbys = options.ReadsStandbys ?? (isStrict && Store.Hosts.Read().Count > 1);

    private FailoverQuestions? CreateFailoverQuestions() =>
        options.PatroniPort == 0
            ? null
            : new(options.PatroniPort, options.EtcdMetricsPort, Destination.Parse(options.Url!).AuthorityFile);
}

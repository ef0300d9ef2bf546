using Holdfast.Access;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres;
using Holdfast.Options;
using OpenTelemetry.Exporter;

namespace Holdfast.Configuration;

/// <summary>The whole configuration with its defaults. <see cref="Settings"/> describes each property.</summary>
internal sealed class HoldfastOptions
{
    /// <summary>Kask's top-level keys.</summary>
    public ServiceOptions Service { get; } = new();
    public StorageOptions Storage { get; } = new();
    public BackupOptions Backup { get; } = new();
    public LimitsOptions Limits { get; } = new();
    public bool RequireBackend;
    public bool LeavesPool = true;

    /// <summary>Null to tell the peers the addresses of the listener that has <c>/readyz</c>.</summary>
    public Uri? AdvertisedUrl;
    public ShutdownOptions Shutdown { get; } = new();
    public HealthMode HealthMode = HealthMode.Act;
    public TimeSpan CanaryInterval = TimeSpan.FromSeconds(10);
    public TimeSpan SentinelInterval = TimeSpan.FromSeconds(10);
    public TelemetryOptions Telemetry { get; } = new();
    public AdminOptions Admin { get; } = new();
    public RedisOptions Redis { get; } = new();
    public FinalLogoutOptions FinalLogout { get; } = new();

    public SessionKeyOptions SessionKeys { get; } = new();

    public UserOptions UserIndex { get; } = new();

    public TimeSpan History = TimeSpan.FromHours(1);
    public MoveOptions Move { get; } = new();
    public ProxyOptions Proxy { get; } = new();

    /// <summary>Null to let everybody use the sessions.</summary>
    public string? AccessFile;

    /// <summary>Not a setting: the users of a <c>redis.conf</c>. Null if <c>redis.password</c> says all.</summary>
    public RedisUsers? Users;

    /// <summary>Null if values need only their keys.</summary>
    public string? SecretFile;

    /// <summary>Null to store no keys.</summary>
    public string? ListingKeyFile;

    /// <summary>The secret that <see cref="ListingKeyFile"/> replaces; null for none.</summary>
    public string? PreviousListingKeyFile;

    /// <summary>Null without a section <c>cassandra</c>.</summary>
    public CassandraOptions? Cassandra;

    /// <summary>Files that secrets were read from, by the path of the setting that names the file.</summary>
    public Dictionary<string, string?> SecretFiles { get; } = [];

    /// <summary>The secrets that come from a file, by the path of their own setting.</summary>
    public Dictionary<string, SecretFile> Secrets { get; } = [];

    /// <summary>Not a setting: the result of <see cref="ForeignPasswords.DescribeIgnored"/>, for the status.</summary>
    public string? ForeignPasswordWarning;

    public bool RequiresLogin => (AccessFile ?? Redis.Password ?? Service.TlsClientCaPath) is not null || Users is { Anonymous: null };

    /// <summary>HTTP can admit other clients than the Redis listener does, so somebody must ask for both. Kask's command line asks for HTTP.</summary>
    public bool ServesHttpSessions => Service.IsHttpEnabled ?? (Service.ReplacesKask || !Redis.HasListener);

    public SessionServiceOptions Sessions => new(Service, Limits, Redis, FinalLogout, History, SessionKeys)
    {
        StoreBytes = Storage.Engine == StorageEngine.Embedded ? Storage.Embedded.MaxBytes : 0,
        Users = UserIndex,
    };

    public AccessOptions Access => new(AccessFile, Redis.Password, NeedsCertificate: Service.TlsClientCaPath is not null)
    {
        PasswordPath = Secrets.GetValueOrDefault("redis.password")?.Path,
        Users = Users,
    };

    /// <summary>Returns what reads the current value of a password; null unless it comes from a file.</summary>
    public Func<string>? ReaderOf(string setting) => Secrets.TryGetValue(setting, out var file) && file.Last.Length > 0 ? file.Read : null;
}

internal enum StorageEngine
{
    Embedded,
    Cassandra,
    Postgres,
}

internal sealed class StorageOptions
{
    public StorageEngine Engine = StorageEngine.Embedded;
    public EmbeddedStoreOptions Embedded { get; } = new();
    public PostgresStoreOptions Postgres { get; } = new();
}

internal sealed class ShutdownOptions
{
    public TimeSpan Drain = TimeSpan.FromSeconds(5);
    public TimeSpan Timeout = TimeSpan.FromSeconds(10);
}

internal sealed class TelemetryOptions
{
    public Uri? OtlpEndpoint;
    public OtlpExportProtocol OtlpProtocol = OtlpExportProtocol.HttpProtobuf;
    public string? OtlpHeaders;
    public double TraceSampleRatio = 0.01;
}

internal sealed class AdminOptions
{
    public const int DefaultPort = 8089;

    public string ListenAddress = "127.0.0.1";
    public int ListenPort = DefaultPort;

    /// <summary>Null for a path that follows <see cref="ServiceOptions.ListenPort"/>.</summary>
    public string? Socket;

    /// <summary>Not a setting: the folder that remembers whether the instance is in use. The working directory by default.</summary>
    public string StateFolder = "";
    public bool Only;
}

using System.Text.Json.Serialization;
using Holdfast.Cql;
using Holdfast.Embedded;
using Holdfast.Postgres;
using Holdfast.Sessions;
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
    public MoveOptions Move { get; } = new();
    public ProxyOptions Proxy { get; } = new();

    /// <summary>Null to let everybody use the sessions.</summary>
    public string? AccessFile;

    /// <summary>Null to store no keys.</summary>
    public string? ListingKeyFile;

    /// <summary>Null without a section <c>cassandra</c>.</summary>
    public CassandraOptions? Cassandra;

    /// <summary>Files that secrets were read from, by the path of the setting that names the file.</summary>
    public Dictionary<string, string?> SecretFiles { get; } = [];

    /// <summary>The secrets that come from a file, by the path of their own setting.</summary>
    public Dictionary<string, SecretFile> Secrets { get; } = [];

    /// <summary>Returns what reads the current value of a password; null unless it comes from a file.</summary>
    public Func<string>? ReaderOf(string setting) => Secrets.TryGetValue(setting, out var file) && file.Last.Length > 0 ? file.Read : null;
}

internal sealed class ServiceOptions
{
    private string? _baseUri;

    public string ServiceName = "kask";

    /// <summary>Starts and ends with a slash.</summary>
    public string BaseUri
    {
        get => _baseUri ?? "/sessions/v1/";
        set => _baseUri = value;
    }

    /// <summary>Whether Kask's default path <c>/v1/</c> works too: true until <see cref="BaseUri"/> is set.</summary>
    public bool AcceptsKaskPath => _baseUri is null;
    public string ListenAddress = "localhost";

    /// <summary>It also names the instance for commands, even without <see cref="ServesHttp"/>.</summary>
    public int ListenPort = 8080;
    public bool ServesHttp = true;

    /// <summary>
    /// Whether a request is answered 403 if its <c>Host</c> does not name this machine. Not a setting: true while the service listens on
    /// loopback without a configuration file.
    /// </summary>
    public bool OnlyLoopbackHosts;

    /// <summary>Whether the log is text instead of JSON. Not a setting: true on a terminal without a configuration file.</summary>
    public bool IsLogText;
    public SessionTtl DefaultTtl = new(86_400);
    public LogLevel LogLevel = LogLevel.Information;
    public string? OpenApiSpec;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public string? TlsClientCaPath;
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

internal sealed class LimitsOptions
{
    public int MaxValueBytes = 1024 * 1024;
    public int MaxKeyBytes = 1024;

    /// <summary>400 days, the longest life of a cookie in a browser.</summary>
    public SessionTtl MaxTtl = new(400 * 24 * 60 * 60);
    public long MaxBufferedBytes = 192 * 1024 * 1024;
    public int MaxConnections = 16_384;
    public int MaxConnectionsPerClient = 8_192;
}

internal sealed class ShutdownOptions
{
    public TimeSpan Drain = TimeSpan.FromSeconds(5);
    public TimeSpan Timeout = TimeSpan.FromSeconds(10);
}

/// <summary>The values of <c>health.mode</c> in the configuration.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<HealthMode>))]
internal enum HealthMode
{
    /// <summary>Failing coordinators are ejected.</summary>
    [JsonStringEnumMemberName("act")]
    Act,

    /// <summary>Ejections are only reported.</summary>
    [JsonStringEnumMemberName("observe")]
    Observe,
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

internal sealed class RedisOptions
{
    public const int UsualPort = 6379;

    public string ListenAddress = "127.0.0.1";

    /// <summary>Null for no port.</summary>
    public int? ListenPort;

    /// <summary>Null for none. It holds for HTTP too.</summary>
    public string? Password;

    /// <summary>The path of a Unix socket; null for none.</summary>
    public string? Socket;
    public UnixFileMode SocketMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <summary>A name or a number; null for the group of the process.</summary>
    public string? SocketGroup;

    /// <summary>Null to answer no Sentinel clients.</summary>
    public int? SentinelPort;
    public string SentinelName = "mymaster";

    /// <summary><c>HOST:PORT</c>; null for the address at which each client has reached the Sentinel port.</summary>
    public string? SentinelAnnounce;

    public bool HasListener => ListenPort is not null || Socket is not null;

    /// <summary>The life of a string that is written without a time. Null to let the store decide.</summary>
    public SessionTtl? DefaultTtl;

    public TimeSpan StorageWait = TimeSpan.FromSeconds(30);

    /// <summary>The letters of <c>notify-keyspace-events</c>; null for none.</summary>
    public string? NotifyKeyspaceEvents;

    /// <summary>Not a setting: <c>limits.max_value_bytes</c> if that is set.</summary>
    public int MaxValueBytes = 8 * 1024 * 1024;

    /// <summary>Not a setting: <c>limits.max_ttl</c> if that is set.</summary>
    public SessionTtl MaxTtl = SessionTtl.Never;
}

internal sealed class CassandraOptions
{
    public IReadOnlyList<string> Hosts = ["localhost"];
    public int Port = 9042;
    public string Keyspace = "kask";
    public string Table = "values";
    public string? LocalDataCenter;
    public TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(12_000);
    public TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(5_000);
    public string? Username;
    public string? Password;
    public string? TlsCaPath;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public bool TlsCheckHostName = true;
    public string? TlsServerName;
    public ConsistencyLevel GetConsistency = ConsistencyLevel.LocalQuorum;
    public ConsistencyLevel SetConsistency = ConsistencyLevel.LocalQuorum;
    public ConsistencyLevel DeleteConsistency = ConsistencyLevel.EachQuorum;
    public IReadOnlyList<string> AtomicKeys = [];
    public bool DeleteFallback = true;
    public bool RemoteFallback = true;
    public bool Protection = true;
}

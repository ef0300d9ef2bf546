using Holdfast.Storage;

namespace Holdfast.Options;

public sealed class ServiceOptions
{
    /// <summary>The default of <see cref="ServiceName"/> where Holdfast takes Kask's place. The filters of its log expect it.</summary>
    public const string NameOfKask = "kask";

    private string? _baseUri;

    public string ServiceName = "holdfast";

    /// <summary>Starts and ends with a slash.</summary>
    public string BaseUri
    {
        get => _baseUri ?? "/sessions/v1/";
        set => _baseUri = value;
    }

    /// <summary>Whether Kask's default path <c>/v1/</c> works too: true until <see cref="BaseUri"/> is set.</summary>
    public bool AcceptsKaskPath => _baseUri is null;

    /// <summary>One or more hosts, with commas between.</summary>
    public string ListenAddress = "localhost";

    /// <summary>It also names the instance for commands, even without <see cref="ServesHttp"/>.</summary>
    public int ListenPort = 8080;

    /// <summary><c>http.enabled</c>. If it is null, the port is open, and has sessions only while there is no Redis listener.</summary>
    public bool? IsHttpEnabled;

    /// <summary>Whether the HTTP port is open, at least for health checks and metrics.</summary>
    public bool ServesHttp => IsHttpEnabled is not false;

    /// <summary>Null for none. With it, <see cref="ListenPort"/> has no TLS.</summary>
    public int? TlsPort;

    public bool HasTlsOnListenPort => TlsCertificatePath is not null && TlsPort is null;

    /// <summary>
    /// Whether any request is answered 403 if its <c>Host</c> does not name this machine, and not only a browser's. Not a setting: true
    /// while the service listens on loopback without a configuration file.
    /// </summary>
    public bool OnlyLoopbackHosts;

    /// <summary>Whether the log is text instead of JSON. Not a setting: true on a terminal without a configuration file.</summary>
    public bool IsLogText;

    /// <summary>Whether the program runs in a pod that was made for Kask. Not a setting: true with Kask's command line.</summary>
    public bool ReplacesKask;
    public SessionTtl DefaultTtl = new(86_400);
    public LogLevel LogLevel = LogLevel.Information;
    public string? OpenApiSpec;
    public string? TlsCertificatePath;
    public string? TlsKeyPath;
    public string? TlsClientCaPath;
}

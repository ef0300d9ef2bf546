using System.Globalization;
using System.Net;
using System.Text.Json;
using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Holdfast as Wikimedia's chart runs Kask: with <c>--config FILE</c> alone, and with the keys of their file.</summary>
internal sealed class KaskPod : IAsyncDisposable
{
    private static readonly HttpClient s_http = new();

    private readonly TemporaryFolder _folder = new();

    private KaskPod(string settings, (string Name, string Value)[] environment)
    {
        File.WriteAllText(Configuration, settings);
        Process = Testing.HoldfastProcess.Start(
            _folder.Path,
            ["--config", Configuration],
            [("HOLDFAST__ADMIN__LISTEN_PORT", "0"), .. environment] // all pods of a test share the machine's ports
        );
    }

    public Testing.HoldfastProcess Process { get; }

    public Uri Root { get; private set; } = null!;

    public Uri Admin { get; private set; } = null!;

    public Uri Sessions => new(Root, "sessions/v1/");

    /// <summary>The level and the text of each line. Fails if standard output or standard error has a line that is not Kask's JSON.</summary>
    public List<(string Level, string Text)> Log =>
        [.. (Process.Output + Process.Error).Split('\n').SkipLast(1).Select(ParseLine)];

    private string Configuration => _folder.Combine("config.yaml");

    /// <summary>A file with the keys that their chart renders for sessionstore.</summary>
    /// <param name="cluster">Where the nodes are, and how to log in.</param>
    /// <param name="port">The port for HTTP; 0 for any.</param>
    public static string SettingsFor(CqlClusterOptions cluster, int port = 0) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            base_uri: sessions/v1
            cassandra:
              authentication:
                password: {cluster.Password}
                username: {cluster.Username}
              hosts:
              - {string.Join("\n  - ", cluster.ContactPoints.Select(host => host.Split(':')[0]))}
              keyspace: {cluster.Keyspace}
              local_dc: {cluster.LocalDataCenter}
              port: {cluster.Port}
              table: values
              tls:
                ca: {cluster.Tls!.CertificateAuthorityPath}
                enable_host_verification: false
            default_ttl: 86400
            listen_address: 127.0.0.1
            listen_port: {port}
            service_name: sessionstore
            log_level: info
            openapi_spec: openapi.yaml

            """
        );

    /// <summary>For a start that is to fail.</summary>
    public static KaskPod Spawn(string settings, params (string Name, string Value)[] environment) => new(settings, environment);

    /// <summary>Waits until it listens, which is before it is ready.</summary>
    public static async Task<KaskPod> StartAsync(string settings, params (string Name, string Value)[] environment)
    {
        KaskPod pod = new(settings, environment);
        (pod.Root, pod.Admin) = await pod.Process.ServingAsync();
        return pod;
    }

    /// <summary>Asks as their probe for readiness does.</summary>
    public Task<HttpStatusCode> ProbeAsync() => StatusOfAsync(new(Root, "healthz"));

    public static async Task<HttpStatusCode> StatusOfAsync(Uri address)
    {
        using var answer = await s_http.GetAsync(address);
        return answer.StatusCode;
    }

    public Task UntilReadyAsync() => Eventually.TrueAsync(async () => await ProbeAsync() == HttpStatusCode.OK, "a ready pod");

    public Task UntilLoggedAsync(string text) =>
        Eventually.TrueAsync(
            () => Log.Exists(line => line.Text.Contains(text, StringComparison.Ordinal)),
            $"a log line with '{text}'"
        );

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        _folder.Dispose();
    }

    private static (string Level, string Text) ParseLine(string line)
    {
        using var json = JsonDocument.Parse(line);
        var fields = json.RootElement;
        _ = (fields.GetProperty("appname"), fields.GetProperty("time").GetDateTimeOffset());
        return (fields.GetProperty("level").GetString()!, fields.GetProperty("msg").GetString()!);
    }
}

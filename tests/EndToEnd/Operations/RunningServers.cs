using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>The metrics of an instance on each engine after some requests. The one on the embedded store uses TLS, and has a proxy.</summary>
public sealed class RunningServers : IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("holdfast-metrics-");
    private Task<string>? _onPostgres;

    public string OnCluster { get; private set; } = "";

    public string Embedded { get; private set; } = "";

    public string Proxy { get; private set; } = "";

    /// <summary>Skips the test without PostgreSQL.</summary>
    public Task<string> OnPostgresAsync() => _onPostgres ??= ServeOnPostgresAsync();

    public async ValueTask InitializeAsync()
    {
        (string, string) canary = ("HOLDFAST__CANARY__INTERVAL", "1s");
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(seed: 7);
        await using HoldfastProcess onCluster = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, canary);
        (string certificate, string key) = (Path.Combine(_data.FullName, "cert.pem"), Path.Combine(_data.FullName, "key.pem"));
        string thumbprint = TestCertificate.Write(certificate, key);
        (string, string) backups = ("HOLDFAST__BACKUP__PATH", Path.Combine(_data.FullName, "backups"));
        await using HoldfastProcess embedded = await HoldfastProcess.StartAsync(
            Path.Combine(_data.FullName, "data"), durability: "relaxed",
            environment: [canary, backups, ("HOLDFAST__TLS__CERT", certificate), ("HOLDFAST__TLS__KEY", key), ("HOLDFAST__REDIS__LISTEN_PORT", "0")]);
        await using Testing.HoldfastProcess proxy = Testing.HoldfastProcess.Start(
            _data.FullName, ["proxy", "--redis", "0", "--to", embedded.Redis!.Authority], ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
            ("HOLDFAST__TLS__CERT", certificate), ("HOLDFAST__TLS__KEY", key),
            ("HOLDFAST__PROXY__TLS__CA", certificate), ("HOLDFAST__PROXY__TLS__SERVER_NAME", "holdfast.test"));
        OnCluster = await ServeAsync(onCluster, null, "holdfast_coordinator_probe_duration_seconds_count", "holdfast_canary_duration_seconds_count");
        Embedded = await ServeAsync(
            embedded, thumbprint, "holdfast_embedded_commit_duration_seconds_count", "holdfast_embedded_sync_duration_seconds_count",
            "holdfast_sessions_bytes", "holdfast_canary_duration_seconds_count");
        using HttpClient http = new();
        Uri metrics = new((await proxy.ServingAsync()).Admin, "metrics");
        await Eventually.TrueAsync(
            async () => (Proxy = await http.GetStringAsync(metrics)).Contains("holdfast_proxy_instances{state=\"serving\"} 1", StringComparison.Ordinal),
            "an instance behind the proxy");
    }

    public ValueTask DisposeAsync()
    {
        _data.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task<string> ServeOnPostgresAsync()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        await using HoldfastProcess holdfast =
            await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), HoldfastProcess.LongPostgresTimeout);
        return await ServeAsync(holdfast, null, "holdfast_postgres_commits_waiting");
    }

    private static async Task<string> ServeAsync(HoldfastProcess server, string? thumbprint, params string[] awaited)
    {
        using HttpClientHandler handler = new() { ServerCertificateCustomValidationCallback = (_, shown, _, _) => shown?.Thumbprint == thumbprint };
        using HttpClient http = new(handler);
        Uri session = new(server.Sessions, "one");
        (await http.PostAsync(session, new ByteArrayContent([1]))).EnsureSuccessStatusCode();
        (await http.GetAsync(session)).EnsureSuccessStatusCode();
        (await http.DeleteAsync(session)).EnsureSuccessStatusCode();
        string metrics = "";
        await Eventually.TrueAsync(
            async () =>
            {
                metrics = await http.GetStringAsync(new Uri(server.Admin, "metrics"));
                return awaited.All(name => metrics.Contains($"\n{name}", StringComparison.Ordinal));
            },
            string.Join(", ", awaited));
        return metrics;
    }
}

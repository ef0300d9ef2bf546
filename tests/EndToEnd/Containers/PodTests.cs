using System.Security.Cryptography;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Containers;

/// <summary>The program with the variables, the user, the files and the probes of the pods that the chart renders.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class PodTests
{
    private const string Token = "a-token-of-the-shop";
    private const string Password = "a password";
    private const string Session = "http://sessions-holdfast.default.svc:8080/sessions/v1/alice";

    private static readonly string[] s_bearer = ["-H", $"Authorization: Bearer {Token}"];

    private readonly Dictionary<string, string> _secrets = new()
    {
        ["holdfast/access"] =
            $"shop sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Token)))} read,write,delete,list *\n",
        ["holdfast/listing"] = new string('k', 32),
        ["database/password"] = Password,
    };

    [Fact]
    public async Task One_pod_keeps_sessions_on_its_volume_behind_TLS_and_tokens()
    {
        const string Secure = "https://holdfast.test:8080/sessions/v1/alice";
        var chart = await Chart.RenderAsync(
            """
            secrets:
              access: {file: holdfast/access}
              listing: {key_file: holdfast/listing}
              tls: {cert: holdfast-tls/tls.crt, key: holdfast-tls/tls.key}
            settings:
              admin: {only: true}
            shutdown: {drainSeconds: 0}
            monitoring: {enabled: true}
            """
        );
        using TemporaryFolder folder = new();
        string certificate = folder.Combine("tls.crt");
        TestCertificate.Write(certificate, folder.Combine("tls.key"));
        _secrets["holdfast-tls/tls.crt"] = File.ReadAllText(certificate);
        _secrets["holdfast-tls/tls.key"] = File.ReadAllText(folder.Combine("tls.key"));
        using var host = await ContainerHost.StartAsync();
        var spec = await chart.PrepareAsync(host, _secrets);
        var pod = await host.RunAsync(spec, ContainerHost.Addresses[0]);
        await ReadyAsync(chart, pod);

        Assert.Equal(("8080", "6379"), (chart.PortBehind("8080"), chart.PortBehind("6379")));
        Assert.StartsWith("401", await pod.RequestAsync(Secure, "--cacert", certificate), StringComparison.Ordinal);
        Assert.Equal("201", await pod.ServedAsync(Secure, [.. s_bearer, "--cacert", certificate, "--data", "hello"]));
        Assert.Equal("alice", await pod.RedisAsync("--tls", "--cacert", certificate, "-a", Token, "KEYS", "*"));
        var scrape = chart["PodMonitor"].Items("spec.podMetricsEndpoints").Single();
        Assert.Matches(
            @"\nholdfast_ready(\{.*\})? 1",
            await pod.RequestAsync($"http://pod:{chart.Port(scrape.Text("port"))}{scrape.Text("path")}")
        );
        (await pod.ExecAsync("holdfast", "backup", "/backups/monday")).Success();
        await pod.StopAsync();

        var next = await host.RunAsync(spec, ContainerHost.Addresses[0]);
        await ReadyAsync(chart, next);
        Assert.Equal("200 hello", await next.ServedAsync(Secure, [.. s_bearer, "--cacert", certificate]));
    }

    [Fact]
    public async Task Pods_on_PostgreSQL_share_sessions_and_pass_their_probes_without_the_database()
    {
        var chart = await Chart.RenderAsync(
            """
            engine: postgres
            minReadySeconds: 0
            settings:
              postgres: {url: "postgres://holdfast@postgres:5432/sessions"}
            secrets:
              access: {file: holdfast/access}
              postgres: {password_file: database/password}
            """
        );
        using var host = await ContainerHost.StartAsync();
        await using var postgres = await HostedPostgres.StartAsync(host, "holdfast", Password, "sessions");
        var pods = await StartPodsAsync(chart, host);
        await AssertSharedAsync(chart, pods);

        await postgres.StopAsync();
        await Eventually.TrueAsync(
            async () =>
                (await pods[1].ExecAsync("holdfast", "status")).Success().StartsWith("UNAVAILABLE", StringComparison.Ordinal),
            "a status without the database"
        );
        Assert.Equal("200", await chart.ProbeAsync(pods[1], "livenessProbe"));
        Assert.Equal("200", await chart.ProbeAsync(pods[1], "readinessProbe"));
    }

    [Fact]
    public async Task Pods_on_Cassandra_are_alive_without_the_schema_and_share_sessions_with_it()
    {
        var chart = await Chart.RenderAsync(
            """
            engine: cassandra
            minReadySeconds: 0
            settings:
              cassandra:
                hosts: [127.0.1.1, 127.0.1.2]
                local_dc: eqiad
                authentication: {username: holdfast}
            secrets:
              access: {file: holdfast/access}
              cassandra:
                authentication: {password_file: database/password}
                tls: {ca: database/ca.pem}
            files:
              other-ca.pem: database/ca.pem
            """
        );
        using TemporaryFolder folder = new();
        using var host = await ContainerHost.StartAsync();
        string program = Path.Combine(AppContext.BaseDirectory, "lab.dll");
        var lab = host.Start("dotnet", program, "up", "--dc", "eqiad=3", "--auth", $"holdfast:{Password}", "--tls", folder.Path);
        await Eventually.TrueAsync(
            () => lab.HasExited || new FileInfo(folder.Combine("ca.pem")) is { Exists: true, Length: > 0 },
            "the lab"
        );
        Assert.False(lab.HasExited, lab.Printed);
        _secrets["database/ca.pem"] = File.ReadAllText(folder.Combine("ca.pem"));
        var pods = await StartPodsAsync(chart, host);

        Assert.Equal("200", await chart.ProbeAsync(pods[0], "livenessProbe"));
        Assert.Equal("503", await chart.ProbeAsync(pods[0], "readinessProbe"));
        (await pods[0].ExecAsync("cmp", "/etc/holdfast/other-ca.pem", "/etc/holdfast/cassandra.tls.ca")).Success();
        Ended? applied = null;
        await Eventually.TrueAsync(
            async () =>
            {
                applied = await pods[0].ExecAsync("holdfast", "schema", "apply", "--dc", "eqiad=3");
                return !applied.Printed.Contains(" within ", StringComparison.Ordinal); // a pause of this machine
            },
            "a result of 'schema apply'"
        );
        applied!.Success();
        await AssertSharedAsync(chart, pods);
    }

    private static async Task ReadyAsync(Chart chart, Container pod)
    {
        await pod.ServingAsync();
        Assert.DoesNotContain("warning: ", pod.Log, StringComparison.Ordinal);
        Assert.Equal("200", await chart.ProbeAsync(pod, "livenessProbe"));
        await Eventually.TrueAsync(async () => await chart.ProbeAsync(pod, "readinessProbe") == "200", "a ready pod");
    }

    /// <summary>Writes through the first pod, stops it, and reads through the second.</summary>
    private static async Task AssertSharedAsync(Chart chart, List<Container> pods)
    {
        await ReadyAsync(chart, pods[0]);
        await ReadyAsync(chart, pods[1]);
        Assert.Equal("201", await pods[0].ServedAsync(Session, [.. s_bearer, "--data", "hello"]));
        await pods[0].StopAsync();
        Assert.Equal("200 hello", await pods[1].ServedAsync(Session, s_bearer));
        Assert.Equal("PONG", await pods[1].RedisAsync("-a", Token, "PING"));
        Assert.StartsWith("401", await pods[1].RequestAsync(Session), StringComparison.Ordinal);
    }

    private async Task<List<Container>> StartPodsAsync(Chart chart, ContainerHost host)
    {
        List<Container> pods = [];
        foreach (string address in ContainerHost.Addresses)
        {
            pods.Add(await host.RunAsync((await chart.PrepareAsync(host, _secrets)).Beside(address), address));
        }

        await Task.WhenAll(pods.Select(pod => pod.ServingAsync()));
        return pods;
    }
}

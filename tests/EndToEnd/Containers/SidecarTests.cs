using System.Security.Cryptography;
using Holdfast.Acceptance.Operations;
using Xunit;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Acceptance.Containers;

/// <summary>The sidecar of ops/kubernetes in front of the chart's pods.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SidecarTests
{
    private const string Password = "a password";

    private static YamlNode Sidecar => Read("sidecar.yaml").Items("initContainers").Single();

    [Fact]
    public async Task The_sidecar_finds_the_pods_of_the_chart_passes_tokens_on_and_passes_its_probes_without_any_pod()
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
            """,
            release: "holdfast"
        );
        Dictionary<string, string> secrets = new()
        {
            ["holdfast/access"] = $"shop sha256:{Convert.ToHexStringLower(SHA256.HashData("a-token"u8))} read,write,delete *\n",
            ["database/password"] = Password,
        };
        using var host = await ContainerHost.StartAsync();
        await host.AddNameAsync(chart.Headless.Text("metadata.name"));
        await using var postgres = await HostedPostgres.StartAsync(host, "holdfast", Password, "sessions");
        List<Container> pods = [];
        foreach (string address in ContainerHost.Addresses)
        {
            pods.Add(await host.RunAsync((await chart.PrepareAsync(host, secrets)).Beside(address), address));
        }

        ContainerSpec spec = new()
        {
            Arguments = [.. Sidecar.Items("args").Select(word => $"{word}")],
            Environment = Sidecar.Items("env").ToDictionary(one => one.Text("name"), one => one.Text("value")),
        };
        var sidecar = await host.RunAsync(spec, "127.0.0.1");
        await Task.WhenAll(pods.Select(pod => pod.ServingAsync()));
        await AssertOutlivesAnInstanceAsync(sidecar, pods[0], "-a", "a-token");
        Assert.StartsWith("NOAUTH", await sidecar.RedisAsync("GET", "session"), StringComparison.Ordinal);
        var fromOtherPod = await Ended.OfAsync(host.Start("redis-cli", "-h", ContainerHost.ProxyAddress, "PING"));
        Assert.Contains("Connection refused", fromOtherPod.Printed, StringComparison.Ordinal);

        await pods[1].StopAsync();
        await WaitForAsync(sidecar, "UNAVAILABLE");
        await AskAsync(Sidecar.Find("startupProbe.httpGet")!);
        await AskAsync(Sidecar.Find("livenessProbe.httpGet")!);
        string metrics = await AskAsync(Read("sidecar-monitor.yaml").Items("spec.podMetricsEndpoints").Single());
        Assert.Contains("holdfast_proxy_instances{state=\"serving\"} 0", metrics, StringComparison.Ordinal);
        await sidecar.StopAsync();

        // The kubelet and Prometheus come to the address of the pod.
        Task<string> AskAsync(YamlNode request)
        {
            string port = Sidecar.Items("ports").Single(one => one.Text("name") == request.Text("port")).Text("containerPort");
            return host.SucceedAsync(
                "curl",
                "-q",
                "--silent",
                "--fail",
                "--noproxy",
                "*",
                $"http://{ContainerHost.ProxyAddress}:{port}{request.Text("path")}"
            );
        }
    }

    [Fact]
    public void The_sidecar_starts_before_the_application_stops_after_it_and_has_the_job_of_the_rules()
    {
        Assert.Equal("Always", Sidecar.Text("restartPolicy"));
        Assert.Null(Sidecar.Find("readinessProbe"));
        Assert.Equal("true", Sidecar.Text("securityContext.readOnlyRootFilesystem"));
        string job = Read("sidecar-monitor.yaml")
            .Items("spec.podMetricsEndpoints")
            .SelectMany(scrape => scrape.Items("relabelings"))
            .Single(rule => rule.Find("targetLabel") is YamlScalarNode { Value: "job" })
            .Text("replacement");
        Assert.Contains(AlertRules.Alerts, alert =>
            alert.Name == "ProxyDown" && alert.Expression.Contains($"job=\"{job}\"", StringComparison.Ordinal)
        );
    }

    private static YamlNode Read(string file) =>
        Nodes.Parse(File.ReadAllText(RepositoryRoot.Combine("ops/kubernetes", file))).Single();

    /// <param name="login">Options of redis-cli.</param>
    private static async Task AssertOutlivesAnInstanceAsync(Container proxy, Container instance, params string[] login)
    {
        await proxy.ServingAsync();
        Assert.DoesNotContain("warning: ", proxy.Log, StringComparison.Ordinal);
        await WaitForAsync(proxy, "You can stop one");
        Assert.Equal("OK", await proxy.RedisAsync([.. login, "SET", "session", "alice"]));
        await instance.StopAsync();
        Assert.Equal("alice", await proxy.RedisAsync([.. login, "GET", "session"]));
    }

    private static Task WaitForAsync(Container proxy, string status) =>
        Eventually.TrueAsync(
            async () => (await proxy.ExecAsync("holdfast", "status")).Success().Contains(status, StringComparison.Ordinal),
            $"the status '{status}'"
        );
}

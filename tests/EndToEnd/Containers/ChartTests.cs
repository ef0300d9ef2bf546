using Holdfast.Acceptance.Operations;
using Xunit;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Acceptance.Containers;

/// <summary>The Helm chart renders valid manifests, and refuses wrong values.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ChartTests
{
    [Theory]
    [InlineData("image=", "image is not set")]
    [InlineData("openToEveryPod=false", "every pod of the cluster could read")]
    [InlineData("replicas=2", "the embedded store belongs to one pod")]
    [InlineData("engine=postgres", "engine postgres needs a URL")]
    [InlineData("engine=cassandra", "engine cassandra needs hosts")]
    [InlineData("engine=redis", "must be one of")]
    [InlineData("settings.redis.tls_port=6380,plainPorts=false", "TLS needs a certificate")]
    [InlineData("replicaCount=2", "replicaCount")]
    [InlineData("settings.postgres.url=postgres://db/sessions", "postgres.url has no effect, because engine is embedded")]
    [InlineData("settings.listen_port=9000", "the chart sets listen_port itself")]
    [InlineData("settings.shutdown.drain=1m", "the chart sets shutdown.drain itself")]
    [InlineData("settings.storage.embedded.path=/tmp", "the chart sets storage.embedded.path itself")]
    [InlineData("settings.move.password=hunter2", "set secrets.move.password_file")]
    [InlineData("engine=postgres,settings.postgres.url=postgres://me:hunter2@db/sessions", "set secrets.postgres.url_file")]
    [InlineData("secrets.move.password_file=hunter2", "as SECRET/KEY")]
    [InlineData("secrets.move.password=old/password", "is no setting that names a file")]
    [InlineData("enabled=false", "condition: holdfast.enabled")]
    [InlineData("service.type=NodePort", "would open all sessions beyond the cluster")]
    [InlineData("recovery.action=repair", "recovery needs a time")]
    [InlineData("extraEnv[0].name=HOLDFAST__POSTGRES__URL,extraEnv[0].value=hunter2", "the chart must know postgres.url")]
    public async Task Wrong_values_are_refused_with_the_remedy(string values, string message)
    {
        var helm = await Chart.HelmAsync(
            "template",
            Chart.Folder,
            "--set",
            "image=holdfast:test,openToEveryPod=true",
            "--set",
            values
        );

        Assert.NotEqual(0, helm.ExitCode);
        Assert.Contains(message, helm.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", helm.Printed, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 6379)]
    [InlineData(false, 6380)]
    public async Task A_TLS_port_opens_beside_the_plain_one_and_then_replaces_it(bool hasPlainPorts, int listenPort)
    {
        const string Values = "image=h,openToEveryPod=true,secrets.tls.cert=t/c,secrets.tls.key=t/k,settings.redis.tls_port=6380";

        var helm = await Chart.HelmAsync("template", Chart.Folder, "--set", $"{Values},plainPorts={hasPlainPorts}");

        Assert.Contains("{ name: rediss, port: 6380, targetPort: rediss }", helm.Printed, StringComparison.Ordinal);
        Assert.Contains("{ name: rediss, containerPort: 6380 }", helm.Printed, StringComparison.Ordinal);
        Assert.Matches($"REDIS__LISTEN_PORT\\s+value: \"{listenPort}\"", helm.Printed);
        Assert.Equal(hasPlainPorts, helm.Printed.Contains("port: 6379", StringComparison.Ordinal));
        Assert.Equal(hasPlainPorts, helm.Printed.Contains("REDIS__TLS_PORT", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("shop.eu", "shop-eu-holdfast")]
    [InlineData("2nd", "holdfast-2nd")]
    public async Task Any_release_name_and_any_annotation_give_what_Kubernetes_takes(string release, string name)
    {
        const string Values = "image=holdfast:test,openToEveryPod=true,podAnnotations.x=true,podLabels.y=5,nodeSelector.z=false";

        var helm = await Chart.HelmAsync("template", release, Chart.Folder, "--set", Values);

        Assert.All([$"name: {name}\n", "x: \"true\"", "\"y\": \"5\"", "z: \"false\""], text =>
            Assert.Contains(text, helm.Printed, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_embedded_store_has_one_pod_at_a_time_and_a_volume_that_outlives_the_release()
    {
        var chart = await Chart.RenderAsync("openToEveryPod: true");

        Assert.Equal(["Deployment", "PersistentVolumeClaim", "Service"], chart.Kinds);
        Assert.Equal(
            ("1", "Recreate"),
            (chart["Deployment"].Text("spec.replicas"), chart["Deployment"].Text("spec.strategy.type"))
        );
        Assert.Equal("keep", chart["PersistentVolumeClaim"].Map("metadata.annotations")["helm.sh/resource-policy"]);
        Assert.Equal(ContainerImage.Volumes, chart.Container.Items("volumeMounts").Select(mount => mount.Text("mountPath")));
    }

    [Fact]
    public async Task One_value_turns_listing_on_with_a_secret_outside_the_volume()
    {
        var chart = await Chart.RenderAsync("{openToEveryPod: true, listing: true}");

        Assert.Equal("/etc/holdfast/listing.key_file", chart.Variables["HOLDFAST__LISTING__KEY_FILE"]);
        Assert.Equal(64, Convert.FromBase64String(chart["Secret"].Text("data.key")).Length);
        Assert.Contains(chart["Secret"].Text("metadata.name"), $"{chart.Pod.Find("volumes")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_is_enough_to_keep_other_pods_out()
    {
        var chart = await Chart.RenderAsync("secrets: {redis.password_file: holdfast/password}");

        Assert.StartsWith("/etc/holdfast/", chart.Variables["HOLDFAST__REDIS__PASSWORD_FILE"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Several_pods_have_a_budget_and_a_grace_period_that_follows_the_drain()
    {
        var chart = await Chart.RenderAsync(
            """
            engine: postgres
            secrets: {postgres.url_file: database/uri, access: {file: holdfast/access}}
            shutdown: {drainSeconds: 40}
            podLabels: {team: web}
            monitoring: {enabled: true}
            """
        );

        Assert.Equal(["Deployment", "PodDisruptionBudget", "PodMonitor", "PrometheusRule", "Service", "Service"], chart.Kinds);
        Assert.Equal("2", chart["Deployment"].Text("spec.replicas"));
        Assert.Equal("1", chart["PodDisruptionBudget"].Text("spec.maxUnavailable"));
        Assert.Equal(
            ("40s", "10s"),
            (chart.Variables["HOLDFAST__SHUTDOWN__DRAIN"], chart.Variables["HOLDFAST__SHUTDOWN__TIMEOUT"])
        );
        Assert.Equal("55", chart.Pod.Text("terminationGracePeriodSeconds"));

        var selector = chart["Service"].Map("spec.selector");
        Assert.ProperSubset(chart["Deployment"].Map("spec.template.metadata.labels").ToHashSet(), selector.ToHashSet());
        Assert.Equal(selector, chart.Headless.Map("spec.selector"));
        Assert.All(["Deployment", "PodDisruptionBudget", "PodMonitor"], kind =>
            Assert.Equal(selector, chart[kind].Map("spec.selector.matchLabels"))
        );
    }

    [Theory]
    [InlineData("", "35", "35s", "50")]
    [InlineData("minReadySeconds: 0", "0", "5s", "20")]
    public async Task Proxies_get_all_pods_in_one_name_and_time_to_resolve_it_during_an_upgrade_or_a_node_drain(
        string value,
        string seconds,
        string drain,
        string grace
    )
    {
        var chart = await Chart.RenderAsync(
            "engine: cassandra\nopenToEveryPod: true\nsettings: {cassandra.hosts: [db]}\n" + value,
            release: new string('a', 53)
        );

        Assert.Equal($"{new string('a', 53)}-headless", chart.Headless.Text("metadata.name")); // a name has at most 63 characters
        Assert.Equal(chart["Service"].Map("metadata.labels"), chart.Headless.Map("metadata.labels"));
        Assert.Equal("true", chart.Headless.Text("spec.publishNotReadyAddresses"));
        Assert.Equal(seconds, chart["Deployment"].Text("spec.minReadySeconds"));
        Assert.Equal(
            (drain, grace),
            (chart.Variables["HOLDFAST__SHUTDOWN__DRAIN"], chart.Pod.Text("terminationGracePeriodSeconds"))
        );
    }

    [Fact]
    public async Task Settings_of_every_kind_pass_through()
    {
        var chart = await Chart.RenderAsync(
            """
            openToEveryPod: true
            settings:
              limits: {max_value_bytes: 2097152}
              admin.only: false
              default_ttl: 0
              log_level:
              telemetry: {trace_sample_ratio: 0.5}
              sessions: {final_logout_prefixes: ["a:", "$(b)"]}
            """
        );

        Assert.Equal("2097152", chart.Variables["HOLDFAST__LIMITS__MAX_VALUE_BYTES"]);
        Assert.Equal("false", chart.Variables["HOLDFAST__ADMIN__ONLY"]);
        Assert.Equal("0", chart.Variables["HOLDFAST__DEFAULT_TTL"]);
        Assert.Equal("0.5", chart.Variables["HOLDFAST__TELEMETRY__TRACE_SAMPLE_RATIO"]);
        Assert.Contains(chart.Container.Items("env"), variable => variable.Text("value") == "a:,$$(b)");
        Assert.DoesNotContain("HOLDFAST__LOG_LEVEL", chart.Variables.Keys);
    }

    [Fact]
    public async Task The_rules_and_the_scrape_are_those_of_ops_prometheus()
    {
        ForeignProgram.SkipUnlessInstalled(RuleTests.Promtool);
        var chart = await Chart.RenderAsync("{openToEveryPod: true, monitoring: {enabled: true, labels: {release: ours}}}");
        using TemporaryFolder folder = new();
        using (var file = File.CreateText(folder.Combine("rules.yml")))
        {
            new YamlStream(new YamlDocument(chart["PrometheusRule"]["spec"])).Save(file, assignAnchors: false);
        }

        var (isValid, printed) = await ForeignProgram.RunAsync(folder.Path, RuleTests.Promtool, "check", "rules", "rules.yml");
        Assert.True(isValid, printed);
        var groups = chart["PrometheusRule"].Items("spec.groups").ToList();
        Assert.Equal(
            AlertRules.All.Select(rule => rule.Expression),
            groups.SelectMany(group => group.Items("rules")).Select(rule => rule.Text("expr"))
        );

        var prometheus = Yaml.Load(Path.Combine(AlertRules.Folder, "prometheus.yml"));
        var scrape = chart["PodMonitor"].Items("spec.podMetricsEndpoints").Single();
        Assert.Equal(prometheus.Text("global.evaluation_interval"), groups[0].Text("interval"));
        Assert.Equal(prometheus.Text("global.scrape_interval"), scrape.Text("interval"));
        Assert.Equal(
            [JobOf(chart), $"{JobOf(chart)}-proxy", $"{JobOf(chart)}-node"],
            prometheus.Items("scrape_configs").Select(job => job.Text("job_name"))
        );
        Assert.All(["PodMonitor", "PrometheusRule"], kind => Assert.Equal("ours", chart[kind].Text("metadata.labels.release")));
    }

    [Fact]
    public async Task Another_job_and_other_links_reach_every_rule()
    {
        var chart = await Chart.RenderAsync(
            "{openToEveryPod: true, monitoring: {enabled: true, job: shop, docsUrl: 'https://wiki.test', grafanaUrl: 'https://graphs.test'}}"
        );
        string rules = string.Join('\n', chart["PrometheusRule"].AllNodes.OfType<YamlScalarNode>());

        Assert.Equal("shop", JobOf(chart));
        Assert.Contains("""absent(up{job="shop"})""", rules, StringComparison.Ordinal);
        Assert.Contains("""up{job="shop-proxy"}""", rules, StringComparison.Ordinal);
        Assert.Contains("""up{job="shop-node"}""", rules, StringComparison.Ordinal);
        Assert.DoesNotMatch("""job=~?["']holdfast|\.example""", rules);
    }

    [Fact]
    public async Task The_rules_for_the_disks_take_the_node_exporters_that_a_site_has()
    {
        var chart = await Chart.RenderAsync(
            """{openToEveryPod: true, monitoring: {enabled: true, nodeExporters: 'job="node", cluster="sessions"'}}"""
        );
        string rules = string.Join('\n', chart["PrometheusRule"].AllNodes.OfType<YamlScalarNode>());

        Assert.Contains("""up{job="node", cluster="sessions"}""", rules, StringComparison.Ordinal);
        Assert.DoesNotContain("holdfast-node", rules, StringComparison.Ordinal);
    }

    [Fact]
    public void Its_versions_are_that_of_Holdfast()
    {
        var chart = Yaml.Load(Path.Combine(Chart.Folder, "Chart.yaml"));
        var version = typeof(ChartTests).Assembly.GetName().Version!.ToString(3);

        Assert.Equal((version, version), (chart.Text("version"), chart.Text("appVersion")));
    }

    private static string JobOf(Chart chart) =>
        chart["PodMonitor"]
            .Items("spec.podMetricsEndpoints")
            .SelectMany(scrape => scrape.Items("relabelings"))
            .Single(rule => rule.Text("targetLabel") == "job")
            .Text("replacement");
}

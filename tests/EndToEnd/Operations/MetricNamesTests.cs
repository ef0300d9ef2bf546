using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>A running server has each metric of the rules, the dashboards and docs/reference/metrics.md.</summary>
public sealed class MetricNamesTests(RunningServers servers) : IClassFixture<RunningServers>
{
    private static IEnumerable<(string Where, string Name)> Asked =>
        AlertRules.All.SelectMany(rule => MetricText.NamesIn(rule.Expression).Select(name => (rule.Name, name)))
            .Concat(from dashboard in Dashboards.All
                    from query in dashboard.Queries
                    from name in MetricText.NamesIn(query.Expression)
                    select ($"{dashboard.Uid}: {query.Panel}", name));

    [Fact]
    public async Task Every_metric_of_a_rule_or_a_dashboard_is_in_a_running_server()
    {
        HashSet<string> known = [.. (await ScrapesAsync()).SelectMany(MetricText.Names), .. AlertRules.All.Where(rule => !rule.IsAlert).Select(rule => rule.Name)];

        Assert.NotEmpty(Asked);
        Assert.All(Asked, asked => Assert.True(known.Contains(asked.Name), $"{asked.Where} asks for {asked.Name}, which nobody measures"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_page_of_metrics_says_what_the_program_measures()
    {
        string page = MetricsPage.Write(await ScrapesAsync());
        string file = RepositoryRoot.Combine("docs/reference/metrics.md");
        if (Environment.GetEnvironmentVariable("HOLDFAST_WRITE_PAGES") == "1")
        {
            File.WriteAllText(file, page);
        }

        Assert.Equal(page, File.ReadAllText(file).ReplaceLineEndings("\n"));
    }

    [Fact]
    public async Task Every_released_metric_is_kept_with_its_type_and_labels()
    {
        List<string> today = [];
        string[] page = MetricsPage.Write(await ScrapesAsync()).Split('\n');
        foreach (string row in page.Where(line => line.StartsWith("| `", StringComparison.Ordinal)))
        {
            string[] cells = row.Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries);
            today.Add($"{cells[1]} {cells[2]}");
            today.AddRange(cells[3].Split(", ").Where(label => label != "–").Select(label => $"{cells[1]} {{{label}}}"));
        }

        Released.ReleasedList.AssertKept("metrics.txt", today);
    }

    /// <summary>An alert whose metric a proxy lacks is blind for it. One that is meant for instances would be a false alarm.</summary>
    [Fact]
    public void A_proxy_has_the_metrics_of_the_alerts_that_concern_it_and_of_no_other()
    {
        IReadOnlySet<string> measured = MetricText.Names(servers.Proxy);

        Assert.Equal(
            [
                "BackgroundLoopFailing", "CertificateExpires", "LogErrors", "ProxyCommandsFailing", "ProxyHasNoInstance", "ProxyInstanceOut",
                "ProxyInstanceRefused", "RequestsRefused",
            ],
            AlertRules.All.Where(rule => MetricText.NamesIn(rule.Expression).Any(measured.Contains))
                .Select(rule => rule.Name).Distinct().Order(StringComparer.Ordinal));
        Assert.All(["tls.cert", "proxy.tls.ca"], setting => Assert.Contains($"{{setting=\"{setting}\"}}", servers.Proxy, StringComparison.Ordinal));
    }

    [Fact]
    public void The_rules_name_only_states_that_a_proxy_has_and_the_help_names_all()
    {
        HashSet<string> states = [.. Regex.Matches(servers.Proxy, @"holdfast_proxy_instances\{state=""(\w+)""").Select(match => match.Groups[1].Value)];
        HashSet<string> named =
        [
            .. AlertRules.All.SelectMany(rule => Regex.Matches(rule.Expression, @"holdfast_proxy_instances\{state[=!~]+""(.+?)"""))
                .SelectMany(match => match.Groups[1].Value.Split('|')),
        ];

        Assert.NotEmpty(named);
        Assert.Subset(states, named);
        Assert.All(states, state => Assert.Matches($@"# HELP holdfast_proxy_instances .*\b{state}\b", servers.Proxy));
    }

    private async Task<string[]> ScrapesAsync() => [servers.OnCluster, servers.Embedded, servers.Proxy, await servers.OnPostgresAsync()];
}

/// <summary>docs/reference/metrics.md, made of what running servers say of their metrics.</summary>
internal static class MetricsPage
{
    private const string Preface = """
        # Metrics

        <!-- Written by a test: `HOLDFAST_WRITE_PAGES=1 ./test EndToEnd`. It fails when this page and the program differ. -->

        Prometheus can scrape `/metrics` on the admin port, 8089 by default. The HTTP port serves it too, unless `admin.only` is set.
        Besides the metrics below, Holdfast exports .NET's own `kestrel_*` and `dotnet_*`. No metric contains the key or the value of a session.

        All counters exist from the start, with the value 0. The exception is the label `prefix`: only the
        [busiest key prefixes](../operate/monitoring.md#which-keys) have a series.

        A *coordinator* is a Cassandra node to which Holdfast sends requests. Holdfast writes *test sessions* of its own, to check
        the storage. The names of the metrics call them canaries or sentinels.

        A [proxy](../operate/proxy.md) exports the metrics under [The proxy](#the-proxy). Like an instance, it also reports its version, its log
        messages, the expiry of its certificates, refused requests and failed background tasks.

        """;

    private static readonly (string Title, Func<string, bool> Belongs)[] s_tables =
    [
        ("Users", name => name is "holdfast_active_sessions" or "holdfast_logins_total" or "holdfast_logouts_total" or "holdfast_misses_total"
            or "holdfast_flushes_total" or "holdfast_users_lost"),
        ("Requests and the objective", name => name.StartsWith("http_", StringComparison.Ordinal) || name.Contains("_slo_", StringComparison.Ordinal)
            || name.Contains("_storage_", StringComparison.Ordinal) || name.Contains("_limit_", StringComparison.Ordinal)
            || name.Contains("_redis_", StringComparison.Ordinal) || name is "holdfast_refusals_total" or "holdfast_logout_dropped_writes_total" or "holdfast_logout_overtaken_writes_total" or "holdfast_logout_refused_writes_total"),
        ("Keys by prefix", name => name.StartsWith("holdfast_prefix_", StringComparison.Ordinal)),
        ("Canary", name => name.StartsWith("holdfast_canary_", StringComparison.Ordinal)),
        ("Session loss", name => name.StartsWith("holdfast_session_", StringComparison.Ordinal)),
        ("Embedded store", name => name.StartsWith("holdfast_embedded_", StringComparison.Ordinal)),
        ("PostgreSQL", name => name.StartsWith("holdfast_postgres_", StringComparison.Ordinal)),
        ("The proxy", name => name.StartsWith("holdfast_proxy_", StringComparison.Ordinal)),
        ("Cassandra coordinators", name => name.StartsWith("holdfast_coordinator_", StringComparison.Ordinal)),
        ("Requests to Cassandra", name => name.StartsWith("holdfast_cql_", StringComparison.Ordinal) || name.StartsWith("holdfast_deletes_", StringComparison.Ordinal)
            || name.StartsWith("db_client_", StringComparison.Ordinal)),
        ("The service", name => name.StartsWith("holdfast_", StringComparison.Ordinal) || name.StartsWith("kask_", StringComparison.Ordinal)),
    ];

    public static string Write(params string[] scrapes)
    {
        SortedDictionary<string, Metric> metrics = new(StringComparer.Ordinal);
        foreach (string line in scrapes.SelectMany(scrape => scrape.Split('\n')))
        {
            Read(line, metrics);
        }

        metrics["db_client_operation_duration_seconds"].Labels.Add("error_type"); // on what failed alone, and here nothing has to
        StringBuilder page = new(Preface);
        foreach ((string title, Func<string, bool> belongs) in s_tables)
        {
            string[] here = [.. metrics.Keys.Where(belongs)];
            if (here.Length > 0)
            {
                page.Append(CultureInfo.InvariantCulture, $"\n## {title}\n\n| metric | type | labels | what it says |\n|---|---|---|---|\n");
            }

            foreach (string name in here)
            {
                Metric metric = metrics[name];
                string labels = metric.Labels.Count == 0 ? "–" : string.Join(", ", metric.Labels.Select(label => $"`{label}`"));
                page.Append(CultureInfo.InvariantCulture, $"| `{name}` | {metric.Type} | {labels} | {metric.Help.TrimEnd('.')} |\n");
                metrics.Remove(name);
            }
        }

        return page.ToString();
    }

    private static void Read(string line, SortedDictionary<string, Metric> metrics)
    {
        string[] words = line.Split(' ', 4);
        if (words is ["#", "TYPE", var typed, var type])
        {
            Of(typed).Type = type;
        }
        else if (words is ["#", "HELP", var helped, var help])
        {
            Of(helped).Help = help;
        }
        else if (line.IndexOf('{', StringComparison.Ordinal) is > 0 and var open)
        {
            string name = line[..open];
            string? family = metrics.ContainsKey(name) ? name : ((string[])["_bucket", "_sum", "_count"])
                .Where(name.EndsWith).Select(end => name[..^end.Length]).FirstOrDefault(metrics.ContainsKey);
            if (family is not null)
            {
                metrics[family].Labels.UnionWith(line[(open + 1)..line.LastIndexOf('}')].Split("\",", StringSplitOptions.RemoveEmptyEntries)
                    .Select(pair => pair.Split('=')[0]).Where(label => label != "le"));
            }
        }

        Metric Of(string name) => metrics.TryGetValue(name, out Metric? metric) ? metric : metrics[name] = new Metric();
    }

    private sealed class Metric
    {
        public string Type { get; set; } = "";

        public string Help { get; set; } = "";

        public SortedSet<string> Labels { get; } = new(StringComparer.Ordinal);
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Crash;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>What an operator does with a new site: the service is there before its cluster is, then the schema, then maintenance.</summary>
public sealed class NewClusterTests : IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task It_starts_with_no_cluster_says_why_and_serves_when_there_is_one_with_a_schema()
    {
        await using ClusterOnSockets cluster = ClusterOnSockets.Make(11);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, "eqiad");

        JsonNode unready = await UnreadyAsync(holdfast, cluster.Hosts);
        Assert.Equal("starting", (string?)unready["status"]);
        Assert.All(cluster.Hosts, host => Assert.Contains($"{host}:{cluster.Port} (connection refused)", (string?)unready["reason"], StringComparison.Ordinal));
        Assert.DoesNotContain("reason", await TextAsync(new Uri(holdfast.Root, "readyz"), HttpStatusCode.ServiceUnavailable), StringComparison.Ordinal);
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.ServiceUnavailable);
        await SaysAsync(holdfast, $"{cluster.Hosts[0]}:{cluster.Port} (connection refused)");

        await cluster.OpenAsync();
        await SaysAsync(holdfast, "keyspace kask does not exist");
        Assert.Contains("it has codfw, eqiad", (await CommandAsync(holdfast, 1, "schema", "apply", "--dc", "eqiad=3", "codf=3")).Error, StringComparison.Ordinal);
        string printed = (await CommandAsync(holdfast, 0, "schema", "--dc", "eqiad=3", "codfw=3")).Output;
        Assert.Contains("""CREATE TABLE IF NOT EXISTS "kask"."values" (key text PRIMARY KEY, value blob);""", printed, StringComparison.Ordinal);
        await CommandAsync(holdfast, 0, "schema", "apply", "--dc", "eqiad=3", "codfw=3");
        await CommandAsync(holdfast, 0, "schema", "apply", "--dc", "eqiad=3", "codfw=3"); // and again changes nothing

        await holdfast.WaitUntilReadyAsync();
        using HttpResponseMessage stored = await _http.PostAsync(new Uri(holdfast.Sessions, "a"), new StringContent("hello"));
        Assert.Equal(HttpStatusCode.Created, stored.StatusCode);
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));
        await SaysAsync(holdfast, "Schema: the keyspace 'kask' does not exist");
        await SaysAsync(holdfast, "Nothing was found in the cluster that would lose sessions"); // the checks run again with the schema
    }

    [Fact]
    public async Task An_operator_drains_one_coordinator_at_a_time_and_gives_it_back()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(12);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await StateAsync(holdfast, cluster.Hosts, "Up");

        string table = (await CommandAsync(holdfast, 0, "coordinators", "drain", cluster.Hosts[0])).Output;
        Assert.Matches($@"{cluster.Hosts[0]}:\d+ +Draining ", table);
        Assert.Matches($@"(?m)^{cluster.Hosts[0]}:\d+: Operator", table);
        Assert.DoesNotMatch(@"(?m)^.{81}", table);
        Assert.Matches($@"{cluster.Hosts[0]}:\d+ +Draining .* Operator", (await CommandAsync(holdfast, 0, "coordinators", "--wide")).Output);
        string low = await InTerminalAsync(holdfast, "coordinators", rows: 11);
        Assert.Contains("Draining", low, StringComparison.Ordinal);
        Assert.Contains("and 2 more", low, StringComparison.Ordinal);
        Assert.InRange(low.Split('\n').Length, 1, 11);
        long before = (long)await ServedAsync(holdfast, cluster.Hosts[0]);
        for (int i = 0; i < 50; i++)
        {
            await TextAsync(new Uri(holdfast.Sessions, $"none-{i}"), HttpStatusCode.NotFound);
        }

        Assert.Equal(before, (long)await ServedAsync(holdfast, cluster.Hosts[0]));
        Assert.Contains($"{cluster.Hosts[0]} is out of service", (await CommandAsync(holdfast, 1, "coordinators", "drain", cluster.Hosts[2])).Error, StringComparison.Ordinal);
        Assert.Contains("(404)", (await CommandAsync(holdfast, 1, "coordinators", "undrain", "127.9.9.9")).Error, StringComparison.Ordinal);

        await CommandAsync(holdfast, 0, "coordinators", "undrain", cluster.Hosts[0]);
        await StateAsync(holdfast, cluster.Hosts, "Up");

        (int ExitCode, string Output, string Error)[] both =
            await Task.WhenAll(cluster.Hosts.Take(2).Select(host => RunAsync(holdfast, "coordinators", "drain", host)));
        Assert.Equal([0, 1], both.Select(one => one.ExitCode).Order());
        await CommandAsync(holdfast, 0, "coordinators", "undrain", cluster.Hosts[Array.FindIndex(both, one => one.ExitCode == 0)]);
        await StateAsync(holdfast, cluster.Hosts, "Up");

        Assert.Contains("health.mode observe", (await CommandAsync(holdfast, 0, "coordinators", "mode", "observe")).Output, StringComparison.Ordinal);
        Assert.Contains("health.mode act", (await CommandAsync(holdfast, 0, "coordinators", "mode", "act")).Output, StringComparison.Ordinal);
        await SaysAsync(holdfast, "Nothing was found in the cluster that would lose sessions");
    }

    [Fact]
    public async Task An_operator_who_asks_first_restarts_one_host_after_the_other()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(14);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        string status = (await CommandAsync(holdfast, 0, "status", "--wait", "10m")).Output;
        Assert.StartsWith("HEALTHY\nAll sessions are served, and one host may go down.\n", status, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"(?m)^.{81}", status);

        Assert.Equal($"yes: without {cluster.Hosts[0]} every session keeps its quorum.\n", (await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[0])).Output);
        Assert.Matches($@"^not now: {cluster.Hosts[0]} was cleared at \d\d:\d\d:\d\dZ and has not restarted yet\.$", (await CommandAsync(holdfast, 75, "ok-to-stop", cluster.Hosts[1])).Output);
        Assert.StartsWith("DEGRADED\n", (await CommandAsync(holdfast, 0, "status")).Output, StringComparison.Ordinal);
        await CommandAsync(holdfast, 1, "ok-to-stop", cluster.Hosts[1], "--withdraw");
        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[0], "--withdraw");
        await CommandAsync(holdfast, 1, "ok-to-stop", "127.9.9.9");

        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[1]);
        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.FromSeconds(1), "rejoin-blind", "eqiad-2", "down=1s", "for=10s")));
        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[2], "--wait", "10m");
        Assert.True(await cluster.IsWellAsync(), "a yes while a host is blind");
    }

    [Fact]
    public async Task A_lost_data_centre_is_replaced_by_the_next_one_until_it_is_back()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        using HttpResponseMessage stored = await _http.PostAsync(new Uri(holdfast.Sessions, "a"), new StringContent("hello"));
        Assert.Equal(HttpStatusCode.Created, stored.StatusCode);

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "kill", "eqiad")));
        await UsedAsync("codfw");
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));
        Assert.Contains("data centre eqiad (lost: requests go to codfw)", (await CommandAsync(holdfast, 0, "coordinators")).Output, StringComparison.Ordinal);
        await SaysAsync(holdfast, "No coordinator of data centre eqiad serves: requests go to data centre codfw");
        Assert.Contains(
            "holdfast_cql_data_center_in_use{data_center=\"codfw\",local=\"no\"} 1", await TextAsync(new Uri(holdfast.Root, "metrics"), HttpStatusCode.OK), StringComparison.Ordinal);

        await cluster.HealAsync();
        await UsedAsync("eqiad");
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));

        Task UsedAsync(string dataCenter) => Eventually.TrueAsync(
            async () => (string?)(await ClusterAsync(holdfast))["dataCenterInUse"] == dataCenter, $"requests that go to {dataCenter}");
    }

    [Fact]
    public async Task Without_a_local_data_centre_it_takes_the_one_it_finds_and_warns()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, localDataCenter: null);
        await holdfast.WaitUntilReadyAsync();
        await SaysAsync(holdfast, "No local data centre is configured: using eqiad");
        await SaysAsync(holdfast, "cassandra.query_timeout_ms of 60000 is longer than clients wait: a request ends after ");
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.NotFound);
    }

    /// <summary>A likely slip of the pen: it is told in the log and by readiness, with the data centres that there are, and no session is called absent.</summary>
    [Fact]
    public async Task A_local_data_centre_that_no_host_is_in_is_told_with_those_that_there_are()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(18);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, localDataCenter: "eqaid");
        await SaysAsync(holdfast, "No host of the cluster is in the local data centre 'eqaid'; there are: codfw, eqiad");
        await UnreadyAsync(holdfast, ["no host of the cluster is in the local data centre 'eqaid'; there are: codfw, eqiad"]);
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.ServiceUnavailable);
        await SaysAsync(holdfast, "No coordinator is in service: no host of the cluster is in the local data centre"); // again and again
    }

    /// <summary>Waits until the reason has all these parts, because readiness is asked of the storage once a second only.</summary>
    private async Task<JsonNode> UnreadyAsync(HoldfastProcess holdfast, IReadOnlyList<string> parts)
    {
        JsonNode? answer = null;
        await Eventually.TrueAsync(
            async () =>
            {
                answer = JsonNode.Parse(await TextAsync(new Uri(holdfast.Admin, "readyz"), HttpStatusCode.ServiceUnavailable));
                return parts.All(part => ((string?)answer!["reason"])?.Contains(part, StringComparison.Ordinal) == true);
            },
            "the whole reason");
        return answer!;
    }

    private Task StateAsync(HoldfastProcess holdfast, IReadOnlyList<string> hosts, string state) => Eventually.TrueAsync(
        async () =>
        {
            JsonArray all = (JsonArray)(await ClusterAsync(holdfast))["coordinators"]!;
            return all.Count == hosts.Count && all.All(coordinator => (string?)coordinator!["state"] == state);
        },
        $"all coordinators in state {state}");

    private async Task<JsonNode> ServedAsync(HoldfastProcess holdfast, string host) =>
        ((JsonArray)(await ClusterAsync(holdfast))["coordinators"]!)
            .Single(coordinator => ((string)coordinator!["address"]!).StartsWith($"{host}:", StringComparison.Ordinal))!["served"]!;

    private async Task<JsonNode> ClusterAsync(HoldfastProcess holdfast) =>
        (await _http.GetFromJsonAsync<JsonNode>(new Uri(holdfast.Admin, "admin/coordinators")))!;

    private async Task<string> TextAsync(Uri uri, HttpStatusCode expected)
    {
        using HttpResponseMessage answer = await _http.GetAsync(uri);
        Assert.Equal(expected, answer.StatusCode);
        return await answer.Content.ReadAsStringAsync();
    }

    private static async Task<string> InTerminalAsync(HoldfastProcess holdfast, string command, int rows)
    {
        string typed = $"stty cols 80 rows {rows}; '{Path.Combine(AppContext.BaseDirectory, "holdfast")}' {command} --config '{holdfast.Configuration}'";
        using Process script = Process.Start(
            new ProcessStartInfo("script", ["-qec", typed, "/dev/null"]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        return await script.StandardOutput.ReadToEndAsync().WithinLimitAsync();
    }

    private static Task SaysAsync(HoldfastProcess holdfast, string text) => holdfast.UntilLoggedAsync(text);

    private static async Task<(string Output, string Error)> CommandAsync(HoldfastProcess holdfast, int exitCode, params string[] arguments)
    {
        var (code, output, error) = await RunAsync(holdfast, arguments);
        Assert.True(code == exitCode, $"{string.Join(' ', arguments)} ended with {code}: {output}{error}");
        return (output, error);
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(HoldfastProcess holdfast, params string[] arguments)
    {
        ProcessStartInfo start = new(
            Path.Combine(AppContext.BaseDirectory, "holdfast"), [.. arguments, "--config", holdfast.Configuration])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process command = Process.Start(start)!;
        Task<string> output = command.StandardOutput.ReadToEndAsync();
        string error = await command.StandardError.ReadToEndAsync().WithinLimitAsync();
        await command.EndAsync();
        return (command.ExitCode, await output, error);
    }
}

using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Crash;
using Holdfast.Testing.Incidents.Plans;
using Xunit;
using static Holdfast.Acceptance.Cluster.InstanceCalls;

namespace Holdfast.Acceptance.Cluster;

/// <summary>An operator takes hosts out of service with the commands of the program.</summary>
public sealed class MaintenanceTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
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
        await holdfast.UntilLoggedAsync("Nothing was found in the cluster that would lose sessions");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_drain_outlasts_its_instance_and_holds_for_all_instances()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(12);
        await using (HoldfastProcess first = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true))
        {
            await StateAsync(first, cluster.Hosts, "Up");
            await CommandAsync(first, 0, "coordinators", "drain", cluster.Hosts[0]);
        }

        await using HoldfastProcess second = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await using HoldfastProcess third = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await Eventually.TrueAsync(
            async () => (await CoordinatorStates.ReadAsync(second.Root)).Any(
                host => host.Key.StartsWith($"{cluster.Hosts[0]}:", StringComparison.Ordinal) && host.Value == "Draining"),
            "the drain after a restart");

        await CommandAsync(third, 0, "coordinators", "undrain", cluster.Hosts[0]);
        await StateAsync(second, cluster.Hosts, "Up");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_operator_who_asks_first_restarts_one_host_after_the_other()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(14);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        string status = (await CommandAsync(holdfast, 0, "status", "--wait", "10m")).Output;
        Assert.StartsWith("HEALTHY\nAll sessions are served, and one host may go down.\n", status, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"(?m)^.{81}", status);

        Assert.Equal($"yes: without {cluster.Hosts[0]} every session keeps its quorum.\n", (await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[0], "--wait", "10m")).Output);
        Assert.Matches($@"^not now: {cluster.Hosts[0]} was cleared at \d\d:\d\d:\d\dZ and has not restarted yet\.$", (await CommandAsync(holdfast, 75, "ok-to-stop", cluster.Hosts[1])).Output);
        Assert.StartsWith("DEGRADED\n", (await CommandAsync(holdfast, 0, "status")).Output, StringComparison.Ordinal);
        await CommandAsync(holdfast, 1, "ok-to-stop", cluster.Hosts[1], "--withdraw");
        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[0], "--withdraw");
        await CommandAsync(holdfast, 1, "ok-to-stop", "127.9.9.9");

        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[1], "--wait", "10m");
        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.FromSeconds(1), "rejoin-blind", "eqiad-2", "down=1s", "for=10s")));
        await CommandAsync(holdfast, 0, "ok-to-stop", cluster.Hosts[2], "--wait", "10m");
        Assert.True(await cluster.IsWellAsync(), "a yes while a host is blind");
    }

    private static Task StateAsync(HoldfastProcess holdfast, IReadOnlyList<string> hosts, string state) => Eventually.TrueAsync(
        async () =>
        {
            JsonArray all = (JsonArray)(await ClusterAsync(holdfast))["coordinators"]!;
            return all.Count == hosts.Count && all.All(coordinator => (string?)coordinator!["state"] == state);
        },
        $"all coordinators in state {state}");

    private static async Task<JsonNode> ServedAsync(HoldfastProcess holdfast, string host) =>
        ((JsonArray)(await ClusterAsync(holdfast))["coordinators"]!)
            .Single(coordinator => ((string)coordinator!["address"]!).StartsWith($"{host}:", StringComparison.Ordinal))!["served"]!;

    private static async Task<string> InTerminalAsync(HoldfastProcess holdfast, string command, int rows)
    {
        using HoldfastOnTerminal terminal = new($"{command} --config '{holdfast.Configuration}'", columns: 80, rows);
        return await terminal.Process.StandardOutput.ReadToEndAsync().WithinLimitAsync();
    }
}

using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Crash;
using Holdfast.Testing.Incidents.Plans;
using Xunit;
using static Holdfast.Acceptance.Cluster.InstanceCalls;

namespace Holdfast.Acceptance.Cluster;

/// <summary>All hosts of a data centre are killed.</summary>
public sealed class LostDataCenterTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_lost_data_centre_is_replaced_by_the_next_one_until_it_is_back()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await StoreAsync(holdfast, "a", "hello");

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "kill", "eqiad")));
        await UsedAsync("codfw");
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));
        Assert.Contains("data centre eqiad (lost: requests go to codfw)", (await CommandAsync(holdfast, 0, "coordinators")).Output, StringComparison.Ordinal);
        await holdfast.UntilLoggedAsync("No coordinator of data centre eqiad serves: requests go to data centre codfw");
        Assert.Contains(
            "holdfast_cql_data_center_in_use{data_center=\"codfw\",local=\"no\"} 1", await TextAsync(new Uri(holdfast.Root, "metrics"), HttpStatusCode.OK), StringComparison.Ordinal);

        await cluster.HealAsync();
        await UsedAsync("eqiad");
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));

        Task UsedAsync(string dataCenter) => Eventually.TrueAsync(
            async () => (string?)(await ClusterAsync(holdfast))["dataCenterInUse"] == dataCenter, $"requests that go to {dataCenter}");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_data_centre_that_has_outlasted_its_hints_degrades_the_status_until_the_operator_has_repaired_it()
    {
        const string Remedy = "run 'nodetool repair --full kask' on each node of codfw, and then 'holdfast coordinators undrain codfw'";
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13, hintWindow: TimeSpan.FromSeconds(5));
        await using (HoldfastProcess first = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true))
        {
            await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "kill", "codfw")));
            await Eventually.TrueAsync(() => AsksForRepairAsync(first), "the remedy in the status");
            Assert.Contains("(409)", (await CommandAsync(first, 1, "coordinators", "undrain", "codfw")).Error, StringComparison.Ordinal);
        }

        await cluster.HealAsync();
        await using HoldfastProcess second = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await Eventually.TrueAsync(() => AsksForRepairAsync(second), "the remedy after a restart");

        await Eventually.TrueAsync(
            async () => (await RunAsync(second, "coordinators", "undrain", "codfw")).ExitCode == 0 && !await AsksForRepairAsync(second),
            "a status without the remedy");

        static async Task<bool> AsksForRepairAsync(HoldfastProcess holdfast) =>
            ((string?)JsonNode.Parse((await RunAsync(holdfast, "status", "--json")).Output)!["summary"])!.Contains(Remedy, StringComparison.Ordinal);
    }
}

using System.Net;
using Holdfast.Acceptance.Crash;
using Holdfast.Testing.Incidents.Plans;
using Xunit;
using static Holdfast.Acceptance.Cluster.InstanceCalls;

namespace Holdfast.Acceptance.Cluster;

/// <summary>All hosts of the local data centre are killed.</summary>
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
}

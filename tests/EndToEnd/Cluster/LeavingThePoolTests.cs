using System.Net;
using Holdfast.Testing.Incidents.Plans;
using Xunit;
using static Holdfast.Acceptance.Cluster.InstanceCalls;
using static Holdfast.Acceptance.Postgres.PeerTests;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Two instances on Kask's table alone. One of them uses only a data centre that is lost.</summary>
public sealed class LeavingThePoolTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_instance_without_its_nodes_leaves_the_pool_and_returns()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(17);
        await using HoldfastProcess cut = await HoldfastProcess.StartOnClusterAsync(
            cluster,
            protection: true,
            ("HOLDFAST__CASSANDRA__REMOTE_FALLBACK", "false"),
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            Redis.Waits.Longest
        );
        await using HoldfastProcess other = await HoldfastProcess.StartUnreadyAsync(
            cluster,
            protection: true,
            "codfw",
            HoldfastProcess.LongDeadline
        );
        await UntilStatesAsync(cut, "Serving", "Serving");
        await using RedisSocket idle = await RedisSocket.ConnectAsync(cut.Redis!);
        await using RedisSocket client = await RedisSocket.ConnectAsync(cut.Redis!);
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "a", "hello"));

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "kill", "eqiad")));

        await UntilStatesAsync(other, "Serving", "LeftPool");
        Assert.True(await idle.IsClosedAsync());
        Assert.Contains("another instance can", await TextAsync(new Uri(cut.Admin, "readyz"), HttpStatusCode.ServiceUnavailable));
        await TextAsync(new Uri(cut.Sessions, "a"), HttpStatusCode.ServiceUnavailable);
        Assert.Contains("This instance has left the pool", (await CommandAsync(cut, 0, "status")).Output);
        Assert.Contains("holdfast_left_pool{} 1", await TextAsync(new Uri(cut.Admin, "metrics"), HttpStatusCode.OK));

        await cluster.HealAsync();

        await cut.WaitUntilReadyAsync();
        await UntilStatesAsync(cut, "Serving", "Serving");
        Assert.Equal("hello", await TextAsync(new Uri(cut.Sessions, "a"), HttpStatusCode.OK));
    }
}

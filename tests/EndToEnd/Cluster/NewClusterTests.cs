using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Crash;
using Xunit;
using static Holdfast.Acceptance.Cluster.InstanceCalls;

namespace Holdfast.Acceptance.Cluster;

/// <summary>A new site: the service starts before its cluster, or with a wrong data centre.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class NewClusterTests
{
    [Fact]
    public async Task It_starts_with_no_cluster_says_why_and_serves_when_there_is_one_with_a_schema()
    {
        await using ClusterOnSockets cluster = ClusterOnSockets.Make(11);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, "eqiad", HoldfastProcess.LongDeadline);

        JsonNode unready = await UnreadyAsync(holdfast, cluster.Hosts);
        Assert.Equal("starting", (string?)unready["status"]);
        Assert.All(cluster.Hosts, host => Assert.Contains($"{host}:{cluster.Port} (connection refused)", (string?)unready["reason"], StringComparison.Ordinal));
        Assert.DoesNotContain("reason", await TextAsync(new Uri(holdfast.Root, "readyz"), HttpStatusCode.ServiceUnavailable), StringComparison.Ordinal);
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.ServiceUnavailable);
        await holdfast.UntilLoggedAsync($"{cluster.Hosts[0]}:{cluster.Port} (connection refused)");

        await cluster.OpenAsync();
        await holdfast.UntilLoggedAsync("keyspace kask does not exist");
        Assert.Contains("it has codfw, eqiad", await ApplySchemaAsync(holdfast, 1, "codf=3"), StringComparison.Ordinal);
        string printed = (await CommandAsync(holdfast, 0, "schema", "--dc", "eqiad=3", "codfw=3")).Output;
        Assert.Contains("""CREATE TABLE IF NOT EXISTS "kask"."values" (key text PRIMARY KEY, value blob) WITH gc_grace_seconds = 3024000;""", printed, StringComparison.Ordinal);
        await ApplySchemaAsync(holdfast, 0, "codfw=3");
        await ApplySchemaAsync(holdfast, 0, "codfw=3"); // and again changes nothing

        await holdfast.WaitUntilReadyAsync();
        await StoreAsync(holdfast, "a", "hello");
        Assert.Equal("hello", await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.OK));
        await holdfast.UntilLoggedAsync("Schema: the keyspace 'kask' does not exist");
        await holdfast.UntilLoggedAsync("Nothing was found in the cluster that would lose sessions"); // the checks run again with the schema
    }

    [Fact]
    public async Task Without_a_local_data_centre_it_takes_the_one_it_finds_and_warns()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, localDataCenter: null, HoldfastProcess.LongDeadline);
        await holdfast.WaitUntilReadyAsync();
        await holdfast.UntilLoggedAsync("No local data centre is configured: using eqiad");
        await holdfast.UntilLoggedAsync("cassandra.query_timeout_ms of 60000 is longer than clients wait: a request ends after ");
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.NotFound);
    }

    [Theory]
    [InlineData("eqiad-1", "codfw-1")]
    [InlineData("codfw-1", "eqiad-1")]
    public async Task Without_a_local_data_centre_instances_agree_whichever_host_answers_first(string first, string second)
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(13);
        string hosts = string.Join(',', new[] { first, second }.Select(node => IPEndPoint.Parse(cluster.AddressOf(node)).Address));
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(
            cluster, protection: true, localDataCenter: null, HoldfastProcess.LongDeadline, ("HOLDFAST__CASSANDRA__HOSTS", hosts));
        await holdfast.WaitUntilReadyAsync();
        Assert.Equal("codfw", (string?)(await ClusterAsync(holdfast))["localDataCenter"]);
    }

    /// <summary>A likely slip of the pen: it is told in the log and by readiness, with the data centres that there are, and no session is called absent.</summary>
    [Fact]
    public async Task A_local_data_centre_that_no_host_is_in_is_told_with_those_that_there_are()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(18);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection: true, localDataCenter: "eqaid");
        await holdfast.UntilLoggedAsync("No host of the cluster is in the local data centre 'eqaid'; there are: codfw, eqiad");
        await UnreadyAsync(holdfast, ["no host of the cluster is in the local data centre 'eqaid'; there are: codfw, eqiad"]);
        await TextAsync(new Uri(holdfast.Sessions, "a"), HttpStatusCode.ServiceUnavailable);
        await holdfast.UntilLoggedAsync("No coordinator is in service: no host of the cluster is in the local data centre"); // again and again
    }

    /// <summary>Returns the error output. Repeats the command after a timeout, because this machine may pause.</summary>
    private static async Task<string> ApplySchemaAsync(HoldfastProcess holdfast, int exitCode, string secondDataCenter)
    {
        (int code, string error) = (0, "");
        await Eventually.TrueAsync(
            async () =>
            {
                (code, _, error) = await RunAsync(holdfast, "schema", "apply", "--dc", "eqiad=3", secondDataCenter);
                return !error.Contains(" within ", StringComparison.Ordinal);
            },
            "a result of 'schema apply'");
        Assert.True(code == exitCode, $"schema apply ended with {code}: {error}");
        return error;
    }

    /// <summary>Waits until the reason has all these parts, because readiness is asked of the storage once a second only.</summary>
    private static async Task<JsonNode> UnreadyAsync(HoldfastProcess holdfast, IReadOnlyList<string> parts)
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
}

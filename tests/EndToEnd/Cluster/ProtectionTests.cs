using System.Text.RegularExpressions;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>Two instances on one cluster, with <c>cassandra.protection</c> on and off, while a node rejoins blind and recovers.</summary>
/// <remarks>As in <see cref="IncidentTests"/>, requests come at a fixed rate with the real timeout, so no other test runs meanwhile.</remarks>
[Trait(TestRun.Trait, TestRun.Long)]
[Collection(nameof(IncidentTests))]
public sealed class ProtectionTests(ITestOutputHelper output)
{
    private const double Rate = 100;

    [Fact]
    public async Task With_protection_no_request_fails_and_the_log_says_when_the_host_was_ejected_and_back()
    {
        await using var cluster = await ClusterOnSockets.StartAsync(77);
        await using var guarded = await StartAsync(cluster, protection: true);
        await using var bare = await StartAsync(cluster, protection: false);
        var logBefore = guarded.Output.Length;
        using Visitors ofGuarded = new(cluster, [guarded.Sessions], Rate, seed: 1) { KeyPrefix = "on" };
        using Visitors ofBare = new(cluster, [bare.Sessions], Rate, seed: 1) { KeyPrefix = "off" };

        await cluster.BeginAsync(
            FaultPlan.Of(new PlannedFault(TimeSpan.FromSeconds(2), "rejoin-blind", "eqiad-1", "down=2s", "for=53s"))
        );
        using CancellationTokenSource stop = new();
        var visits = Task.WhenAll(ofGuarded.ComeAsync(stop.Token), ofBare.ComeAsync(stop.Token));
        await Task.Delay(TimeSpan.FromSeconds(70), TimeProvider.System); // the visitors stay until the node has come back
        await stop.CancelAsync();
        await visits;

        output.WriteLine($"protection on: {ofGuarded}");
        output.WriteLine($"protection off: {ofBare}");
        Assert.True(ofGuarded.Requests > 5_000, $"{ofGuarded.Requests} requests");
        Assert.Equal(0, ofGuarded.Failed);
        Assert.InRange(ofBare.Failed / (double)ofBare.Requests, 0.03, 0.34); // a third while the node is blind, and some at the reboot

        var blind = cluster.AddressOf("eqiad-1");
        Assert.Matches(Transition(blind, from: @"\w+", to: "Ejected", reason: @"\w+"), guarded.Output[logBefore..]);
        Assert.Matches(Transition(blind, from: @"\w+", to: "Up", reason: "Proven"), guarded.Output[logBefore..]);
        Assert.DoesNotMatch(Transition(blind, from: "Up", to: "Ejected", reason: @"\w+"), bare.Output);
    }

    /// <summary>Starts an instance with the default <c>limits.client_timeout</c>, which other tests raise.</summary>
    private static async Task<HoldfastProcess> StartAsync(ClusterOnSockets cluster, bool protection)
    {
        var holdfast = await HoldfastProcess.StartUnreadyAsync(cluster, protection, "eqiad");
        await holdfast.WaitUntilReadyAsync();
        return holdfast;
    }

    /// <summary>The pattern of a log line. Its message begins with the address, and its fields may come in any order.</summary>
    private static string Transition(string address, string from, string to, string reason) =>
        $$"""(?m)^(?=.*"msg":"{{Regex.Escape(address)}} )(?=.*"from":"{{from}}")(?=.*"to":"{{to}}")(?=.*"reason":"{{reason}}")""";
}

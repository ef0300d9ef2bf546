using System.Net;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>2023-01-24: a node is rebooted, accepts clients, and cannot reach its peers.</summary>
public sealed class RejoinsBlindTests
{
    private const string Blind = "eqiad-2";
    private const int Users = 8;

    private int _served;

    [Fact]
    public async Task No_request_fails_and_the_blind_node_gets_no_more_of_them()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(5);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        using HttpClient http = new();
        using CancellationTokenSource stop = new();
        Task[] users = [.. Enumerable.Range(0, Users).Select(user => VisitAsync(http, holdfast.Sessions, user, stop.Token))];

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "rejoin-blind", Blind, "down=1s", "stuck=true")));
        await Eventually.TrueAsync(() => cluster.IsBlindAsync(Blind), "a blind node");
        await Eventually.TrueAsync(
            async () => await BlindAsync() is { State: "Ejected", Reason: "ProbeContradicted" or "ContradictedUnavailable", InFlight: 0, Orphans: 0 },
            "its ejection, because it reaches no quorum"); // before its restart it was ejected for timeouts
        long? attempts = null;
        await Eventually.TrueAsync(async () => (attempts = await CountAttemptsInARoundAsync()) is not null, "a round in which the healthy nodes were prompt");
        await stop.CancelAsync();
        await Task.WhenAll(users);

        Assert.Equal(0, attempts);

        // When both healthy nodes answer late, as on a slow machine, a request rightly asks the blind one too. Such a round proves nothing: null.
        async Task<long?> CountAttemptsInARoundAsync()
        {
            string speculationBefore = await SpeculationAsync();
            bool wereUp = await OthersAreUpAsync();
            CoordinatorCount before = await BlindAsync();
            int served = _served;
            await Eventually.TrueAsync(() => Array.Exists(users, user => user.IsCompleted) || _served > served + 1_000, "a thousand requests more");
            CoordinatorCount after = await BlindAsync();
            long attempts = after.Served + after.Failed - before.Served - before.Failed;
            bool werePrompt = wereUp && before is { InFlight: 0, Orphans: 0 } && await OthersAreUpAsync() && await SpeculationAsync() == speculationBefore;
            return attempts == 0 || werePrompt ? attempts : null;
        }

        async Task<CoordinatorCount> BlindAsync() =>
            (await CoordinatorCount.ReadAsync(http, holdfast)).Single(coordinator => coordinator.Address == cluster.AddressOf(Blind));

        async Task<bool> OthersAreUpAsync() =>
            (await CoordinatorCount.ReadAsync(http, holdfast))
                .Where(coordinator => coordinator.Address == cluster.AddressOf("eqiad-1") || coordinator.Address == cluster.AddressOf("eqiad-3"))
                .All(coordinator => coordinator.State == "Up");

        async Task<string> SpeculationAsync() =>
            (await http.GetStringAsync(new Uri(holdfast.Admin, "metrics"))).Split('\n')
                .Single(line => line.StartsWith("holdfast_cql_speculative_attempts_total", StringComparison.Ordinal)).Split(' ')[1];
    }

    /// <summary>One user logs in, reads the session, and logs out, again and again.</summary>
    private async Task VisitAsync(HttpClient http, Uri sessions, int user, CancellationToken stop)
    {
        for (int visit = 0; !stop.IsCancellationRequested; visit++)
        {
            Uri session = new(sessions, $"user{user}");
            using HttpResponseMessage written = await http.PostAsync(session, new StringContent($"{user} {visit}"), CancellationToken.None);
            Assert.Equal(HttpStatusCode.Created, written.StatusCode);
            Assert.Equal($"{user} {visit}", await http.GetStringAsync(session, CancellationToken.None));
            using HttpResponseMessage deleted = await http.DeleteAsync(session, CancellationToken.None);
            Assert.Equal(HttpStatusCode.NoContent, deleted.StatusCode);
            Interlocked.Add(ref _served, 3);
        }
    }
}

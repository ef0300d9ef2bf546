using Xunit;

namespace Holdfast.Acceptance.Cluster;

/// <summary>The program on the lab's cluster while users come: incidents by name. An incident is mostly waiting, so several sites play theirs at one time.</summary>
/// <remarks>Users come at a fixed rate whether or not the machine keeps up, so no other test runs meanwhile.</remarks>
[Trait(TestRun.Trait, TestRun.Long)]
[CollectionDefinition(nameof(IncidentTests), DisableParallelization = true)]
[Collection(nameof(IncidentTests))]
public sealed class IncidentTests(ITestOutputHelper output)
{
    /// <summary>Requests a second at each site.</summary>
    private const double Rate = 100;

    [Fact]
    public Task Nobody_notices_what_happens_to_a_node() => Task.WhenAll(SocketIncident.Rows.Select(async (row, number) =>
    {
        await using ServedSite site = await ServedSite.StartAsync(seed: number + 1, Rate);
        using Spread spread = new(site);
        foreach (SocketIncident incident in row)
        {
            int failed = site.Visitors.Failed;
            await site.PlayAsync(incident.Plan, TimeSpan.FromSeconds(incident.Seconds));
            failed = site.Visitors.Failed - failed;
            output.WriteLine($"{incident.Name}: {failed} failed; {incident.Plan}");
            Assert.True(failed == 0 || incident.MayFail, $"{incident.Name}: {failed} requests failed; {site.Visitors}");
            Assert.True(site.Visitors.Violations.IsEmpty, $"{incident.Name}: {string.Join("\n", site.Visitors.Violations.Take(5))}");
        }

        await spread.BecomeEvenAsync();
        output.WriteLine(site.Visitors.ToString());
    }));

    /// <summary>2022-12-13: a scheduling mistake leaves the site with one instance, and then with none, until it is undone.</summary>
    [Fact]
    public async Task Sessions_survive_the_loss_of_every_instance()
    {
        await using ServedSite site = await ServedSite.StartAsync(seed: 6, Rate);
        for (int left = 1; left >= 0; left--)
        {
            Assert.Equal(0, await site.StopInstanceAsync());
        }

        await Eventually.TrueAsync(() => site.Visitors.TurnedAway > 0, "somebody who comes while no instance runs");
        await site.StartInstancesAsync();

        // What was acknowledged before is judged by what is read now, and what is written now must win over it.
        int requests = site.Visitors.Requests;
        await Eventually.TrueAsync(() => site.Visitors.Requests >= requests + 1_000, "a thousand requests to the new instances");
        await site.StopAsync();
        Assert.Equal(0, site.Visitors.Failed);
        Assert.Empty(site.Visitors.Violations);
    }
}

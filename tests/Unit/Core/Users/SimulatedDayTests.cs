using Holdfast.Admin;
using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>The rates of found and false alarms. With HOLDFAST_TEST_SOAK=1, the output has the figures of docs/internals/evidence.md.</summary>
/// <remarks>The seeds are fixed, because some rules are statistical: some seed will always fail. Tune a rule on other seeds than these.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SimulatedDayTests(ITestOutputHelper output)
{
    private const int FirstSeed = 10_000_000;
    private const int SecondsBefore = 420;
    private const int AllSites = 14;

    [Fact]
    public async Task No_harmless_event_pages()
    {
        var sites = TestRun.Count(1, 3, AllSites);
        List<string> alarms = [];
        foreach (var (index, (name, happen)) in SiteEvents.Harmless.Index())
        {
            var suspicions = 0;
            foreach (var seed in SeedsOf(index, sites))
            {
                using SimulatedSite site = new(seed);
                await site.RunAsync(SecondsBefore);
                happen(site);
                await site.RunAsync(360);
                alarms.AddRange(site.Alarms.Take(1).Select(alarm => $"{name}, seed {seed} ({site}): {alarm.Summary}"));
                suspicions += site.Suspicions.Any() ? 1 : 0;
            }

            output.WriteLine($"{name}: {suspicions} suspicions on {sites} sites");
        }

        Assert.True(alarms.Count == 0, string.Join('\n', alarms));
    }

    [Fact]
    public async Task Of_20_harmful_events_19_are_named_within_four_minutes()
    {
        // Among a few dozen events, one miss more or less decides. So a long run takes all sites.
        var (sites, allHarmful, allFound) = (TestRun.Count(1, AllSites), 0, 0);
        foreach (var (index, (name, (cause, happen))) in SiteEvents.Faults.Index())
        {
            List<int?> delays = [];
            foreach (var seed in SeedsOf(SiteEvents.Harmless.Count + index, sites))
            {
                using SimulatedSite site = new(seed);
                Assert.True(await site.RunAsync(SecondsBefore) is null, $"seed {seed} ({site}): an alarm before the event");
                var users = site.Users.Count;
                happen(site);
                var delay = await site.RunAsync(240);
                if (site.ThrownOut.Count >= Math.Max(5, users / 5.0))
                {
                    delays.Add(site.Alarms.All(alarm => alarm.Cause == cause) ? delay : null);
                    if (delays[^1] is null)
                    {
                        output.WriteLine(
                            $"  seed {seed} ({site}): [{string.Join(", ", site.Alarms.Select(alarm => alarm.Cause))}]"
                        );
                    }
                }
            }

            var found = delays.OfType<int>().Order().ToList();
            output.WriteLine(
                $"{name}: found {found.Count} of {delays.Count}, median {found.ElementAtOrDefault(found.Count / 2)} s"
            );
            (allHarmful, allFound) = (allHarmful + delays.Count, allFound + found.Count);
        }

        Assert.InRange(allFound, Math.Max(1, allHarmful - (allHarmful / 20)), allHarmful);
    }

    /// <summary>Each instance sees few of these logouts itself, and Django deletes a session in the same way after a new secret.</summary>
    [Theory]
    [InlineData(658_022)]
    [InlineData(700_750)]
    [InlineData(701_653)]
    public async Task A_class_of_Django_that_logs_out_through_three_instances_is_only_a_suspicion(int seed)
    {
        using SimulatedSite site = new(seed);
        Assert.Equal(("django", 3), (site.Framework.Name, site.Instances.Length));
        await site.RunAsync(SecondsBefore);

        SiteEvents.Harmless["a class logs out, and the next logs in"](site);
        await site.RunAsync(360);

        var findings = site.Instances.SelectMany(instance => ClientFindings.OfUsers(instance.Read())).ToList();
        Assert.All(findings, finding => Assert.Equal(Impact.Warning, finding.Impact));
        Assert.Empty(site.Alarms);
    }

    [Theory]
    [InlineData("a short TTL", @"Raise it in the client 10\.0\.0\.\d")]
    [InlineData("one web server has another secret", @"the client 10\.0\.0\.3 accepts no session")]
    public async Task The_alarm_names_the_client(string fault, string pattern)
    {
        using SimulatedSite site = new(700_035);
        await site.RunAsync(SecondsBefore);

        SiteEvents.Faults[fault].Happen(site);
        await site.RunAsync(240);

        Assert.Matches(pattern, site.Alarms.First().Summary);
    }

    /// <summary>Seven seeds in a row have all frameworks.</summary>
    private static IEnumerable<int> SeedsOf(int happening, int sites) => Enumerable.Range(FirstSeed + (1_000 * happening), sites);
}

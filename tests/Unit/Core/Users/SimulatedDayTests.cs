using Holdfast.Admin;
using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>The rates of found and false alarms. With HOLDFAST_TEST_SOAK=1, the output has the figures of docs/internals/evidence.md.</summary>
/// <remarks>The seeds are fixed, because some rules are statistical: some seed will always fail. Tune a rule on other seeds than these.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SimulatedDayTests(ITestOutputHelper output)
{
    private const int FirstSeed = 200_000_000;
    private const int SecondsBefore = 420;
    private const int AllSites = 98;

    [Fact]
    public async Task Harmless_events_do_not_page()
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

        alarms.ForEach(output.WriteLine);
        Assert.Empty(alarms);
    }

    [Fact]
    public async Task Of_20_harmful_events_19_are_named_within_four_minutes()
    {
        // Among a few dozen events, one miss more or less decides. So a long run takes many sites.
        var (sites, allHarmful, allFound) = (TestRun.Count(1, 14, AllSites), 0, 0);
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
    [InlineData(30_007_069)]
    [InlineData(110_725_273)]
    [InlineData(110_748_702)]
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

    /// <summary>On these small sites, the users of one web server or instance leave by chance, or an instance sees too few to know their keys.</summary>
    [Theory]
    [InlineData("a rush", 52_005_038)]
    [InlineData("a rush", 52_005_775)]
    [InlineData("a rush", 300_510_791)]
    [InlineData("half are relieved by a new shift", 52_006_298)]
    [InlineData("half are relieved by a new shift", 10_006_072)]
    [InlineData("half are relieved by a new shift", 100_601_432)]
    [InlineData("half are relieved by a new shift", 100_602_052)]
    [InlineData("all leave", 52_004_194)]
    [InlineData("all leave", 100_400_138)]
    [InlineData("the cache is flushed", 52_018_682)]
    public async Task Weak_evidence_is_only_a_suspicion(string happening, int seed)
    {
        using SimulatedSite site = new(seed);
        await site.RunAsync(SecondsBefore);

        SiteEvents.Harmless[happening](site);
        await site.RunAsync(360);

        Assert.Empty(site.Alarms);
        Assert.NotEmpty(site.Suspicions);
    }

    [Fact]
    public async Task Quick_logins_of_Laravel_after_an_operator_has_ended_the_sessions_are_no_lost_writes()
    {
        using SimulatedSite site = new(20_017_085);
        Assert.Equal("laravel", site.Framework.Name);
        await site.RunAsync(SecondsBefore);

        SiteEvents.Harmless["an operator ends the sessions"](site);
        await site.RunAsync(360);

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

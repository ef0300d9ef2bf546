using Holdfast.Testing.Recordings;
using Xunit;

namespace Holdfast.Tests.Watching;

/// <summary>The rates of found and false alarms. With HOLDFAST_TEST_SOAK=1, the output has the figures of docs/internals/evidence.md.</summary>
/// <remarks>The seeds are fixed, because some seed will always miss an event. Tune a rule on other seeds than these.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SimulatedDayTests(ITestOutputHelper output)
{
    private const int FirstSeed = 730_000_000;
    private const int SecondsBefore = 420;
    private const int AllSites = 96;

    [Fact]
    public async Task Harmless_events_do_not_page()
    {
        var sites = TestRun.Count(1, 3, AllSites);
        List<string> alarms = [];
        foreach (var (index, (name, happen)) in SiteEvents.Harmless.Index())
        {
            var (tickets, suspicions) = (0, 0);
            foreach (var seed in SeedsOf(index, sites))
            {
                using var site = await StartAsync(seed);
                happen(site);
                await site.RunAsync(360);
                alarms.AddRange(site.Alarms.Take(1).Select(alarm => $"{name}, seed {seed} ({site}): {alarm.Summary}"));
                (tickets, suspicions) = (tickets + (site.Tickets.Any() ? 1 : 0), suspicions + (site.Suspicions.Any() ? 1 : 0));
            }

            output.WriteLine($"{name}: {tickets} tickets and {suspicions} suspicions on {sites} sites");
        }

        alarms.ForEach(output.WriteLine);
        Assert.Empty(alarms);
    }

    [Fact]
    public async Task Of_20_events_that_Holdfast_can_see_19_page_with_their_cause_within_four_minutes()
    {
        List<int?> all = [];
        foreach (var (index, (name, (cause, happen))) in SiteEvents.Faults.Index())
        {
            all.AddRange(
                await MeasureAsync(name, SiteEvents.Harmless.Count + index, happen, async site =>
                    await site.RunAsync(240) is var delay && site.Alarms.All(alarm => alarm.Cause == cause) ? delay : null
                )
            );
        }

        Assert.InRange(all.Count(delay => delay is not null), Math.Max(1, all.Count - (all.Count / 20)), all.Count);
    }

    [Fact]
    public async Task Silence_never_pages_and_is_usually_a_ticket()
    {
        List<int?> all = [];
        foreach (var (index, (name, (isTicket, happen))) in SiteEvents.Silent.Index())
        {
            var delays = await MeasureAsync(
                name,
                SiteEvents.Harmless.Count + SiteEvents.Faults.Count + index,
                happen,
                async site =>
                {
                    var delay = await site.RunAsync(240, countsTickets: true);
                    Assert.True(!site.Alarms.Any(), $"{name} ({site}): {site.Alarms.FirstOrDefault()?.Summary}");
                    return delay;
                }
            );
            all.AddRange(isTicket ? delays : []);
        }

        Assert.InRange(all.Count(delay => delay is not null), Math.Max(1, all.Count * 2 / 3), all.Count);
    }

    [Theory]
    [InlineData("aspnetcore", "a class logs out, and the next logs in")]
    [InlineData("aspnetcore", "the cache is flushed")]
    [InlineData("django", "a class logs out, and the next logs in")]
    [InlineData("django", "the storage freezes five times for 10 s")]
    [InlineData("rails", "an outage, with a guard")]
    [InlineData("laravel", "an operator ends the sessions")]
    public async Task These_events_do_not_page(string framework, string happening)
    {
        using var site = await StartAsync(SeedOf(framework));

        SiteEvents.Harmless[happening](site);
        await site.RunAsync(360);

        Assert.Empty(site.Alarms);
    }

    [Theory]
    [InlineData("express", "a short TTL", @"Raise it in the client 10\.0\.0\.\d")]
    [InlineData(
        "spring",
        "one web server has another prefix",
        @"the client 10\.0\.0\.3 looked for them under another key prefix, as shop:sessions:\*\. "
    )]
    public async Task The_alarm_names_the_client(string framework, string fault, string pattern)
    {
        using var site = await StartAsync(SeedOf(framework));

        SiteEvents.Faults[fault].Happen(site);
        await site.RunAsync(240);

        Assert.Matches(pattern, site.Alarms.First().Summary);
    }

    /// <summary>Eight seeds in a row have all frameworks. Each event begins with another one.</summary>
    private static IEnumerable<int> SeedsOf(int happening, int sites) => Enumerable.Range(FirstSeed + (1_001 * happening), sites);

    private static int SeedOf(string framework) =>
        SeedsOf(0, Recording.Simulated.Count)
            .Single(seed => Recording.Simulated[seed % Recording.Simulated.Count].Name == framework);

    private static async Task<SimulatedSite> StartAsync(int seed)
    {
        SimulatedSite site = new(seed);
        Assert.True(await site.RunAsync(SecondsBefore) is null, $"seed {seed} ({site}): an alarm before the event");
        return site;
    }

    /// <summary>Returns the delay or null for each site on which the event throws out at least five users, and a fifth of all.</summary>
    private async Task<List<int?>> MeasureAsync(
        string name,
        int index,
        Action<SimulatedSite> happen,
        Func<SimulatedSite, Task<int?>> watch
    )
    {
        // Among a few dozen events, one miss more or less decides. So a long run takes many sites.
        List<int?> delays = [];
        foreach (var seed in SeedsOf(index, TestRun.Count(5, 16, AllSites)))
        {
            using var site = await StartAsync(seed);
            var users = site.Users.Count;
            happen(site);
            var delay = await watch(site);
            if (site.ThrownOut.Count >= Math.Max(5, users / 5.0))
            {
                delays.Add(delay);
                if (delay is null)
                {
                    output.WriteLine(
                        $"  seed {seed} ({site}): [{string.Join(", ", site.Alarms.Concat(site.Tickets).Select(alarm => alarm.Cause))}]"
                    );
                }
            }
        }

        var found = delays.OfType<int>().Order().ToList();
        output.WriteLine($"{name}: found {found.Count} of {delays.Count}, median {found.ElementAtOrDefault(found.Count / 2)} s");
        return delays;
    }
}

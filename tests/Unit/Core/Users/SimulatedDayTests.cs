using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>The rates of found and false alarms. With HOLDFAST_TEST_SOAK=1, the output has the figures of docs/internals/evidence.md.</summary>
/// <remarks>The seeds are fixed, because some rules are statistical: some seed will always fail. Tune a rule on other seeds than these.</remarks>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SimulatedDayTests(ITestOutputHelper output)
{
    private const int FirstSeed = 9_000_000;
    private const int SecondsBefore = 420;

    [Fact]
    public async Task No_harmless_event_pages()
    {
        List<string> alarms = [];
        foreach (var (index, (name, happen)) in SiteEvents.Harmless.Index())
        {
            var suspicions = 0;
            foreach (var seed in SeedsOf(index))
            {
                using SimulatedSite site = new(seed);
                await site.RunAsync(SecondsBefore);
                happen(site);
                await site.RunAsync(360);
                alarms.AddRange(site.Alarms.Take(1).Select(alarm => $"{name}, seed {seed} ({site}): {alarm.Summary}"));
                suspicions += site.Suspicions.Any() ? 1 : 0;
            }

            output.WriteLine($"{name}: {suspicions} suspicions on {SeedsOf(index).Count()} sites");
        }

        Assert.True(alarms.Count == 0, string.Join('\n', alarms));
    }

    [Fact]
    public async Task Of_20_harmful_events_19_are_named_within_four_minutes()
    {
        var (allHarmful, allFound) = (0, 0);
        foreach (var (index, (name, (cause, happen))) in SiteEvents.Faults.Index())
        {
            List<int?> delays = [];
            foreach (var seed in SeedsOf(SiteEvents.Harmless.Count + index))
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

        Assert.InRange(allFound, Math.Max(1, 19 * allHarmful / 20), allHarmful);
    }

    /// <summary>Seven seeds in a row have all frameworks.</summary>
    private static IEnumerable<int> SeedsOf(int happening) =>
        Enumerable.Range(FirstSeed + (1_000 * happening), TestRun.Count(1, 3, 14));
}

using Holdfast.Users.History;
using Xunit;

namespace Holdfast.Tests.Users;

/// <summary>The rates of found and false alarms. With HOLDFAST_TEST_SOAK=1, the output has the figures of docs/internals/evidence.md.</summary>
/// <remarks>The seeds are fixed, because the rule is statistical: some seed will always fail.</remarks>
public sealed class SimulatedDayTests(ITestOutputHelper output)
{
    private const int FirstSeed = 1;
    private const int TwoMinutes = 120;

    private static readonly Dictionary<string, Action<SimulatedSite>> s_ordinary = new()
    {
        ["half leave"] = site => Array.ForEach(site.HalfOfUsers(), user => site.Leave(user, logsOut: false)),
        ["half log out"] = site => Array.ForEach(site.HalfOfUsers(), user => site.Leave(user, logsOut: true)),
        ["all leave"] = site => site.Users.ToList().ForEach(user => site.Leave(user, logsOut: false)),
        ["a rush"] = site => site.Arrive(site.UsualUsers),
        ["half are relieved by a new shift"] = site =>
        {
            Array.ForEach(site.HalfOfUsers(), user => site.Leave(user, logsOut: false));
            site.Arrive(site.Users.Count);
        },
        ["bots"] = site => site.BotsPerSecond = 100,
        ["a restart"] = site => site.Instances[0] = site.StartInstance(),
        ["the balancer takes an instance out"] = site => site.OnlyInstance = 0,
        ["the balancer swaps all clients"] = site =>
            site.Users.ForEach(user => user.Instance = (user.Instance + 1) % site.Instances.Length),
        ["an outage that keeps the cookies"] = site => site.OutageUntilMs = site.Storage.NowMs + 20_000,
        ["end-all"] = site => site.Storage.Flush(site.Instances[0], 0, Origins.Operator),
        ["a flush of another database"] = site => site.Storage.Flush(site.Instances[0], 1, "10.0.0.1"),
        ["a new prefix of the cache"] = site => site.CachePrefix = "cache-v2:",
        ["a new key beside each session"] = site => site.AsksForCart = true,
        ["a cache that is named like sessions"] = site => site.CachesAccounts = true,
    };

    private static readonly Dictionary<string, Action<SimulatedSite>> s_faults = new()
    {
        ["flush"] = site => site.Storage.Flush(site.Instances[0], 0, "10.0.0.1"),
        ["bulk_delete"] = site =>
            site.Storage.Delete(site.Instances[0], [.. site.HalfOfUsers().Select(user => site.KeyOf(user.Cookie))]),
        ["changed_prefix"] = site => site.Prefix = "shop:",
        ["changed_database"] = site => site.Database = 2,
        ["short_ttl"] = site =>
        {
            site.TtlSeconds = Math.Max(1, site.GapSeconds / 2);
            site.Users.ForEach(user => site.Storage.Set(site.Instances[user.Instance], site.KeyOf(user.Cookie), site.TtlSeconds));
        },
        ["lost_writes"] = site => Array.ForEach(site.HalfOfUsers(), user => site.Storage.Entries.Remove(site.KeyOf(user.Cookie))),

        // Within 0.7 of their mean gap, half of the users load a page.
        ["dropped_cookies"] = site =>
            (site.OutageUntilMs, site.DropsCookies) = (site.Storage.NowMs + (700 * site.GapSeconds), true),
        ["changed_cookies"] = site => site.Users.ForEach(user => user.Cookie = null),
    };

    [Fact]
    public async Task An_ordinary_day_raises_no_alarm()
    {
        var days = TestRun.Count(1, 10, 100);
        List<string> alarms = [];
        foreach (var seed in Enumerable.Range(FirstSeed, days))
        {
            using SimulatedSite site = new(seed);
            List<string> left = [.. s_ordinary.Keys];
            var happened = "the start";
            await site.RunAsync(TwoMinutes);
            for (; left.Count > 0 && site.Alarm is null; left.Remove(happened))
            {
                s_ordinary[happened = site.Pick([.. left])](site);
                await site.RunAsync(TwoMinutes + 30);
                (site.BotsPerSecond, site.OnlyInstance) = (1, null);
                site.Arrive(site.UsualUsers - site.Users.Count);
                await site.RunAsync(TwoMinutes - 30);
            }

            alarms.AddRange(site.Alarm is { } alarm ? [$"seed {seed} ({site}), after {happened}: {alarm.Summary}"] : []);
        }

        output.WriteLine($"false alarms: {alarms.Count} in {days} days of {s_ordinary.Count} events");
        Assert.True(alarms.Count == 0, string.Join('\n', alarms));
    }

    [Fact]
    public async Task Logouts_that_leave_no_record_raise_no_alarm()
    {
        List<string> alarms = [];
        foreach (var seed in Enumerable.Range(FirstSeed, TestRun.Count(2, 20, 100)))
        {
            using SimulatedSite site = new(seed);
            site.Storage.Traits = new() { HasOtherWriters = true };
            await site.RunAsync(TwoMinutes);
            foreach (var happening in new[] { "a rush", "half log out" })
            {
                s_ordinary[happening](site);
                await site.RunAsync(TwoMinutes + 30);
            }

            alarms.AddRange(site.Alarm is { } alarm ? [$"seed {seed} ({site}): {alarm.Summary}"] : []);
        }

        Assert.True(alarms.Count == 0, string.Join('\n', alarms));
    }

    [Fact]
    public async Task Sessions_that_an_operator_ends_raise_no_alarm_on_any_instance()
    {
        foreach (var seed in Enumerable.Range(FirstSeed, TestRun.Count(2, 40, 100)))
        {
            using SimulatedSite site = new(seed);
            await site.RunAsync(TwoMinutes);
            site.Instances[0].NoteEndedByOperator(site.Users.Count);
            site.Users.ForEach(user => site.Storage.Delete(site.Instances[0], site.KeyOf(user.Cookie)));

            await site.RunAsync(TwoMinutes + 30);

            Assert.True(site.Alarm is null, $"seed {seed} ({site}): {site.Alarm?.Summary}");
        }
    }

    [Theory]
    [InlineData("flush", 1)]
    [InlineData("bulk_delete", 0.95)]
    [InlineData("changed_prefix", 0.95)]
    [InlineData("changed_database", 0.95)]
    [InlineData("short_ttl", 0.95)]
    [InlineData("lost_writes", 0.95)]
    [InlineData("lost_writes", 0.5, true)]
    [InlineData("dropped_cookies", 0.9)]
    [InlineData("changed_cookies", 0.5)]
    public async Task A_fault_two_minutes_after_the_start_is_named_within_two_minutes(
        string cause,
        double share,
        bool hasOtherWriters = false
    )
    {
        var sites = TestRun.Count(2, 20, 100);
        List<int> delays = [];
        foreach (var seed in Enumerable.Range(FirstSeed, sites))
        {
            using SimulatedSite site = new(seed);
            site.Storage.Traits = new() { HasOtherWriters = hasOtherWriters };
            await site.RunAsync(TwoMinutes);
            Assert.Null(site.Alarm);
            s_faults[cause](site);
            var seconds = await site.RunAsync(TwoMinutes);
            if (site.Alarm?.Cause == cause)
            {
                delays.Add(seconds);
            }
            else
            {
                output.WriteLine($"seed {seed} ({site}): {site.Alarm?.Cause ?? "no alarm"}");
            }
        }

        output.WriteLine(
            $"{cause}{(hasOtherWriters ? " beside other writers" : "")}: found {delays.Count} of {sites}, median {delays.Order().ElementAtOrDefault(delays.Count / 2)} s"
        );
        Assert.InRange(delays.Count, (int)(share * sites), sites);
    }
}

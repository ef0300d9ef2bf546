using System.Globalization;
using Holdfast.Acceptance.RealNodes;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>
/// This folder: real frameworks in their default set-up, and what failures do to their users. The whole day needs the processors for
/// itself. <c>tests/game-day</c> runs it alone, and hands its options over as variables.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
[CollectionDefinition(nameof(WholeDayTests), DisableParallelization = true)]
[Collection(nameof(WholeDayTests))]
public sealed class WholeDayTests
{
    /// <summary>Each kind of fault and each set-up with a promise, for a long run.</summary>
    private static readonly string[] s_eventsOfLongRun =
    [
        "crash",
        "postgres-failover",
        "lost-storage",
        "proxy-restart",
        "proxy-postgres-dies",
        "proxy-postgres-freezes",
        "proxy-cassandra-stops",
        "proxy-cassandra-lost-storage",
        "machine-returns-alone",
        "machine-dies-unevenly",
    ];

    [Fact]
    public async Task Holdfast_keeps_its_promises_in_every_event()
    {
        var isShortened = TestRun.IsLong && !TestRun.IsSoak;
        var names = Option("EVENTS")?.Split(',') ?? (isShortened ? s_eventsOfLongRun : null);
        Event[] events = [.. names?.Select(Event.Named) ?? Event.All];
        TimeSpan pause = TimeSpan.FromSeconds(double.Parse(Option("PAUSE") ?? "0.5", CultureInfo.InvariantCulture));
        using Day day = new(pause)
        {
            Attempts = Option("ONCE") is null ? Day.DefaultAttempts : 1,
            StoreComesFirst = true,
            AlarmWait = TimeSpan.FromSeconds(20),
        };
        await day.AddAsync(Option("APPLICATIONS")?.Split(',').Distinct().Select(Framework.Named) ?? Framework.OfWholeDay);
        string[] versions = [.. await day.ReadVersionsAsync(), await ServerVersions.ReadAsync()];

        List<EventResult> results = [];
        foreach (Event happening in events)
        {
            results.Add(await day.PlayAsync(happening));
            if (Option("TABLE") is { } file)
            {
                Report(results[^1]);
                await File.WriteAllTextAsync(
                    file,
                    ResultTable.Format(results, versions, pause),
                    TestContext.Current.CancellationToken
                );
            }
        }

        string[] problems =
        [
            .. results.SelectMany(result => result.Losses.Concat(result.Disruptions).Concat(result.FalseAlarms)),
        ];
        Assert.True(problems.Length == 0, $"{string.Join('\n', problems)}\n\n{ResultTable.Format(results, versions, pause)}");
    }

    [Fact]
    public async Task No_page_with_a_lock_fails_when_an_instance_dies_or_freezes()
    {
        using Day day = new(pause: TimeSpan.FromSeconds(0.1)) { StoreComesFirst = true };
        await day.AddAsync(Framework.WithLocks);
        foreach (var name in (string[])["proxy-crash", "proxy-postgres-dies", "proxy-postgres-freezes"])
        {
            var result = await day.PlayAsync(Event.Named(name));

            string[] problems = [.. result.Losses, .. result.Disruptions, .. result.FalseAlarms];
            Assert.True(problems.Length == 0, string.Join('\n', problems));
        }
    }

    private static void Report(EventResult result)
    {
        var failures =
            from column in result.Outcomes
            where column.Value.Failed.Count > 0
            select $"\n  {column.Key}: {column.Value.LoggedOut} logged out; {result.Describe(column.Value.Failed)}";
        var alarms = result.Alarms.Select(alarm => $"\n  alarm: {alarm}");
        RunClock.Say($"{result.Event.Name} {result.Proxy}{string.Concat(failures.Concat(alarms))}");
    }

    private static string? Option(string name) =>
        Environment.GetEnvironmentVariable($"HOLDFAST_GAME_DAY_{name}") is { Length: > 0 } value ? value : null;
}

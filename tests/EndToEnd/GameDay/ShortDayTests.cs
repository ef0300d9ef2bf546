using Holdfast.Acceptance.GameDay.Stores;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>The part of the game day that <c>./test</c> runs: two shorter events, fewer pages, and the frameworks that it installs.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ShortDayTests
{
    /// <summary>Both events have the same servers, whose start costs most of the processor time.</summary>
    [Fact]
    public async Task A_restart_of_PostgreSQL_fails_no_page_and_a_lost_storage_fails_none_after_ten_seconds()
    {
        using Day day = new(pause: TimeSpan.FromSeconds(0.5));
        await day.AddAsync([Framework.Named("django"), Framework.Named("php")]);
        await using BalancedPair store = new(hasRoute: true);
        await store.StartAsync();

        AssertPromisesKept(await day.PlayAsync(Event.PostgresRestart(seconds: 5), store)); // twice postgres.timeout
        AssertPromisesKept(await day.PlayAsync(Event.LostStorage(seconds: 14), store));
    }

    private static void AssertPromisesKept(EventResult result)
    {
        string[] problems = [.. result.Losses, .. result.Disruptions, .. result.FalseAlarms];
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }
}

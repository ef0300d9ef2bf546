using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>The part of the game day that <c>./test</c> runs: shorter events, fewer pages, and the frameworks that it installs.</summary>
public sealed class ShortDayTests
{
    /// <summary>It is away for twice as long as postgres.timeout.</summary>
    [Fact]
    public Task A_restart_of_PostgreSQL_logs_nobody_out_and_fails_no_page() => PlayAsync(Event.PostgresRestart(seconds: 5));

    [Fact]
    public Task Ten_seconds_after_an_instance_has_lost_its_storage_no_request_fails() =>
        PlayAsync(Event.LostStorage(seconds: 14));

    private static async Task PlayAsync(Event happening)
    {
        using Day day = new(pause: TimeSpan.FromSeconds(0.5));
        await day.AddAsync([Framework.Named("django"), Framework.Named("php")]);

        EventResult result = await day.PlayAsync(happening);

        string[] problems = [.. result.Losses, .. result.Disruptions];
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }
}

using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class DatabaseClockTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(9_000_000)]
    public void It_follows_the_database_within_a_round_trip_and_a_late_answer_does_not_disturb_it(double guessMs)
    {
        DatabaseClock clock = new(guessMs);

        clock.Note(5_000_001, askedAt: Ms(0), now: Ms(2));
        clock.Note(5_001_100, askedAt: Ms(1_000), now: Ms(3_000));

        Assert.InRange(clock.Read("db").OffsetMs + 4_000, 5_003_999, 5_004_001);
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}

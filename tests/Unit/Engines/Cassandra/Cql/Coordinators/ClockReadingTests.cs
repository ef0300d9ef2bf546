using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Coordinators;

public sealed class ClockReadingTests
{
    private static readonly ClockReading s_exact = Read(offset: 15, roundTrip: 2, second: 0);

    [Fact]
    public void The_uncertainty_is_half_of_the_round_trip_and_the_resolution() =>
        Assert.Equal((15.0, 2.0), (s_exact.Offset.TotalMilliseconds, s_exact.Uncertainty.TotalMilliseconds));

    [Theory]
    [InlineData(5, 10, true)]
    [InlineData(5, 60, false)] // the exact reading is old
    [InlineData(100, 10, false)] // the clock has changed
    public void A_slow_response_does_not_replace_a_recent_exact_reading_that_agrees(int offset, int second, bool isKept) =>
        Assert.Equal(isKept, Read(offset, roundTrip: 40, second).OrBetter(s_exact) == s_exact);

    private static ClockReading Read(int offset, int roundTrip, int second) =>
        ClockReading.Of(
            DateTimeOffset.UnixEpoch,
            TimeSpan.FromMilliseconds(roundTrip),
            DateTimeOffset.UnixEpoch.AddMilliseconds(offset + (roundTrip / 2)),
            TimeSpan.FromSeconds(second)
        );
}

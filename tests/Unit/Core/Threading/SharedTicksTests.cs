using Holdfast.Threading;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Threading;

public sealed class SharedTicksTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(57));

    [Theory]
    [InlineData(0, 1_000, 1_000)]
    [InlineData(30, 1_000, 1_000)] // the step has taken some time
    [InlineData(498, 500, 1_000)] // the timer has fired early, and the loop must not run twice in one tick
    [InlineData(249, 500, 500)]
    [InlineData(251, 5_000, 5_500)]
    public void A_loop_wakes_at_the_tick_that_is_nearest_to_the_end_of_its_interval(int beginsAtMs, int intervalMs, int wakesAtMs)
    {
        _time.Advance(TimeSpan.FromMilliseconds(beginsAtMs));
        var delay = _time.DelayToTickAsync(TimeSpan.FromMilliseconds(intervalMs), CancellationToken.None);

        _time.Advance(TimeSpan.FromMilliseconds(wakesAtMs - beginsAtMs - 1));
        Assert.False(delay.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(delay.IsCompletedSuccessfully);
    }
}

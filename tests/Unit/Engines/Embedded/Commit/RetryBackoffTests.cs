using Holdfast.Engines.Embedded.Commit;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Commit;

/// <summary>When a failed database is tried again, in virtual time.</summary>
public sealed class RetryBackoffTests
{
    private readonly RetryBackoff _schedule = new();

    [Fact]
    public void Waits_double_up_to_the_longest_and_stay_there()
    {
        List<double> waits = [];
        TimeSpan now = TimeSpan.FromHours(1);
        for (int i = 0; i < 9; i++)
        {
            _schedule.Failed(now);
            TimeSpan wait = _schedule.TimeUntilRetry(now);
            waits.Add(wait.TotalMilliseconds);
            now += wait;
            Assert.Equal(TimeSpan.Zero, _schedule.TimeUntilRetry(now));
        }

        Assert.Equal([100, 200, 400, 800, 1600, 3200, 5000, 5000, 5000], waits);
    }

    [Fact]
    public void A_wait_shrinks_as_time_passes_and_never_below_zero()
    {
        TimeSpan now = TimeSpan.FromHours(1);
        _schedule.Failed(now);

        Assert.Equal(TimeSpan.FromMilliseconds(1), _schedule.TimeUntilRetry(now + RetryBackoff.First - TimeSpan.FromMilliseconds(1)));
        Assert.Equal(TimeSpan.Zero, _schedule.TimeUntilRetry(now + RetryBackoff.First));
        Assert.Equal(TimeSpan.Zero, _schedule.TimeUntilRetry(now + TimeSpan.FromDays(1)));
    }

    [Fact]
    public void After_a_success_the_first_wait_is_short_again()
    {
        TimeSpan now = TimeSpan.FromHours(1);
        for (int i = 0; i < 20; i++)
        {
            _schedule.Failed(now);
        }

        _schedule.Succeeded();
        _schedule.Failed(now);

        Assert.Equal(RetryBackoff.First, _schedule.TimeUntilRetry(now));
    }
}

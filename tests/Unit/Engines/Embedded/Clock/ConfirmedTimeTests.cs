using Holdfast.Engines.Embedded.Clock;
using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests.Clock;

public sealed class ConfirmedTimeTests
{
    private DateTimeOffset _wall = DateTimeOffset.UnixEpoch.AddYears(56);
    private ConfirmedTime _time;

    public ConfirmedTimeTests() => _time = ConfirmedTime.Trusting(_wall);

    private TimeSpan Lag => _wall - DateTimeOffset.FromUnixTimeMilliseconds(_time.CertainMs(TimeSpan.Zero, _wall));

    [Fact]
    public void A_jump_ahead_counts_only_after_a_day()
    {
        Jump(hours: 5);
        Run(hours: 23);
        Assert.Equal(TimeSpan.FromHours(5), Lag);

        Run(hours: 1);
        Assert.Equal(TimeSpan.Zero, Lag);
    }

    [Fact]
    public void A_jump_that_was_corrected_gives_no_credit_to_the_next_one()
    {
        Jump(hours: 5);
        Run(hours: 23);
        Jump(hours: -5);
        Jump(hours: 5);
        Run(hours: 23);

        Assert.Equal(TimeSpan.FromHours(5), Lag);
    }

    [Fact]
    public void A_clock_that_is_behind_for_a_while_is_followed_and_leaves_no_lag()
    {
        Jump(hours: -1000);
        Run(hours: 1);
        Assert.Equal(TimeSpan.Zero, Lag);

        Jump(hours: 1000);
        Assert.Equal(TimeSpan.Zero, Lag);
    }

    [Fact]
    public void A_machine_that_is_off_every_night_does_not_fall_further_behind()
    {
        for (int day = 0; day < 100; day++)
        {
            Jump(hours: 12);
            Run(hours: 12);
            Assert.InRange(Lag, TimeSpan.Zero, TimeSpan.FromDays(2));
        }
    }

    [Fact]
    public void Without_a_past_a_jump_begins_the_ten_minutes_anew()
    {
        _time = ConfirmedTime.Unknown(_wall).Advance(TimeSpan.FromMinutes(9), _wall += TimeSpan.FromMinutes(9));
        Jump(hours: 5);
        _time = _time.Advance(TimeSpan.FromMinutes(9), _wall += TimeSpan.FromMinutes(9));
        Assert.Equal(0, _time.CertainMs(TimeSpan.Zero, _wall));

        _time = _time.Advance(TimeSpan.FromMinutes(1), _wall += TimeSpan.FromMinutes(1));
        Assert.Equal(TimeSpan.Zero, Lag);
    }

    [Fact]
    public void The_steady_clock_of_another_boot_confirms_nothing()
    {
        using DataFolder folder = new();
        FakeTimeProvider time = new(_wall);
        ExpiryClock clock = new(folder.Path, time);
        File.WriteAllBytes(clock.Path, new ClockRecord(_time, Guid.AllBitsSet, time.GetTimestamp()).ToBytes());
        time.Advance(TimeSpan.FromDays(3));

        clock.Load();

        Assert.Equal(_wall.ToUnixTimeMilliseconds(), clock.CertainMs());
    }

    private void Jump(int hours) => _time = _time.Advance(TimeSpan.Zero, _wall += TimeSpan.FromHours(hours));

    private void Run(int hours)
    {
        for (int hour = 0; hour < hours; hour++)
        {
            _time = _time.Advance(TimeSpan.FromHours(1), _wall += TimeSpan.FromHours(1));
        }
    }
}

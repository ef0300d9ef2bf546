using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

/// <summary>Each clock is given by the seconds that it is ahead of the true time. The first host is the primary.</summary>
public sealed class StoreClockTests
{
    private const int Step = 7_200;

    private readonly StoreClock _clock = new(guessMs: 0);
    private TimeSpan _now;

    private long AheadSeconds => (_clock.NowMs(_now) - (long)_now.TotalMilliseconds) / 1000;

    [Theory]
    [InlineData("the only host", new[] { Step }, 0, -1)]
    [InlineData("the only host, backwards", new[] { -Step }, 0, -1)]
    [InlineData("the only machine", new[] { Step }, Step, 0)]
    [InlineData("the primary's machine, with one standby", new[] { Step, 0 }, Step, 0)]
    [InlineData("the primary's machine, with two standbys", new[] { Step, 0, 0 }, Step, 0)]
    [InlineData("a standby's machine", new[] { 0, Step, 0 }, Step, 1)]
    [InlineData("the instance's machine", new[] { 0 }, Step, -1)]
    public void The_step_of_one_clock_does_not_move_the_time(string stepped, int[] hosts, int own, int localHost)
    {
        Vote(new int[hosts.Length], own: 0, localHost);

        Vote(hosts, own, localHost);

        Assert.Equal((stepped, 0), (stepped, AheadSeconds));
        Assert.Equal([.. hosts, own], _clock.Deviations.Select(clock => (int)(clock.AheadMs / 1000)));
        Assert.Equal(hosts[0] * 1000, _clock.PrimaryNowMs(_now) - _clock.NowMs(_now));
        Assert.InRange(_clock.ErrorMs, 0, 5);
    }

    [Theory]
    [InlineData(new[] { Step, 0, 0 }, 0, -1, 0)]
    [InlineData(new[] { Step, 0, 0 }, Step, 0, 0)]
    [InlineData(new[] { Step, 0, 0 }, Step, -1, 0)]
    [InlineData(new[] { Step, 0 }, 0, -1, 0)]
    [InlineData(new[] { 0, Step }, Step, 1, 0)]
    [InlineData(new[] { Step }, 0, -1, Step)]
    public void A_new_instance_takes_the_time_of_most_clocks_and_in_a_tie_the_primary_s(
        int[] hosts,
        int own,
        int localHost,
        int time
    )
    {
        Vote(hosts[..1], own, localHost, isComplete: false);

        Vote(hosts, own, localHost);

        Assert.Equal(time, AheadSeconds);
    }

    [Fact]
    public void A_new_instance_breaks_a_tie_as_the_running_ones_have()
    {
        Vote([Step], own: 0, noted: Step);

        Assert.Equal(0, AheadSeconds);
    }

    [Fact]
    public void A_running_instance_with_a_tie_joins_one_that_has_outvoted_the_primary()
    {
        Vote([Step, 0], own: Step, localHost: 0);
        Assert.Equal(Step, AheadSeconds);

        Vote([Step, 0], own: Step, localHost: 0, noted: Step);
        Vote([Step, 0], own: Step, localHost: 0);

        Assert.Equal(0, AheadSeconds);
    }

    [Fact]
    public void A_note_that_no_clock_confirms_is_ignored()
    {
        Vote([0], own: 0, localHost: 0, noted: Step);

        Assert.Equal(0, AheadSeconds);
    }

    [Fact]
    public void The_only_clock_is_followed_back_at_once_with_a_warning_and_so_is_its_return()
    {
        Vote([0], own: 0, localHost: 0);

        Vote([-Step], own: -Step, localHost: 0);
        Assert.Equal((-Step, -Step * 1000), (AheadSeconds, _clock.Deviations[0].AheadMs));

        Vote([0], own: 0, localHost: 0);
        Assert.Equal((0, 0), (AheadSeconds, _clock.Deviations[0].AheadMs));
    }

    [Fact]
    public void The_warning_about_a_step_back_of_the_only_clock_ends_by_itself()
    {
        Vote([Step], own: Step, localHost: 0);
        Vote([0], own: 0, localHost: 0);

        _now += StoreClock.LongestUnconfirmed;
        Vote([0], own: 0, localHost: 0);

        Assert.Equal((0, 0, true), (AheadSeconds, _clock.Deviations[0].AheadMs, _clock.IsConfirmed));
    }

    [Fact]
    public void An_instance_that_was_suspended_follows_the_clocks_at_once()
    {
        Vote([0], own: 0);

        Vote([Step], own: Step);

        Assert.Equal(Step, AheadSeconds);
    }

    [Fact]
    public void A_step_is_ignored_for_as_long_as_another_clock_is_right()
    {
        Vote([0], own: 0);

        for (var minute = 0; minute < 24 * 60; minute++)
        {
            _now += TimeSpan.FromMinutes(1);
            Vote([Step], own: 0);
        }

        Assert.Equal((0, ClockReading.ToleranceMs), (AheadSeconds, _clock.ErrorMs));
    }

    [Fact]
    public void The_step_of_the_only_clock_counts_after_a_while()
    {
        Vote([0], own: 0, localHost: 0);
        Vote([Step], own: Step, localHost: 0);

        _now += StoreClock.LongestUnconfirmed;
        Vote([Step], own: Step, localHost: 0);

        Assert.Equal((Step, 0), (AheadSeconds, _clock.PrimaryAheadMs));
    }

    [Fact]
    public void A_time_without_any_primary_does_not_use_up_the_while_in_which_a_step_is_ignored()
    {
        Vote([0], own: 0);

        _now += StoreClock.LongestUnconfirmed;
        Vote([Step], own: 0);

        Assert.Equal(0, AheadSeconds);
    }

    [Fact]
    public void An_instance_does_not_drift_away_with_the_primary_on_its_machine()
    {
        for (var aheadMs = 0; aheadMs < 10_000; aheadMs += 100)
        {
            _clock.Vote([new("a", aheadMs, IsLocal: true), new("b", 0), new("c", 0)], new("own", aheadMs), null, true, _now);
            Assert.InRange(_clock.NowMs(_now), 0, ClockReading.ToleranceMs);
        }
    }

    private void Vote(int[] hosts, int own, int localHost = -1, bool isComplete = true, int? noted = null)
    {
        _now += TimeSpan.FromMilliseconds(200);
        _clock.Vote(
            [
                .. hosts.Select(
                    (ahead, host) => new ClockReading($"db{host}", ahead * 1000, ErrorMs: 1, IsLocal: host == localHost)
                ),
            ],
            new(ClockReading.OwnName, own * 1000),
            noted * 1000,
            isComplete,
            _now
        );
    }
}

using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class ElectionTests
{
    private const int First = 0;
    private const int Second = 1;

    private readonly Election _election = new([new("db1", 5432), new("db2", 5432)]);
    private TimeSpan _now;

    [Fact]
    public void A_primary_is_not_used_before_each_other_host_has_answered_or_failed()
    {
        Answer(First, timeline: 1);
        _now += Election.Lease;
        Assert.Null(_election.Choose(_now));
        Assert.Equal("db2:5432 has not said yet whether it was promoted", _election.FindObstacle(_now));

        _election.Failed(Second, HostState.Silent, null, _now);

        Assert.Equal((First, null), (_election.Choose(_now), _election.FindObstacle(_now)));
    }

    [Fact]
    public void A_slow_start_of_the_instance_does_not_make_a_host_look_silent()
    {
        _election.NoteWaiting(First, Election.IntervalsUntilSilentAtStart - 1, _now);
        Assert.Equal(HostState.Connecting, _election.Hosts[First].State);

        _election.NoteWaiting(First, Election.IntervalsUntilSilentAtStart, _now);
        Assert.Equal(HostState.Silent, _election.Hosts[First].State);
    }

    [Fact]
    public void A_silent_standby_gets_no_extra_time_at_the_start_once_the_primary_has_answered()
    {
        Answer(First, timeline: 1);
        _now += Election.Lease;

        _election.NoteWaiting(Second, Election.IntervalsUntilSilent, _now);

        Assert.Equal(First, _election.Choose(_now));
    }

    [Fact]
    public void An_instance_that_was_paused_asks_the_standby_again_before_it_serves()
    {
        Settle(1, null);

        _now += Election.Lease * 2;
        Answer(First, timeline: 1);

        Assert.Null(_election.Choose(_now));
    }

    [Fact]
    public void A_late_answer_is_as_old_as_its_question()
    {
        Settle(1, null);
        TimeSpan askedAt = _now;

        _now += Election.Lease * 2;
        _election.Answered(Second, new HostAnswer(null, default, new()), askedAt, _now);

        Assert.Null(_election.Choose(_now));
    }

    [Fact]
    public void A_standby_that_keeps_answering_late_is_not_waited_for_until_it_is_quick_again()
    {
        Settle(1, null);
        _now += Election.Lease * 2;

        _election.NotePace(Second, isLate: true);
        Assert.Null(_election.Choose(_now));
        _election.NotePace(Second, isLate: true);
        Assert.Equal(First, _election.Choose(_now));

        _election.NotePace(Second, isLate: false);
        Assert.Null(_election.Choose(_now));
    }

    [Fact]
    public void A_promotion_ends_the_old_primary_at_once_and_the_new_one_waits_for_the_other_instances()
    {
        Settle(1, null);

        Answer(Second, timeline: 2);

        Assert.Null(_election.Choose(_now));
        Assert.Equal([HostState.Replaced, HostState.Primary], _election.Hosts.Select(host => host.State));
        Settle(1, 2);
        Assert.Equal(Second, _election.Choose(_now));
    }

    [Fact]
    public void It_never_goes_back_to_a_lower_timeline()
    {
        Settle(1, 2);

        _election.Failed(Second, HostState.Down, "Connection refused", _now);
        Answer(First, timeline: 1);

        Assert.Null(_election.Choose(_now));
        Assert.Contains("db1:5432 is an old primary", _election.FindObstacle(_now), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_two_servers_on_one_timeline_neither_is_used()
    {
        Settle(2, 2);

        Assert.Null(_election.Choose(_now));
        Assert.All(_election.Hosts, host => Assert.Equal(HostState.Rival, host.State));
    }

    [Fact]
    public void Two_addresses_of_one_server_are_no_rivals()
    {
        Settle(2, 2);

        _election.Answered(Second, _election.Hosts[First].Answer!, _now, _now);

        Assert.Equal(First, _election.Choose(_now));
    }

    [Fact]
    public void A_single_host_serves_with_its_first_answer()
    {
        Election alone = new([new("db", 5432)]);

        alone.Answered(0, new HostAnswer(1, default, new()), _now, _now);

        Assert.Equal(0, alone.Choose(_now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void With_standby_reads_a_primary_is_not_used_while_both_other_hosts_are_silent(bool needsMajority)
    {
        Election election = new([new("db1", 5432), new("db2", 5432), new("db3", 5432)], needsMajority);
        HostAnswer standby = new(null, DateTimeOffset.UnixEpoch.AddDays(1), new());
        election.Answered(First, new(1, DateTimeOffset.UnixEpoch, new()), _now, _now);
        election.Answered(Second, standby, _now, _now);
        _now += Election.Lease;
        election.Failed(Second, HostState.Silent, null, _now);
        election.Failed(2, HostState.Silent, null, _now);

        Assert.Equal(needsMajority ? null : First, election.Choose(_now));
        Assert.Equal((!needsMajority, !needsMajority), (election.HasPrimary, election.FindObstacle(_now) is null));

        election.Answered(Second, standby, _now, _now);
        Assert.Equal(First, election.Choose(_now));
    }

    private void Answer(int host, long? timeline) =>
        _election.Answered(host, new HostAnswer(timeline, DateTimeOffset.UnixEpoch.AddDays(host), new()), _now, _now);

    /// <summary>Both hosts give the same answers for the time of a lease.</summary>
    private void Settle(long? first, long? second)
    {
        foreach (TimeSpan pause in new[] { TimeSpan.Zero, Election.Lease })
        {
            _now += pause;
            Answer(First, first);
            Answer(Second, second);
        }
    }
}

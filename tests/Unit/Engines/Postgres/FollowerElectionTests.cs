using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

/// <summary>What the timelines of standbys mean for three hosts with standby reads. At first, both standbys follow host 0.</summary>
public sealed class FollowerElectionTests
{
    private readonly Election _election = new([new("db0", 5432), new("db1", 5432), new("db2", 5432)], needsMajority: true);
    private TimeSpan _now;

    public FollowerElectionTests() => Settle(Primary(1), Streaming(1), Streaming(1));

    private static HostAnswer Standby => new(null, default, new()) { Cluster = 7 };

    [Fact]
    public void A_promoted_host_takes_over_only_a_lease_after_a_standby_follows_it()
    {
        Settle(Primary(1), Primary(2, standbys: 0), Streaming(1));
        Assert.Equal((0, HostState.Unfollowed), (_election.Choose(_now), _election.Hosts[1].State));

        Answer(Primary(1), Primary(2), Streaming(2));
        Assert.Equal((null, HostState.Replaced), (_election.Choose(_now), _election.Hosts[0].State));

        Settle(Primary(1), Primary(2), Streaming(2));
        Assert.Equal(1, _election.Choose(_now));
    }

    [Fact]
    public void A_stream_of_a_newer_timeline_replaces_the_primary_for_good_unless_it_is_of_another_cluster()
    {
        Settle(Primary(1), Streaming(1), Streaming(9) with { Cluster = 8 });
        Assert.Equal(0, _election.Choose(_now));

        Settle(Primary(1), null, Streaming(2));
        Settle(Primary(1), Streaming(1), null);

        Assert.Contains("has seen timeline 2", _election.FindObstacle(_now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, null)]
    public void A_standby_without_a_stream_counts_unless_it_may_have_a_newer_timeline(long newest, int? chosen)
    {
        Settle(Primary(1), null, Standby with { NewestTimeline = newest });

        Assert.Equal(chosen, _election.Choose(_now));
    }

    [Fact]
    public void A_host_that_is_starting_does_not_count()
    {
        Settle(Primary(1), null, null);

        _election.Failed(2, HostState.Starting, null, _now);

        Assert.False(_election.HasPrimary);
    }

    [Fact]
    public void A_primary_without_standbys_is_not_taken_for_the_one_whose_timeline_has_the_same_number()
    {
        Settle(null, Primary(2, standbys: 0), Streaming(2));

        Assert.Equal((null, HostState.Unfollowed), (_election.Choose(_now), _election.Hosts[1].State));
    }

    [Fact]
    public void Only_reads_wait_for_recent_news_of_a_slow_follower()
    {
        Settle(Primary(1), null, Streaming(1));
        _now += Election.Lease * 2;
        _election.Failed(1, HostState.Silent, null, _now);
        _election.NotePace(2, isLate: true);
        _election.NotePace(2, isLate: true);

        Assert.Equal((null, 0), (_election.Choose(_now), _election.Choose(_now, isWrite: true)));
    }

    private static HostAnswer Primary(long timeline, int standbys = 1) =>
        new(timeline, default, new() { Connected = standbys }) { Cluster = 7 };

    private static HostAnswer Streaming(long timeline) => Standby with { StreamedTimeline = timeline };

    /// <summary>Null stands for a silent host.</summary>
    private void Answer(params HostAnswer?[] answers)
    {
        foreach (var (host, answer) in answers.Index())
        {
            if (answer is null)
            {
                _election.Failed(host, HostState.Silent, null, _now);
            }
            else
            {
                _election.Answered(host, answer with { StartedAt = DateTimeOffset.UnixEpoch.AddDays(host) }, _now, _now);
            }
        }
    }

    private void Settle(params HostAnswer?[] answers)
    {
        Answer(answers);
        _now += Election.Lease;
        Answer(answers);
    }
}

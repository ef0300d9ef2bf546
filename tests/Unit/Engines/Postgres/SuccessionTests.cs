using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Tables;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

/// <summary>One name that leads to one server after another.</summary>
public sealed class SuccessionTests
{
    private static readonly BatchReceipt s_logout = new(Writer: -7, Batch: 3, DateTimeOffset.UnixEpoch);
    private static readonly HostAnswer s_first = Server(1, cluster: 100, timeline: 2);

    private readonly Election _election = new([new("db", 5432)]);
    private TimeSpan _now;

    public SuccessionTests()
    {
        Answer(s_first);
        _election.Succession.Acknowledged(s_logout, _now);
    }

    [Theory]
    [InlineData("a restart", 100L, 2, true, "Primary")]
    [InlineData("a restored snapshot", 100L, 2, false, "Behind")]
    [InlineData("a failover that lost writes", 100L, 3, false, "Primary")]
    [InlineData("the old primary", 100L, 1, true, "Replaced")]
    [InlineData("pg_upgrade", 200L, 1, true, "Primary")]
    [InlineData("a restored dump", 200L, 1, false, "Behind")]
    [InlineData("another cluster with a higher timeline", 200L, 9, false, "Behind")]
    [InlineData("a failover without timelines", 100L, 0, true, "Primary")]
    [InlineData("an old primary without timelines", 100L, 0, false, "Behind")]
    [InlineData("a lower timeline of an unknown cluster", null, 1, true, "Replaced")]
    public void Another_server_is_used_only_if_it_was_promoted_or_has_the_last_logout(
        string what,
        long? cluster,
        long timeline,
        bool hasLogout,
        string state
    )
    {
        Answer(Server(2, cluster, timeline) with { Holds = hasLogout ? s_logout : null });

        Assert.Equal((what, state), (what, $"{_election.Hosts[0].State}"));
        Assert.Null(_election.Choose(_now));
        Assert.Equal(state == "Primary" ? 0 : null, _election.Choose(_now + Election.Lease));
    }

    [Theory]
    [InlineData(100, 1, "restart all instances")]
    [InlineData(200, 1, "holdfast accept-storage")]
    public void The_advice_for_the_only_primary_is_not_to_stop_it(long cluster, long timeline, string advice)
    {
        Answer(Server(2, cluster, timeline));

        Assert.Contains(advice, _election.FindObstacle(_now), StringComparison.Ordinal);
        Assert.DoesNotContain("stop", _election.FindObstacle(_now), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void A_copy_that_has_only_an_earlier_logout_is_behind()
    {
        _election.Succession.Found(s_logout with { Batch = 4, WrittenAt = s_logout.WrittenAt.AddSeconds(1) }, _now);

        Answer(Server(2, cluster: 200, timeline: 1) with { Holds = s_logout });

        Assert.Equal(HostState.Behind, _election.Hosts[0].State);
    }

    [Fact]
    public void An_answer_from_before_a_logout_does_not_make_the_instance_forget_it()
    {
        _election.Succession.Found(null, _now - Election.Lease);

        Assert.Equal(s_logout, _election.Succession.LastLogout);
    }

    [Fact]
    public void A_primary_that_turns_read_only_gets_reads_again_after_a_pause()
    {
        Answer(s_first with { IsReadOnly = true });
        Assert.Null(_election.Choose(_now));

        _now += Election.ReadOnlyPause;
        Answer(s_first with { IsReadOnly = true });

        Assert.Equal(0, _election.Choose(_now));
    }

    [Fact]
    public void The_name_does_not_lead_back_to_the_read_only_cluster_of_a_switch()
    {
        Answer(Server(2, cluster: 200, timeline: 1) with { Holds = s_logout });

        Answer(s_first with { IsReadOnly = true, Holds = s_logout });

        Assert.Null(_election.Choose(_now + Election.ReadOnlyPause));
    }

    [Fact]
    public void A_cluster_whose_restore_still_runs_is_not_used_even_if_nobody_has_logged_out()
    {
        Answer(s_first with { HasTables = true });
        _election.Succession.Found(null, _now + Election.Lease);

        Answer(Server(2, cluster: 200, timeline: 1));

        Assert.Contains("tables are not complete", _election.FindObstacle(_now), StringComparison.Ordinal);
    }

    [Fact]
    public void Several_hosts_need_timelines()
    {
        Election several = new([new("db1", 5432), new("db2", 5432)]);

        several.Answered(0, Server(1, cluster: 100, HostAnswer.NoTimeline), _now, _now);

        Assert.Contains("the one name that leads to the primary", several.FindObstacle(_now), StringComparison.Ordinal);
    }

    private static HostAnswer Server(int number, long? cluster, long timeline) =>
        new(timeline, DateTimeOffset.UnixEpoch.AddDays(number), new()) { Cluster = cluster };

    private void Answer(HostAnswer answer) => _election.Answered(0, answer, _now, _now);
}

using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Standbys;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class StandbyRuleTests
{
    private static readonly HostAnswer s_primary = new(
        1,
        default,
        new()
        {
            StandbyNames = "b",
            Candidates = ["b"],
            Confirmed = 10,
        }
    )
    {
        Cluster = 0,
    };

    [Fact]
    public void No_read_misses_an_acknowledged_write_through_partitions_lag_restarts_and_promotions()
    {
        var (served, stale) = Explore((positions, primary) => StandbyRule.Choose(positions, primary, hasOutsider: false));

        Assert.True(stale == 0, TestRun.Replay);
        Assert.InRange(served, 5_000, int.MaxValue);
    }

    [Theory]
    [InlineData("timelines")]
    [InlineData("restarts")]
    [InlineData("silent hosts")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void The_seeds_catch_a_rule_that_ignores(string ignored)
    {
        Assert.NotEqual(
            0,
            Explore(
                (positions, primary) =>
                    StandbyRule.Choose(Array.ConvertAll(positions, Blur), primary with { Timeline = 1 }, hasOutsider: false)
            ).Stale
        );

        WalPosition? Blur(WalPosition? one) =>
            (ignored, one) switch
            {
                ("timelines", not null) => one with
                {
                    NewestTimeline = 1,
                    FollowedTimeline = one.FollowedTimeline is null ? null : 1,
                },
                ("restarts", { Received: null }) => one with { FollowedTimeline = one.NewestTimeline },
                ("silent hosts", null) => Standby(1, -1),
                _ => one,
            };
    }

    [Fact]
    public void A_rebuilt_standby_and_a_host_of_another_cluster_serve_nothing()
    {
        Assert.Equal(2, Choose(Standby(1, 8), Standby(1, 10) with { Replayed = 6 }));
        Assert.Null(Choose(Standby(1, 8), Standby(1, 6)));
        Assert.Null(Choose(Standby(1, 8) with { FollowedTimeline = null }, Standby(1, 10)));
        Assert.Null(Choose(Standby(1, 8) with { Cluster = 7 }, Standby(1, 10)));
    }

    [Fact]
    public void A_newer_timeline_wins_only_if_the_standby_was_seen_to_stream_it()
    {
        Assert.Equal(1, Choose(Standby(2, 10), Standby(1, 12)));
        Assert.Null(Choose(Standby(1, 10) with { NewestTimeline = 2 }, Standby(1, 12)));
    }

    [Fact]
    public void A_promoted_standby_serves_if_the_other_one_has_no_more_of_the_old_timeline_or_follows_it()
    {
        var promoted = Standby(1, 10) with { IsPrimary = true, NewestTimeline = 2, StartedAt = DateTimeOffset.UnixEpoch };

        Assert.Equal(1, Choose(promoted, Standby(1, 10)));
        Assert.Null(Choose(promoted, Standby(1, 12)));
        Assert.Equal(1, Choose(promoted with { HasStandby = true }, Standby(2, 12)));
        Assert.Null(Choose(promoted, Standby(2, 12)));
    }

    [Theory]
    [InlineData(false, 16)]
    [InlineData(true, 12)]
    public void If_commits_wait_for_a_replay_a_read_needs_only_what_some_standby_has_replayed(bool waitsForReplay, long target)
    {
        WalPosition?[] positions = [null, Standby(1, 16) with { Replayed = 10 }, Standby(1, 12)];
        var primary = s_primary with { Replication = s_primary.Replication with { WaitsForReplay = waitsForReplay } };

        Assert.Equal(target, StandbyRule.FindReplayTarget(positions[1]!, positions, primary));
    }

    [Fact]
    public void While_an_outsider_can_confirm_commits_only_a_primary_with_its_follower_serves()
    {
        WalPosition primary = new(1, null, 0) { IsPrimary = true, HasStandby = true };

        Assert.Null(StandbyRule.Choose([null, Standby(1, 10), Standby(1, 10)], s_primary, hasOutsider: true));
        Assert.Equal(0, StandbyRule.Choose([primary, null, Standby(1, 10)], s_primary, hasOutsider: true));
    }

    [Theory]
    [InlineData("b", "on", "b", null)]
    [InlineData("2 (B, \"c\")", "remote_apply", "b,c", null)]
    [InlineData("ANY 1 (a, b, c)", "on", "b", null)]
    [InlineData("ANY 1 (db1, b, c)", "on", "b", null)]
    [InlineData("", "on", "b", "commits wait for no standby")]
    [InlineData("b", "remote_write", "b", "synchronous_commit is remote_write")]
    [InlineData("b", "on", null, "Holdfast cannot see the standbys")]
    [InlineData(
        "ANY 1 (__patroni_strict_sync_replica_placeholder__)",
        "on",
        "b,c",
        "Patroni has no standby that may confirm commits"
    )]
    [InlineData("*", "on", "b,c", "the * in synchronous_standby_names lets any server confirm commits")]
    [InlineData("*", "on", "b,d", "d can confirm commits")]
    [InlineData("ANY 1 (b, d)", "on", "b", "d can confirm commits")]
    [InlineData("b", "on", "b,b", "b can confirm commits")]
    public void The_rule_holds_only_if_each_commit_reaches_the_disk_of_a_listed_standby(
        string names,
        string level,
        string? candidates,
        string? obstacle
    )
    {
        var primary = s_primary with
        {
            Replication = new()
            {
                StandbyNames = names,
                CommitLevel = level,
                Candidates = candidates?.Split(','),
            },
        };
        HostReport first = new(new("db1.example", 5432), HostState.Primary, default, primary, null) { ConfiguredName = "a" };
        var other = first with { Address = new("10.0.0.2", 5432) };
        HostReport[] hosts = [first, other with { StandbyName = "b" }, other with { StandbyName = "c" }];

        var found = StandbyRule.FindObstacle(primary, hosts.Length) ?? StandbyRule.FindOutsider(primary.Replication, hosts);

        Assert.Equal(obstacle, found?.Split('.', ',')[0]);
    }

    private static WalPosition Standby(long timeline, long end) => new(timeline, end, end) { FollowedTimeline = timeline };

    /// <summary>The primary is silent.</summary>
    private static int? Choose(WalPosition second, WalPosition third) =>
        StandbyRule.Choose([null, second, third], s_primary, hasOutsider: false);

    /// <summary>The cluster goes on between all questions of a read.</summary>
    private static (int Served, int Stale) Explore(Func<WalPosition?[], HostAnswer, int?> choose)
    {
        var (served, stale) = (0, 0);
        foreach (var seed in Enumerable.Range(TestRun.Seed, TestRun.Count(300, 10_000)))
        {
            Random random = new(seed);
            ModelCluster cluster = new(random);
            var primary = cluster.PrimaryAnswer;
            for (var read = 0; read < 100; read++)
            {
                primary = random.Next(20) == 0 ? cluster.PrimaryAnswer : primary;
                var acknowledged = cluster.Acknowledged;
                WalPosition?[] positions = [.. Enumerable.Range(0, 3).Select(host => random.Next(3) == 0 ? null : Ask(host))];
                var chosen = choose(positions, primary);
                cluster.Step();
                cluster.Step();
                if (chosen is { } host && positions[host] is { } first && cluster.HasReplayed(host, first))
                {
                    served++;
                    stale += cluster.Shows(host, acknowledged) ? 0 : 1;
                }
            }

            WalPosition Ask(int host)
            {
                cluster.Step();
                return cluster.PositionOf(host);
            }
        }

        return (served, stale);
    }
}

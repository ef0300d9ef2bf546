using Holdfast.Postgres.Hosts;
using Holdfast.Postgres.Standbys;
using Xunit;

namespace Holdfast.Postgres.Tests;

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
        var (served, stale) = Explore(StandbyRule.Choose);

        Assert.True(stale == 0, TestRun.Replay);
        Assert.InRange(served, 5_000, int.MaxValue);
    }

    [Theory]
    [InlineData("timelines")]
    [InlineData("restarts")]
    [InlineData("silent hosts")]
    public void The_seeds_catch_a_rule_that_ignores(string ignored)
    {
        Assert.NotEqual(
            0,
            Explore(
                (positions, primary) => StandbyRule.Choose(Array.ConvertAll(positions, Blur), primary with { Timeline = 1 })
            ).Stale
        );

        WalPosition? Blur(WalPosition? one) =>
            (ignored, one) switch
            {
                ("timelines", not null) => one with { Timeline = 1 },
                ("restarts", { Received: null }) => one with { Received = 0 },
                ("silent hosts", null) => new(1, -1, -1),
                _ => one,
            };
    }

    [Fact]
    public void A_rebuilt_standby_and_a_host_of_another_cluster_serve_nothing()
    {
        Assert.Equal(2, StandbyRule.Choose([null, new(1, 8, 8), new(1, 10, 6)], s_primary));
        Assert.Null(StandbyRule.Choose([null, new(1, 8, 8), new(1, 6, 6)], s_primary));
        Assert.Null(StandbyRule.Choose([null, new(1, 8, 8) { Cluster = 7 }, new(1, 10, 10)], s_primary));
    }

    [Fact]
    public void A_newer_timeline_wins_unless_its_file_may_be_from_an_archive()
    {
        Assert.Equal(1, StandbyRule.Choose([null, new(2, 10, 10), new(1, 12, 12)], s_primary));
        Assert.Null(StandbyRule.Choose([null, new(2, 10, 10) { UsesArchive = true }, new(1, 12, 12)], s_primary));
    }

    [Theory]
    [InlineData("b", "on", "b", null)]
    [InlineData("*", "remote_apply", "b,c", null)]
    [InlineData("", "on", "b", "commits wait for no standby")]
    [InlineData("b", "remote_write", "b", "synchronous_commit is remote_write")]
    [InlineData("b", "on", null, "Holdfast cannot see the standbys")]
    [InlineData("*", "on", "b,d", "d can confirm commits")]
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

        Assert.Equal(obstacle, StandbyRule.FindObstacle(primary, [null, "b", "c"])?.Split('.', ',')[0]);
    }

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
                if (
                    choose(positions, primary) is { } chosen
                    && positions[chosen] is { } first
                    && Ask(chosen).Replayed >= first.End
                    && Ask(chosen).StartedAt == first.StartedAt
                )
                {
                    served++;
                    stale += cluster.Shows(chosen, acknowledged) ? 0 : 1;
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

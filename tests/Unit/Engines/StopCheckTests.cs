using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Features;
using Xunit;

namespace Holdfast.Tests.Engines;

public sealed class StopCheckTests
{
    private const string A = "10.0.0.1:9042";
    private const string B = "10.0.0.2:9042";
    private const string C = "10.0.0.3:9042";

    private static readonly DateTimeOffset s_eleven = new(2026, 12, 1, 11, 0, 2, TimeSpan.Zero);

    private ClusterSnapshot _cluster = new(
        "eqiad",
        [Up(A), Up(B), Up(C)],
        Replicas: 3,
        Claim: null,
        ClaimedGeneration: null,
        Now: s_eleven.AddHours(1)
    );

    [Theory]
    [InlineData(A, "without 10.0.0.1 every session keeps its quorum.")]
    [InlineData(null, "one host may go down.")]
    public void Yes_while_all_hosts_are_up_and_none_is_cleared(string? host, string reason) =>
        Assert.Equal((StopVerdict.Yes, reason), Ask(host));

    [Theory]
    [InlineData(CoordinatorState.Down)]
    [InlineData(CoordinatorState.Connecting)]
    [InlineData(CoordinatorState.Probation)]
    [InlineData(CoordinatorState.Ejected)]
    [InlineData(CoordinatorState.Draining)]
    public void Not_now_while_another_host_is_out_of_service(CoordinatorState state)
    {
        _cluster = _cluster with { Hosts = [Up(A), new(B, state, s_eleven, "cannot reach a quorum"), Up(C)] };

        Assert.Equal(
            (StopVerdict.NotNow, $"10.0.0.2 is out of service since 11:00:02Z ({state}: cannot reach a quorum)."),
            Ask(A)
        );
        Assert.Equal(StopVerdict.NotNow, Ask(null).Verdict);
        Assert.Equal(StopVerdict.Yes, Ask(B).Verdict); // the sick host itself may restart
    }

    [Fact]
    public void Not_now_after_another_host_was_cleared_until_it_has_restarted()
    {
        _cluster = _cluster with { Claim = new StopClaim(A, Generation: 100, s_eleven), ClaimedGeneration = 100 };

        Assert.Equal((StopVerdict.NotNow, "10.0.0.1 was cleared at 11:00:02Z and has not restarted yet."), Ask(B));
        Assert.Equal(StopVerdict.NotNow, Ask(null).Verdict);
        Assert.Equal(StopVerdict.Yes, Ask(A).Verdict);

        _cluster = _cluster with { ClaimedGeneration = null };
        Assert.Equal(StopVerdict.NotNow, Ask(B).Verdict);

        _cluster = _cluster with { ClaimedGeneration = 101 };
        Assert.Equal(StopVerdict.Yes, Ask(B).Verdict);
    }

    [Fact]
    public void The_time_of_another_day_has_its_date()
    {
        _cluster = _cluster with
        {
            Hosts = [Up(A), new(B, CoordinatorState.Down, s_eleven, "connection refused"), Up(C)],
            Now = s_eleven.AddDays(2),
        };

        Assert.Equal("10.0.0.2 is out of service since 2026-12-01 11:00Z (Down: connection refused).", Ask(A).Reason);
    }

    [Fact]
    public void Not_now_while_the_cleared_host_has_restarted_and_reaches_no_quorum()
    {
        _cluster = _cluster with
        {
            Hosts = [new(A, CoordinatorState.Probation, s_eleven, "is being tested"), Up(B), Up(C)],
            Claim = new StopClaim(A, Generation: 100, s_eleven),
            ClaimedGeneration = 101,
        };

        Assert.Equal(StopVerdict.NotNow, Ask(B).Verdict);
    }

    [Fact]
    public void Not_now_after_the_cleared_host_has_left_until_an_operator_confirms_it()
    {
        _cluster = _cluster with { Claim = new StopClaim("10.0.0.9:9042", Generation: 100, s_eleven) };

        Assert.Equal(
            (
                StopVerdict.NotNow,
                "10.0.0.9 was cleared at 11:00:02Z and has left the data centre. If that is right, use --withdraw."
            ),
            Ask(A)
        );
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)] // a quorum of four copies needs three hosts
    [InlineData(0, false)] // unknown
    public void No_if_the_copies_do_not_suffice_without_a_host(int replicas, bool isEnough)
    {
        _cluster = _cluster with { Replicas = replicas };

        Assert.Equal(isEnough ? StopVerdict.Yes : StopVerdict.No, Ask(A).Verdict);
    }

    [Fact]
    public void Not_now_before_the_cluster_is_reached()
    {
        _cluster = _cluster with { Hosts = [], Replicas = 0 };

        Assert.Equal(StopVerdict.NotNow, Ask(A).Verdict);
    }

    [Fact]
    public void An_unknown_replication_strategy_is_named_as_the_cause()
    {
        _cluster = _cluster with { Replicas = 0, UnknownStrategy = "EverywhereStrategy" };

        Assert.Equal(
            (StopVerdict.No, "Holdfast cannot tell how many copies each session has with the keyspace's EverywhereStrategy."),
            Ask(A)
        );
    }

    private static HostSnapshot Up(string address) => new(address, CoordinatorState.Up, null, null);

    private (StopVerdict Verdict, string Reason) Ask(string? host)
    {
        var answer = StopCheck.Check(_cluster, host);
        return (answer.Verdict, answer.Reason);
    }
}

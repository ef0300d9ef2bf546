using Holdfast.Engines.Features;
using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Hosts;
using Xunit;

namespace Holdfast.Tests.Engines;

public sealed class StandbyCheckTests
{
    private static readonly DateTimeOffset s_started = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData("a", "a", "NotNow")]
    [InlineData("ANY 1 (a, b)", "a b", "Yes")]
    [InlineData("ANY 2 (a, b)", "a b", "NotNow")]
    [InlineData("b", "b", "Yes")]
    [InlineData("", "", "Yes")]
    [InlineData("a", null, "Unknown")]
    public void A_standby_may_stop_if_commits_go_on_without_it(string names, string? candidates, string verdict) =>
        Assert.Equal(verdict, Check([Primary(names, candidates), Standby("a"), Standby("b")]).ToString());

    [Theory]
    [InlineData("a", "NotNow")]
    [InlineData("b", "Yes")]
    public void A_host_that_this_instance_cannot_reach_may_be_the_one_that_confirms(string candidate, string verdict) =>
        Assert.Equal(
            verdict,
            Check([Primary("a, b", candidate), Standby("a") with { State = HostState.Silent, Answer = null }, Standby("b")])
                .ToString()
        );

    [Fact]
    public void A_clearance_ends_when_its_host_has_restarted_and_streams()
    {
        StandbyClaim claim = new("b:5432", s_started, s_started);
        HostAnswer restarted = Standby("b").Answer! with { StartedAt = s_started.AddHours(1) };

        Assert.Equal(StopVerdict.NotNow, CheckWith(Standby("b").Answer!));
        Assert.Equal(StopVerdict.NotNow, CheckWith(restarted with { Replication = new() }));
        Assert.Equal(StopVerdict.Yes, CheckWith(restarted));

        StopVerdict CheckWith(HostAnswer cleared) =>
            Check([Primary("", ""), Standby("a"), Standby("b") with { Answer = cleared }], claim);
    }

    /// <summary>Asks about the second host.</summary>
    private static StopVerdict Check(HostReport[] hosts, StandbyClaim? claim = null) =>
        StandbyCheck.Check(hosts, hosts[1], claim, s_started).Verdict;

    private static HostReport Primary(string names, string? candidates) =>
        new(
            new("p", 5432),
            HostState.Primary,
            default,
            new(
                1,
                s_started,
                new()
                {
                    StandbyNames = names,
                    Connected = 2,
                    Candidates = candidates?.Split(' '),
                }
            ),
            null
        );

    private static HostReport Standby(string name) =>
        new(
            new(name, 5432),
            HostState.Standby,
            default,
            new(null, s_started, new() { Upstream = $"application_name={name}" }),
            null
        );
}

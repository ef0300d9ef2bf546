using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Health;
using Holdfast.Observing;
using Holdfast.Peers;
using Holdfast.Proxy.Instances;
using Xunit;

namespace Holdfast.Tests.Admin;

public sealed class StatusRuleTests
{
    private static readonly EngineStatus s_healthy = new(StatusHealth.Healthy, "All is well.");
    private static readonly InstanceRow s_row = new(
        "id",
        "app2",
        "10.0.0.2:80",
        [],
        "1",
        default,
        new Dictionary<string, string>()
    );

    [Fact]
    public void Failing_writes_are_degraded_and_say_that_reads_work()
    {
        var (health, summary, _) = Decide(s_healthy with { WriteProblem = "OutOfSpace: full" });

        Assert.Equal((StatusHealth.Degraded, "Sessions can be read, but writes fail: OutOfSpace: full."), (health, summary));
    }

    [Fact]
    public void An_outage_keeps_its_summary_and_still_shows_lost_users()
    {
        var (health, summary, warnings) = Decide(
            new(StatusHealth.Unavailable, "None.") { WriteProblem = "full" },
            loss: Loss(isActive: true)
        );

        Assert.Equal((StatusHealth.Unavailable, "None.", "Lost."), (health, summary, Assert.Single(warnings)));
    }

    [Fact]
    public void Lost_users_come_before_other_causes_and_are_a_warning_afterwards()
    {
        var during = Decide(s_healthy with { WriteProblem = "full" }, loss: Loss(isActive: true));
        var after = Decide(s_healthy, loss: Loss(isActive: false));

        Assert.Equal((StatusHealth.Degraded, "Lost."), (during.Health, during.Summary));
        Assert.Equal(["Sessions can be read, but writes fail: full."], during.Warnings);
        Assert.Equal((StatusHealth.Healthy, "Within the last hour: Lost."), (after.Health, Assert.Single(after.Warnings)));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void A_failing_canary_is_a_warning_and_degraded_if_no_other_works(int coordinators, bool isHealthy)
    {
        var (health, _, warnings) = Decide(s_healthy, new(coordinators, [new("a", "delete", "refused")]));

        Assert.Equal(["The canary through a fails at its step 'delete': refused"], warnings);
        Assert.Equal(isHealthy ? StatusHealth.Healthy : StatusHealth.Degraded, health);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_warning_is_degraded_only_if_it_loses_writes_now(bool losesWrites)
    {
        var (health, _, warnings) = Decide(s_healthy with { Warnings = [new("Clock: wrong", losesWrites)] });

        Assert.Equal(["Clock: wrong"], warnings);
        Assert.Equal(losesWrites ? StatusHealth.Degraded : StatusHealth.Healthy, health);
    }

    [Theory]
    [InlineData("Serving", 0, 2_000, false)]
    [InlineData("Serving", 0, 300_000, false)]
    [InlineData("Serving", 30_000, 62_000, true)]
    [InlineData("Serving", 30_000, 71_000, false)]
    [InlineData("Depooled", 0, 300_000, true)]
    public void A_silent_peer_is_degraded_unless_it_renews_its_row_or_was_depooled(
        string last,
        long renewedMs,
        long nowMs,
        bool isHealthy
    )
    {
        var first = Peer.Silent(s_row, new(s_row, Enum.Parse<PeerState>(last)), 1_000, 1_000);
        var peer = Peer.Silent(s_row with { NotedMs = renewedMs }, first, nowMs, nowMs);

        var health = StatusRule.Decide(PeerFindings.Of([new(s_row, PeerState.Serving), peer]), "").Health;

        Assert.Equal(isHealthy ? StatusHealth.Healthy : StatusHealth.Degraded, health);
    }

    [Theory]
    [InlineData("0.6.0+abc", "Serving", true)]
    [InlineData("0.4.0", "Unreachable", true)]
    [InlineData("0.6.0", "Gone", false)]
    [InlineData("0.7.0+abc", "Serving", false)]
    [InlineData("0.10.0-rc.1", "Serving", false)]
    public void A_peer_older_than_0_7_is_reported_while_it_may_run(string version, string state, bool isReported)
    {
        Peer peer = new(s_row with { Version = version }, Enum.Parse<PeerState>(state));

        var (health, summary, _) = StatusRule.Decide(PeerFindings.Of([new(s_row, PeerState.Serving), peer]), "");

        Assert.Equal(
            isReported,
            health == StatusHealth.Degraded && summary.Contains("upgrade it to 0.7", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("down", 9, false)]
    [InlineData("down", 10, true)]
    [InlineData("silent", 10, true)]
    [InlineData("stopped", 0, true)]
    [InlineData("leaving", 0, true)]
    [InlineData("no_storage", 60, false)]
    [InlineData("refused", 60, false)]
    public void A_proxy_is_healthy_without_an_instance_that_was_retired_or_is_long_dead(string state, int minutes, bool isHealthy)
    {
        InstanceStatus other = new("b", state, DateTimeOffset.UnixEpoch, "a reason", null, null);

        var findings = ProxyFindings.OfInstances([other], InstanceState.Serving, other.Since.AddMinutes(minutes));

        Assert.Equal(isHealthy ? StatusHealth.Healthy : StatusHealth.Degraded, StatusRule.Decide(findings, "").Health);
    }

    [Theory]
    [InlineData("Serving", "Serving", false, true, true)]
    [InlineData("Serving", "Serving", true, false, false)]
    [InlineData("Serving", "Depooled", false, true, false)]
    [InlineData("Depooled", "Depooled", false, true, true)]
    [InlineData("Depooled", "Depooled", true, true, false)]
    public void A_peer_is_redundancy_only_if_it_can_replace_this_instance(
        string own,
        string other,
        bool clientsFail,
        bool isHealthy,
        bool isRedundant
    )
    {
        Peer[] both =
        [
            new(s_row, Enum.Parse<PeerState>(own)),
            new(s_row, Enum.Parse<PeerState>(other)) { ClientsFail = clientsFail },
        ];

        Assert.Equal(isHealthy, StatusRule.Decide(PeerFindings.Of(both), "").Health == StatusHealth.Healthy);
        Assert.Equal(isRedundant, PeerView.HasServingPeer([PeerView.Of(both[0], true), PeerView.Of(both[1], false)]));
    }

    [Theory]
    [InlineData("stopped", "serving", 0, true)]
    [InlineData("down", "serving", 9, false)]
    [InlineData(null, "serving", 9, false)]
    [InlineData(null, "serving", 10, true)]
    [InlineData("serving", "stopped", 60, false)]
    public void A_name_that_is_retired_or_long_gone_is_a_warning_while_another_serves(
        string? own,
        string other,
        int minutes,
        bool isWarning
    )
    {
        InstanceStatus second = new("b", other, DateTimeOffset.UnixEpoch, null, null, null);
        InstanceStatus[] all = own is null ? [second] : [second with { Address = "a", State = own }, second];

        var finding = ProxyFindings.OfName(
            new("Gone.", second.Since, own is null ? [] : ["a"]),
            all,
            second.Since.AddMinutes(minutes)
        );

        Assert.Equal(isWarning ? Impact.Warning : Impact.AtRisk, finding.Impact);
    }

    [Fact]
    public void A_suspicion_is_a_warning_and_leaves_the_state_healthy()
    {
        UserReport users = new(0, 0, 0, new(0, 0, 0, 0)) { Suspicion = Loss(isActive: false) };

        var (health, _, warnings) = StatusRule.Decide([.. ClientFindings.OfUsers(users)], "Fine.");

        Assert.Equal((StatusHealth.Healthy, "Lost."), (health, Assert.Single(warnings)));
    }

    private static UserLoss Loss(bool isActive) => new("flushed", "Lost.", default, isActive);

    private static (StatusHealth Health, string Summary, IReadOnlyList<string> Warnings) Decide(
        EngineStatus engine,
        CanaryReport? canaries = null,
        UserLoss? loss = null
    ) =>
        StatusRule.Decide(
            [
                .. StorageFindings.Of(engine, canaries ?? CanaryReport.None, leftPool: null),
                .. ClientFindings.OfUsers(new(0, 0, 0, new(0, 0, 0, 0)) { Loss = loss }),
            ],
            engine.Summary
        );
}

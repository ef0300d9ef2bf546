using System.Text.Json;
using Holdfast.Engines.Postgres.Failover;
using Xunit;

namespace Holdfast.Tests.Engines.Postgres.Failover;

/// <summary>The answers have the fields of Patroni 3.0 to 5.0. The game day holds the rule against the real programs.</summary>
public sealed class FailoverRuleTests
{
    private const string Primary = """ "role": "primary", "state": "running" """;
    private const string Quorum = """ "role": "replica", "state": "running", "quorum_standby": true """;
    private const string Asynchronous = """ "role": "replica", "state": "running" """;
    private const string Excluded = Asynchronous + """, "tags": {"nofailover": true}""";
    private const string NoLagLimit = """ "maximum_lag_on_failover": 1125899906842624 """;

    private static readonly FailoverFacts s_sound = FactsOf(Primary, Quorum, Quorum);

    [Theory]
    [InlineData(Primary, Quorum, null)]
    [InlineData(""" "role": "master", "state": "running" """, Asynchronous + """, "sync_standby": true""", null)]
    [InlineData(Primary + """, "pause": true""", Quorum, "paused")]
    [InlineData(Primary + """, "cluster_unlocked": true""", Quorum, "leader")]
    [InlineData(""" "role": "primary", "state": "stopped" """, Quorum, "leader")]
    [InlineData(Primary, Asynchronous, "standby")]
    [InlineData(Primary, Quorum + """, "tags": {"nofailover": true}""", "standby")]
    [InlineData(Primary, """ "role": "replica", "state": "starting", "sync_standby": true """, "standby")]
    public void A_failover_needs_a_leader_and_a_standby_that_Patroni_would_promote(string first, string second, string? cause) =>
        Assert.Equal(cause, FailoverRule.Judge(FactsOf(first, second, Excluded))?.Cause);

    [Theory]
    [InlineData(Quorum, Quorum, null)]
    [InlineData(Quorum, Asynchronous, "standby")]
    [InlineData(Quorum, Asynchronous + """, "tags": {"nosync": true}""", null)]
    [InlineData(Quorum, Asynchronous + """, "tags": {"replicatefrom": "db2"}""", null)]
    [InlineData(Asynchronous + """, "sync_standby": true""", Asynchronous, null)]
    public void In_quorum_mode_a_second_standby_must_have_joined(string second, string third, string? cause) =>
        Assert.Equal(cause, FailoverRule.Judge(FactsOf(Primary, second, third))?.Cause);

    [Theory]
    [InlineData(1, 1, 1, null)]
    [InlineData(1, 2, 1, null)]
    [InlineData(1, 2, 0, "etcd has no spare member")]
    [InlineData(1, 1, 0, "etcd has no spare member")]
    [InlineData(0, 0, 0, "etcd on this machine has no quorum, and without one Patroni keeps no primary")]
    public void Etcd_needs_a_spare_member(int hasLeader, int second, int third, string? problem)
    {
        var etcd = EtcdAnswer.Parse(
            $$"""
            # HELP etcd_server_has_leader Whether or not a leader exists. 1
            etcd_network_active_peers{Local="a",Remote="replaced"} 0
            etcd_network_active_peers{Local="a",Remote="b"} {{second}}
            etcd_network_active_peers{Local="a",Remote="c"} {{third}}
            etcd_server_has_leader {{hasLeader}}
            """.ReplaceLineEndings("\n")
        );

        Assert.Equal(problem, FailoverRule.Judge(s_sound with { Etcd = etcd })?.Problem);
    }

    [Theory]
    [InlineData("5.0.0", """ "failover_priority": 0 """, "standby")]
    [InlineData("3.2.0", """ "failover_priority": "-1" """, "standby")]
    [InlineData("3.0.2", """ "failover_priority": 0 """, null)]
    [InlineData("5.0.0", """ "failover_priority": 2 """, null)]
    [InlineData("5.0.0", """ "failover_priority": "none" """, null)]
    [InlineData("5.0.0", """ "failover_priority": 0, "nofailover": false """, null)]
    [InlineData("5.0.0", """ "nofailover": "false" """, "standby")]
    [InlineData("4.1.0", """ "sync_priority": 0 """, "standby")]
    [InlineData("4.0.7", """ "sync_priority": 0 """, null)]
    public void A_tag_counts_as_in_the_version_of_Patroni_that_has_it(string version, string tags, string? cause) =>
        Assert.Equal(cause, FailoverRule.Judge(FactsOf(Primary, Tagged(Quorum, version, tags)))?.Cause);

    [Theory]
    [InlineData("5.0.0", """ "failover_priority": 0 """, true, null)]
    [InlineData("4.1.0", """ "sync_priority": 0 """, true, null)]
    [InlineData("5.0.0", """ "sync_priority": 0 """, true, "standby")]
    [InlineData("5.0.0", """ "sync_priority": 0 """, false, null)]
    [InlineData("4.0.7", """ "nostream": true """, true, "standby")]
    [InlineData("4.0.7", """ "nostream": true """, false, null)]
    public void In_strict_mode_a_new_primary_needs_a_standby_that_may_confirm(
        string version,
        string tags,
        bool isStrict,
        string? cause
    )
    {
        var settings = SettingsOf(
            $$"""{{NoLagLimit}}, "synchronous_mode": "quorum", "synchronous_mode_strict": "{{isStrict}}" """
        );
        var facts = FactsOf(Primary, Quorum, Tagged(Asynchronous, version, tags)) with { Settings = settings };

        Assert.Equal(cause, FailoverRule.Judge(facts)?.Cause);
    }

    [Theory]
    [InlineData(Quorum + """, "watchdog_failed": true""", """ "synchronous_node_count": 1 """, "standby")]
    [InlineData(Quorum + """, "watchdog_failed": true""", """ "synchronous_node_count": 2 """, null)]
    [InlineData(Asynchronous, """ "synchronous_cross_site": "prefer_local" """, null)]
    [InlineData(Asynchronous, """ "synchronous_cross_site": "local_only" """, "standby")]
    public void The_settings_decide_whether_the_quorum_needs_its_second_standby(string third, string setting, string? cause) =>
        Assert.Equal(
            cause,
            FailoverRule.Judge(FactsOf(Primary, Quorum, third) with { Settings = SettingsOf($"{NoLagLimit}, {setting}") })?.Cause
        );

    [Theory]
    [InlineData("\"2GB\"", "settings")]
    [InlineData("null", "settings")]
    [InlineData("true", "settings")]
    [InlineData("\"02000000000\"", "settings")]
    [InlineData("\"2000000000\"", null)]
    [InlineData("\"0x80000000\"", null)]
    [InlineData("1e30", null)]
    public void The_limit_on_lag_is_read_as_Patroni_reads_it(string limit, string? cause) =>
        Assert.Equal(
            cause,
            FailoverRule.Judge(s_sound with { Settings = SettingsOf($"\"maximum_lag_on_failover\": {limit}") })?.Cause
        );

    [Fact]
    public void Unknown_settings_are_no_green_light() =>
        Assert.Equal("patroni", FailoverRule.Judge(s_sound with { Settings = null })?.Cause);

    [Fact]
    public void A_lost_quorum_is_named_and_not_the_missing_leader_that_follows_from_it() =>
        Assert.Equal(
            "etcd",
            FailoverRule.Judge(FactsOf(Quorum, Quorum, Quorum) with { Etcd = new(HasQuorum: false, Peers: 0) })?.Cause
        );

    [Theory]
    [InlineData(1L << 20, "disk")]
    [InlineData(1L << 30, "etcd")]
    [InlineData(null, "etcd")]
    public void A_full_disk_is_named_and_not_the_etcd_that_it_has_stopped(long? freeBytes, string cause) =>
        Assert.Equal(cause, FailoverRule.Judge(s_sound with { FreeBytes = freeBytes, Etcd = new(false, 0) })?.Cause);

    [Theory]
    [InlineData(11, null, null)]
    [InlineData(15, null, "Patroni on db1 has stalled, or cannot read etcd")]
    [InlineData(0, "Connection refused", "Patroni on db1 does not answer (Connection refused)")]
    public void Each_Patroni_must_make_its_rounds(int idleSeconds, string? silence, string? problem)
    {
        var first = s_sound.Members[0] with { IdleFor = TimeSpan.FromSeconds(idleSeconds), Problem = silence };

        Assert.Equal(problem, FailoverRule.Judge(s_sound with { Members = [first, .. s_sound.Members.Skip(1)] })?.Problem);
    }

    [Fact]
    public void Settings_that_hinder_a_promotion_have_their_remedy()
    {
        var pinned = FailoverRule.Judge(s_sound with { PinnedHosts = ["db2"] })!;
        var limited = FailoverRule.Judge(s_sound with { Settings = SettingsOf("") })!;

        Assert.Contains("on db2", pinned.Problem, StringComparison.Ordinal);
        Assert.Contains("ALTER SYSTEM RESET", pinned.Remedy, StringComparison.Ordinal);
        Assert.Contains("-s maximum_lag_on_failover=1125899906842624", limited.Remedy, StringComparison.Ordinal);
    }

    private static FailoverFacts FactsOf(params string[] answers) =>
        new(
            [
                .. answers.Select(
                    (fields, index) =>
                        PatroniAnswer.Parse(
                            $"db{index + 1}",
                            JsonElement.Parse($$"""{"dcs_last_seen": 1799099255, {{fields}} }""")
                        )
                ),
            ],
            new(HasQuorum: true, Peers: 2)
        )
        {
            Settings = SettingsOf(NoLagLimit),
        };

    private static PatroniSettings SettingsOf(string fields) => PatroniSettings.Parse(JsonElement.Parse($"{{{fields}}}"));

    private static string Tagged(string member, string version, string tags) =>
        $$"""{{member}}, "patroni": {"version": "{{version}}"}, "tags": { {{tags}} }""";
}

using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

public sealed class StartupChecksTests
{
    private const int Week = 7 * 24 * 60 * 60;

    private static readonly DateTimeOffset s_now = new(2026, 11, 23, 12, 0, 0, TimeSpan.Zero);

    private static readonly ClusterFacts s_sound = new(
        "eqiad", Network(("eqiad", 3), ("codfw", 3)), 864_000, TableExists: true, "4.1.3", TimeSpan.FromDays(2), CompatibilityMode: null, [Clock(2)])
    {
        DiskWarnPercentage = 70,
    };

    [Fact]
    public void A_sound_cluster_gives_nothing_to_say() => Assert.Empty(Judge(s_sound));

    [Fact]
    public void A_check_without_its_facts_is_reported_as_not_run()
    {
        List<Finding> findings = Judge(
            s_sound with { GraceSeconds = null, HintWindow = null, TableExists = null, OldestVersion = null, Clocks = [], LocalDataCenter = null });

        Assert.Equal([Check.Tombstones, Check.Hints, Check.Clock], findings.Select(finding => finding.Check));
        Assert.All(findings, finding => Assert.StartsWith("this check did not run: ", finding.Text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("4.1.7", -1, "guardrail is off")]
    [InlineData("5.0.1", 0, "guardrail is off")]
    [InlineData("4.0.14", null, "4.0.14 has no disk guardrail")]
    [InlineData("4.1.7", null, "this check did not run")]
    [InlineData("3.0.8", null, "this check did not run")]
    [InlineData(null, null, "this check did not run")]
    public void A_disk_guardrail_that_is_off_or_unknown_is_told_with_its_setting(string? version, int? percentage, string says)
    {
        Finding finding = Assert.Single(Judge(s_sound with { OldestVersion = version, DiskWarnPercentage = percentage }));

        Assert.Equal(Check.Disks, finding.Check);
        Assert.Contains(says, finding.Text, StringComparison.Ordinal);
        Assert.Contains("data_disk_usage_percentage_warn_threshold", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_guardrail_that_does_not_apply_to_the_role_is_told()
    {
        Finding finding = Assert.Single(Judge(s_sound with { IsExemptFromGuardrails = true }));

        Assert.Equal(Check.Disks, finding.Check);
        Assert.Contains("log in with an ordinary role", finding.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Week / 7, 0)]
    [InlineData(Week, 1)]
    [InlineData(2 * Week, 2)]
    [InlineData(0, 2)] // entries that never expire
    public void The_longest_life_that_clients_ask_for_counts(int seconds, int findings)
    {
        LongestTtl longest = new();
        longest.Note(new SessionTtl(seconds));
        longest.Note(new SessionTtl(60));

        CassandraStoreOptions readsOne = new() { GetConsistency = ConsistencyLevel.LocalOne }; // so the hint window counts too
        Assert.Equal(findings, StartupChecks.Judge(s_sound with { LongestTtl = longest.Value }, readsOne, s_now).Count());
    }

    [Theory]
    [InlineData(Week, Week + 1, false)]
    [InlineData(Week, Week, true)]
    [InlineData(Week + 1, Week, true)]
    [InlineData(0, Week, true)] // entries that never expire
    public void A_ttl_is_below_the_grace_of_tombstones_or_the_deleted_come_back(int defaultTtl, int grace, bool told) =>
        Expect(told, Check.Tombstones, Judge(s_sound with { GraceSeconds = grace, Replication = Network(("eqiad", 3)) }, defaultTtl: defaultTtl));

    [Theory]
    [InlineData(14)]
    [InlineData(31)]
    public void Holdfasts_own_table_remembers_a_logout_for_as_long_as_a_usual_session_lives(int days) =>
        Assert.Empty(Judge(s_sound with
        {
            GraceSeconds = DeleteGrace.SecondsFor(),
            Replication = Network(("eqiad", 3)),
            LongestTtl = new SessionTtl(days * Week / 7).WithMargin,
        }));

    [Fact]
    public void A_longer_session_is_told_with_the_statement_that_covers_it()
    {
        ClusterFacts facts = s_sound with { Replication = Network(("eqiad", 3)), LongestTtl = new SessionTtl(100 * Week / 7) };

        Assert.Contains("""ALTER TABLE "kask"."values" WITH gc_grace_seconds = 9590400 """, Assert.Single(Judge(facts)).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3599, true)]
    [InlineData(3600, false)]
    public void A_final_logout_needs_its_delete_for_the_whole_time(int grace, bool told) =>
        Expect(told, Check.Tombstones, [.. StartupChecks.Judge(
            s_sound with { GraceSeconds = grace }, new CassandraStoreOptions { DefaultTtl = new(600), FinalLogout = TimeSpan.FromHours(1) }, s_now)]);

    [Theory]
    [InlineData(24, ConsistencyLevel.LocalOne, false)]
    [InlineData(3, ConsistencyLevel.LocalOne, true)]
    [InlineData(3, ConsistencyLevel.LocalQuorum, false)]
    public void Reads_of_one_replica_need_hints_for_as_long_as_sessions_live(int hours, ConsistencyLevel level, bool told) =>
        Expect(told, Check.Hints, [.. StartupChecks.Judge(
            s_sound with { HintWindow = TimeSpan.FromHours(hours) }, new CassandraStoreOptions { GetConsistency = level }, s_now)]);

    [Theory]
    [InlineData("3h", 180)]
    [InlineData("180m", 180)]
    [InlineData("10800000ms", 180)]
    [InlineData("10800000", 180)]
    [InlineData("2d", 2_880)]
    [InlineData("soon", null)]
    public void The_hint_window_is_read_as_Cassandra_writes_it(string text, int? minutes) =>
        Assert.Equal(minutes is { } whole ? TimeSpan.FromMinutes(whole) : null, StartupChecks.ParseDuration(text));

    [Theory]
    [InlineData("4.1.3", null, true)]
    [InlineData("3.11.4", null, true)]
    [InlineData("5.0.2", "CASSANDRA_4", true)]
    [InlineData("5.0.2", "UPGRADING", true)]
    [InlineData("5.0.2", "NONE", false)]
    [InlineData("5.0-rc1", "NONE", false)]
    [InlineData(null, null, true)]
    public void A_ttl_past_2038_is_told_where_the_version_has_that_limit(string? version, string? mode, bool told)
    {
        int untilThen = (int)(StartupChecks.LastExpiry - s_now).TotalSeconds;
        ClusterFacts facts = s_sound with { OldestVersion = version, CompatibilityMode = mode, GraceSeconds = int.MaxValue };

        Expect(told, Check.Year2038, Judge(facts, untilThen + 1));
        Expect(false, Check.Year2038, Judge(facts, untilThen));
    }

    [Theory]
    [InlineData(3, false, "")]
    [InlineData(2, true, "2 replicas in data centre 'eqiad'")]
    [InlineData(1, true, "1 replica in data centre 'eqiad'")]
    [InlineData(0, true, "no replicas in data centre 'eqiad'")]
    public void Fewer_than_three_replicas_do_not_survive_a_reboot(int factor, bool told, string says)
    {
        List<Finding> findings = Judge(s_sound with { Replication = Network(("eqiad", factor), ("codfw", 3)) });

        Expect(told, Check.Replication, findings);
        Assert.All(findings, finding => Assert.Contains(says, finding.Text, StringComparison.Ordinal));
    }

    [Fact]
    public void An_unknown_strategy_is_named_and_not_taken_for_a_missing_keyspace()
    {
        Finding finding = Assert.Single(Judge(s_sound with { Replication = null, UnknownStrategy = "EverywhereStrategy" }));

        Assert.Equal(Check.Replication, finding.Check);
        Assert.Contains("uses EverywhereStrategy", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Simple_strategy_has_no_local_quorum()
    {
        Expect(true, Check.Replication, Judge(s_sound with { Replication = new Replication(new Dictionary<string, int>(), 3) }));
        Assert.Equal(2, Judge(s_sound with { Replication = new Replication(new Dictionary<string, int>(), 1) }).Count);
    }

    [Fact]
    public void A_missing_keyspace_or_table_is_told_with_the_command_that_makes_it()
    {
        Assert.Contains("holdfast schema apply", Assert.Single(Judge(s_sound with { Replication = null, GraceSeconds = null, TableExists = false })).Text, StringComparison.Ordinal);
        Assert.Contains("'kask.values'", Assert.Single(Judge(s_sound with { GraceSeconds = null, TableExists = false })).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(9, 0, false, "")]
    [InlineData(10, 0, true, "10 ms behind")]
    [InlineData(30, 21, false, "")]
    [InlineData(50, 26, true, "50 ms behind")]
    [InlineData(-350, 1, true, "350 ms ahead of")]
    public void Clocks_that_are_apart_beyond_the_uncertainty_are_told(int milliseconds, int uncertainty, bool told, string says)
    {
        List<Finding> findings = Judge(s_sound with { Clocks = [Clock(milliseconds, uncertainty), Clock(milliseconds, uncertainty), Clock(0)] });

        Expect(told, Check.Clock, findings);
        Assert.All(findings, finding => Assert.Contains(says, finding.Text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_single_host_with_a_wrong_clock_is_named()
    {
        Finding finding = Assert.Single(Judge(s_sound with { Clocks = [Clock(0), Clock(40) with { Address = "b" }, Clock(1)] }));

        Assert.Equal("the clocks of b and this machine differ by 40 ms; synchronize them", finding.Text);
    }

    private static HostClock Clock(int offset, int uncertainty = 1) =>
        new("a", TimeSpan.FromMilliseconds(offset), TimeSpan.FromMilliseconds(uncertainty));

    private static List<Finding> Judge(ClusterFacts facts, int maxTtl = Week, int defaultTtl = Week / 7) =>
        [.. StartupChecks.Judge(facts, new CassandraStoreOptions { MaxTtl = new SessionTtl(maxTtl), DefaultTtl = new SessionTtl(defaultTtl) }, s_now)];

    private static void Expect(bool told, Check check, List<Finding> findings) =>
        Assert.Equal(told ? [check] : [], findings.Select(finding => finding.Check));

    private static Replication Network(params (string Name, int Factor)[] factors) =>
        new(factors.ToDictionary(pair => pair.Name, pair => pair.Factor), 0);
}

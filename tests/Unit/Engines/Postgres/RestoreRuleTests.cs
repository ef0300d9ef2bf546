using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Tables;
using Xunit;

namespace Holdfast.Engines.Postgres.Tests;

public sealed class RestoreRuleTests
{
    private static readonly Markers s_tables = new(EntriesTable: 10, EntriesFile: 10)
    {
        IndexFile = 11,
        ReceiptsFile = 12,
        StampXid = 700,
    };
    private static readonly Markers s_copied = s_tables with { StampXid = 900, IsStampCopied = true };
    private static readonly Markers s_truncated = s_tables with { EntriesFile = 20, IndexFile = 21 };

    [Fact]
    public void An_instance_that_starts_refuses_a_copied_stamp_and_a_doubt() =>
        Assert.Equal(
            [false, false, true, true],
            new[] { s_tables, s_tables with { StampXid = null }, s_copied, s_tables with { IsDoubted = true } }.Select(tables =>
                RestoreRule.MayBeRestored(Server(1, tables), trusted: null, hasLastLogout: true)
            )
        );

    [Fact]
    public void New_entries_are_a_restore_even_if_a_writer_has_brought_its_receipt_back()
    {
        Assert.True(Judge(s_tables with { EntriesTable = 20, EntriesFile = 20, StampXid = null }));
        Assert.True(Judge(s_truncated));
        Assert.True(Judge(s_copied));
    }

    [Fact]
    public void Maintenance_that_rewrites_the_tables_is_no_restore()
    {
        Assert.False(Judge(s_truncated with { IsCounted = true }));
        Assert.False(Judge(s_tables with { EntriesFile = 20 }));
        Assert.False(Judge(s_copied with { ReceiptsFile = 22 }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_copy_in_another_cluster_needs_the_last_logout(bool hasLastLogout) =>
        Assert.Equal(!hasLastLogout, RestoreRule.MayBeRestored(Server(2, s_copied), Server(1, s_tables), hasLastLogout));

    [Fact]
    public void An_acceptance_counts_unless_it_came_with_the_restore()
    {
        Assert.False(Judge(s_truncated with { StoredAcceptanceMs = 5 }));
        Assert.True(Judge(s_truncated with { StoredAcceptanceMs = 5, IsStampCopied = true }));
    }

    [Theory]
    [InlineData(nameof(PrimaryOrigin.ToTarget), false, true)]
    [InlineData(nameof(PrimaryOrigin.FromFiles), false, true)]
    [InlineData(nameof(PrimaryOrigin.ToTarget), true, false)]
    [InlineData(nameof(PrimaryOrigin.FromFiles), true, false)]
    [InlineData(nameof(PrimaryOrigin.Streamed), false, false)]
    [InlineData(nameof(PrimaryOrigin.Unknown), false, false)]
    public void A_new_timeline_needs_the_last_logout_unless_a_failover_may_have_begun_it(
        string recovery,
        bool hasLastLogout,
        bool isRestore
    ) => Assert.Equal(isRestore, RestoreRule.MayBeRestored(OnTimeline2(recovery, served: 1), Server(1, s_tables), hasLastLogout));

    [Theory]
    [InlineData(nameof(PrimaryOrigin.ToTarget), 1L, true)]
    [InlineData(nameof(PrimaryOrigin.ToTarget), 2L, false)]
    [InlineData(nameof(PrimaryOrigin.ToTarget), null, false)]
    [InlineData(nameof(PrimaryOrigin.FromFiles), 1L, false)]
    [InlineData(nameof(PrimaryOrigin.Streamed), 1L, false)]
    public void An_instance_that_starts_refuses_a_recovery_target_on_a_timeline_that_nobody_has_served(
        string recovery,
        long? served,
        bool isRestore
    ) => Assert.Equal(isRestore, RestoreRule.MayBeRestored(OnTimeline2(recovery, served), trusted: null, hasLastLogout: true));

    private static HostAnswer OnTimeline2(string recovery, long? served) =>
        Server(1, s_tables with { ServedTimeline = served }) with
        {
            Timeline = 2,
            StartedAt = DateTimeOffset.UnixEpoch.AddYears(1),
            Recovery = Enum.Parse<PrimaryOrigin>(recovery),
        };

    private static bool Judge(Markers tables) =>
        RestoreRule.MayBeRestored(Server(1, tables), Server(1, s_tables), hasLastLogout: true);

    private static HostAnswer Server(int cluster, Markers tables) =>
        new(Timeline: 1, DateTimeOffset.UnixEpoch.AddDays(cluster), new()) { Cluster = cluster, Markers = tables };
}

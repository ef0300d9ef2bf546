using Holdfast.Engines.Postgres.Hosts;
using Npgsql;
using Xunit;

namespace Holdfast.Acceptance.Postgres.Histories;

/// <summary>States of three real servers in which a plausible idea of PostgreSQL would undo a logout.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HostFactsTests : IAsyncLifetime
{
    private ThreeHosts _hosts = null!;
    private UserLedger _users = null!;

    public async ValueTask InitializeAsync()
    {
        _hosts = await ThreeHosts.StartAsync(RealPostgres.StartPrimaryAsync);
        _users = new(_hosts);
        await _users.TakeTurnAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _users.DisposeAsync();
        await _hosts.DisposeAsync();
    }

    [Fact]
    public async Task A_rewound_standby_that_lags_is_not_read_although_it_keeps_a_file_of_its_drill()
    {
        await _hosts.DrillAsync(1);
        await _hosts.RewindAsync(1);
        Assert.Equal("True", await _hosts[1].AskAsync("SELECT EXISTS (SELECT FROM pg_ls_waldir() WHERE name LIKE '00000002%')"));
        await using var instance = await StartReadyAsync();

        await _hosts.LagAsync(1);
        instance.CutOnly(0);
        await _users.TakeTurnAsync();

        await _users.UntilShownByAsync(instance);
    }

    [Fact]
    public async Task A_promoted_standby_that_only_got_its_signal_file_back_makes_reads_wait_and_stops_no_primary()
    {
        await _hosts.DrillAsync(1);
        await _hosts.DemoteAsync(1);
        await using RoutedInstance instance = new(_hosts);
        await _users.UntilShownByAsync(instance);
        await UntilProblemAsync(instance, "receives nothing");

        instance.CutOnly(0);
        await _users.TakeTurnAsync();

        Assert.Null(await _users.IsShownByAsync(instance));
    }

    [Fact]
    public async Task A_drill_takes_no_requests_from_the_primary_that_the_other_standby_follows()
    {
        await using var instance = await StartReadyAsync();

        await _hosts.DrillAsync(1);
        await Eventually.TrueAsync(() => instance.Store.Hosts.Read()[1].Answer is { Timeline: 2 }, "the news of the drill");
        await _users.TakeTurnAsync();

        await _users.UntilShownByAsync(instance);
        Assert.NotNull(instance.Problem);
        await _hosts.RewindAsync(1);
        await UntilProblemAsync(instance, null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_primary_is_replaced_once_a_standby_streams_a_newer_timeline(bool readsStandbys)
    {
        await using RoutedInstance instance = new(_hosts, readsStandbys: readsStandbys);
        await _users.UntilShownByAsync(instance);

        instance.CutOnly(1);
        await _hosts.FailOverAsync(1);
        await _hosts.FollowAsync(2);
        await _users.TakeTurnAsync();

        Assert.NotEqual(false, await _users.IsShownByAsync(instance));
        await Eventually.TrueAsync(() => instance.Store.Hosts.Read()[0].State == HostState.Replaced, "a replaced primary");
        await _hosts.LagAsync(2);
        Assert.NotEqual(false, await _users.IsShownByAsync(instance));
        await _hosts.FollowAsync(2);
        instance.CutOnly();
        await _users.UntilShownByAsync(instance);
    }

    [Fact]
    public async Task A_standby_that_has_streamed_a_newer_timeline_makes_no_majority_for_the_old_primary()
    {
        await _hosts.FailOverAsync(1);
        await _hosts.FollowAsync(2);
        await _users.TakeTurnAsync();
        await _hosts.LagAsync(2);
        await using RoutedInstance instance = new(_hosts);

        await instance.RestartAsync(cut: 1);

        await Eventually.TrueAsync(() => instance.Store.Hosts.Read()[1].State == HostState.Silent, "a silent host");
        Assert.Null(await _users.IsShownByAsync(instance));
    }

    [Fact]
    public async Task An_instance_that_starts_cut_off_with_the_old_primary_does_not_read_it_while_Patroni_is_silent()
    {
        await using RoutedInstance instance = new(_hosts, readsStandbys: null);
        await _users.UntilShownByAsync(instance);
        await _hosts.FailOverAsync(1);
        await _hosts.FollowAsync(2);
        await _users.TakeTurnAsync();

        await instance.RestartAsync(1, 2);

        await Eventually.TrueAsync(
            () => instance.Store.Hosts.Read() is [{ Answer: not null }, { State: HostState.Silent }, { State: HostState.Silent }],
            "the old primary alone"
        );
        Assert.Null(await _users.IsShownByAsync(instance));
    }

    [Fact]
    public async Task Reads_go_on_between_a_promotion_and_the_moment_when_the_other_standby_follows()
    {
        await using var instance = await StartReadyAsync();
        instance.CutOnly(0);
        await _hosts.LagAsync(2);
        await _users.TakeTurnAsync();

        await _hosts.FailOverAsync(1);

        await _users.UntilShownByAsync(instance);
    }

    [Fact]
    public async Task A_standby_that_may_confirm_commits_and_is_not_in_the_url_makes_reads_wait_even_while_it_is_away()
    {
        await _hosts.LagAsync(2);
        await using RoutedInstance instance = new(_hosts, listed: 2);
        await _users.UntilShownByAsync(instance);
        await Eventually.TrueAsync(() => instance.Problem?.Contains("not answered", StringComparison.Ordinal) != true, "answers");

        instance.CutOnly(0);
        await _hosts.LagAsync(1);
        await _hosts.FollowAsync(2);
        await _users.TakeTurnAsync();

        Assert.Null(await _users.IsShownByAsync(instance));
        Assert.StartsWith("db2 can confirm commits", instance.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_standby_that_was_rebuilt_from_a_lagging_one_does_not_stand_for_what_it_had_confirmed()
    {
        await using var instance = await StartReadyAsync();
        instance.CutOnly(0);
        await _hosts.LagAsync(1);
        await _users.TakeTurnAsync();

        await _hosts.RebuildAsync(2, source: 1);

        await UntilProblemAsync(instance, "has not caught up");
        Assert.Null(await _users.IsShownByAsync(instance));
    }

    [Fact]
    public async Task With_remote_apply_reads_go_on_although_the_wal_of_both_standbys_ends_inside_a_record()
    {
        await _hosts[0].AskAsync("ALTER SYSTEM SET synchronous_commit = remote_apply");
        await _hosts[0].AskAsync("SELECT pg_reload_conf()");
        await using var instance = await StartReadyAsync();
        await Eventually.TrueAsync(() => instance.Store.Hosts.Replication is { WaitsForReplay: true }, "the setting");
        instance.CutOnly(0);
        await _users.TakeTurnAsync();

        // The WAL writer flushes the whole pages of this record. Any commit would flush the rest.
        await using var open = await _hosts[0].BeginAsync("SELECT");
        await Eventually.TrueAsync(
            async () =>
            {
                _hosts[0].Wake();
                await using NpgsqlCommand write = new("SELECT pg_logical_emit_message(false, '', repeat('x', 20000))", open);
                await write.ExecuteNonQueryAsync();
                await Task.Delay(TimeSpan.FromSeconds(0.5), TimeProvider.System);
                _hosts[0].Freeze();
                return await IsTornAsync(1) && await IsTornAsync(2);
            },
            "WAL that ends inside a record"
        );

        await _users.UntilShownByAsync(instance);
        Assert.True(await IsTornAsync(1));
        _hosts[0].Wake();

        async Task<bool> IsTornAsync(int standby) =>
            await _hosts[standby]
                .AskAsync(
                    "SELECT (pg_last_wal_receive_lsn() - '0/0') % 8192 = 0 AND pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()"
                ) == "True";
    }

    [Theory]
    [InlineData("SELECT pg_wal_replay_pause()", "delays its replay")]
    [InlineData("ALTER SYSTEM SET recovery_min_apply_delay = '2s'", "delays its replay")]
    public async Task Standby_reads_are_not_ready_while_a_standby_would_not_replay_in_time(string statement, string problem)
    {
        await using var instance = await StartReadyAsync();

        await _hosts[2].AskAsync(statement);
        await _hosts[2].AskAsync("SELECT pg_reload_conf()");

        await UntilProblemAsync(instance, problem);
    }

    [Fact]
    public async Task Standby_reads_are_not_ready_while_a_standby_is_silent_or_a_lock_keeps_it_from_reading()
    {
        await using var instance = await StartReadyAsync();

        instance.CutOnly(2);
        await UntilProblemAsync(instance, "");
        instance.CutOnly();
        await UntilProblemAsync(instance, null);

        await using var locking = await _hosts[0].BeginAsync("LOCK holdfast_entries; SELECT pg_switch_wal()");
        await UntilProblemAsync(instance, "lock timeout");
    }

    private static Task UntilProblemAsync(RoutedInstance instance, string? expected) =>
        Eventually.TrueAsync(
            () =>
                expected is null
                    ? instance.Problem is null
                    : instance.Problem?.Contains(expected, StringComparison.Ordinal) is true,
            expected ?? "ready standby reads"
        );

    private async Task<RoutedInstance> StartReadyAsync()
    {
        RoutedInstance instance = new(_hosts);
        await _users.UntilShownByAsync(instance);
        await UntilProblemAsync(instance, null);
        return instance;
    }
}

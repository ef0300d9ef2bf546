using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>A provider moves the one name of the database. One instance writes, and the other only reads.</summary>
public sealed class OneNameTests : IAsyncLifetime
{
    private RealPostgres _first = null!;
    private Route _name = null!;
    private PostgresSessionStore _writer = null!;
    private PostgresSessionStore _reader = null!;

    public async ValueTask InitializeAsync()
    {
        _first = await RealPostgres.StartPrimaryAsync();
        _name = new Route(_first.Port);
        _writer = await Stores.OpenAsync(RealPostgres.UrlOf(_name.Address));
        _reader = await Stores.OpenAsync(RealPostgres.UrlOf(_name.Address));
        await _writer.Commit(Put(Key("alice"), "in"), Put(Key("bob"), "in"));
    }

    public async ValueTask DisposeAsync()
    {
        await _reader.DisposeAsync();
        await _writer.DisposeAsync();
        await _name.DisposeAsync();
        await _first.DisposeAsync();
    }

    /// <summary>Reads wait ten seconds for the name to move, so the second case takes that long.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [TestRun.Trait, TestRun.Long])]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_a_blue_green_switch_a_logout_holds_on_an_instance_that_only_reads(bool readsFromOldServer)
    {
        await using RealPostgres green = await _first.CopyByDumpAsync();
        await _writer.Commit(Put(new SessionKey("\0holdfast-canary"u8.ToArray()), "not in the dump"));
        await _first.AskAsync("ALTER DATABASE sessions SET default_transaction_read_only = on");
        await _first.DropConnectionsAsync();
        await Eventually.TrueAsync(() => _reader.Hosts.Read()[0].IsReadOnlyPrimary, "a new connection to the old server");
        if (readsFromOldServer)
        {
            await ReadOnEachConnectionAsync("alice", "in");
        }

        _name.MoveTo(green.Port);

        Assert.Equal(StoreStatus.Ok, await LogOutAsync("alice"));
        await Eventually.TrueAsync(() => _reader.Hosts.PrimaryAnswer is { IsReadOnly: false }, "the new server");
        await ReadOnEachConnectionAsync("alice", null);
        await ReadOnEachConnectionAsync("bob", "in");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_primary_that_stays_read_only_serves_reads_and_takes_writes_again_by_itself()
    {
        await _first.AskAsync("ALTER SYSTEM SET default_transaction_read_only = on");
        await _first.AskAsync("SELECT pg_reload_conf()");
        await Eventually.TrueAsync(() => _writer.Hosts.Read()[0].IsReadOnlyPrimary, "the news");

        Assert.Equal("in", await _writer.Text(Key("alice")));
        Assert.Contains("read-only", (await _writer.CheckHealthAsync(CancellationToken.None)).Reason, StringComparison.Ordinal);

        Task<StoreStatus> logout = LogOutAsync("alice");
        await _first.SetAsync("default_transaction_read_only", "off");
        Assert.Equal(StoreStatus.Ok, await logout);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_name_that_led_to_the_demoted_primary_is_tried_again()
    {
        await using RealPostgres second = await _first.AddStandbyAsync("second");
        await _first.StopAsync();
        await second.PromoteAsync();
        await _first.FollowAsync(second);
        await UntilBothSeeAsync(HostState.Standby);

        _name.MoveTo(second.Port);

        Assert.Equal(StoreStatus.Ok, await LogOutAsync("alice"));
        Assert.Equal((null, "in"), (await _reader.Text(Key("alice")), await _reader.Text(Key("bob"))));
    }

    /// <summary>As after pg_upgrade, the new cluster has all rows and a lower timeline.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_complete_new_cluster_is_served_although_its_timeline_begins_again()
    {
        await using RealPostgres second = await _first.AddStandbyAsync("second");
        await _first.StopAsync();
        await second.PromoteAsync();
        _name.MoveTo(second.Port);
        Assert.Equal(StoreStatus.Ok, await LogOutAsync("alice"));
        Assert.Equal("in", await _reader.Text(Key("bob")));

        await using RealPostgres upgraded = await second.CopyByDumpAsync();
        await second.StopAsync();
        _name.MoveTo(upgraded.Port);

        Assert.Equal((null, "in"), (await _reader.Text(Key("alice")), await _reader.Text(Key("bob"))));
        Assert.Equal(StoreStatus.Ok, await LogOutAsync("bob"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_restore_that_lacks_a_logout_is_served_by_no_instance_until_the_name_leads_back()
    {
        await using RealPostgres restored = await _first.CopyByDumpAsync();
        await LogOutAsync("alice");
        await Eventually.TrueAsync(() => _reader.Hosts.LastLogout == _writer.Hosts.LastLogout, "the news of the logout");
        await _first.StopAsync();

        _name.MoveTo(restored.Port);

        await UntilBothSeeAsync(HostState.Behind);
        Assert.Contains(
            "accept-storage",
            (await _reader.CheckHealthAsync(CancellationToken.None)).Reason,
            StringComparison.Ordinal
        );
        Task<string?> read = _reader.Text(Key("alice"));
        await _first.StartAsync();
        _name.MoveTo(_first.Port);
        Assert.Null(await read);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_instances_follow_the_name_to_a_complete_copy_although_the_old_server_takes_writes()
    {
        await using RealPostgres other = await _first.CopyByDumpAsync();
        DateTimeOffset old = _writer.Hosts.LastPrimary.Answer!.StartedAt;

        _name.MoveTo(other.Port);

        await Eventually.TrueAsync(() => HasLeft(_writer) && HasLeft(_reader), "the new server");
        Assert.Equal(StoreStatus.Ok, await LogOutAsync("alice"));
        await ReadOnEachConnectionAsync("alice", null);
        Assert.Equal("1", await other.AskAsync("SELECT count(*) FROM holdfast_entries"));
        Assert.Equal("2", await _first.AskAsync("SELECT count(*) FROM holdfast_entries"));

        bool HasLeft(PostgresSessionStore instance) => instance.Hosts.PrimaryAnswer is { } answer && answer.StartedAt != old;
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task If_the_name_leads_to_a_copy_that_lacks_a_logout_neither_server_is_used()
    {
        await using RealPostgres other = await _first.CopyByDumpAsync();
        await LogOutAsync("alice");
        await Eventually.TrueAsync(() => _reader.Hosts.LastLogout == _writer.Hosts.LastLogout, "the news of the logout");

        _name.MoveTo(other.Port);

        await UntilBothSeeAsync(HostState.Behind);
        Task<string?> read = _reader.Text(Key("bob"));
        Assert.Null(await _writer.Restored.AcceptAsync(endsSessions: true));
        Assert.Null(await read);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_idle_instance_follows_the_name_to_a_promoted_standby_and_says_what_that_has_lost()
    {
        await using RealPostgres second = await _first.AddStandbyAsync("second");
        await second.PromoteAsync();
        await LogOutAsync("alice");
        await Eventually.TrueAsync(() => _reader.Hosts.LastLogout == _writer.Hosts.LastLogout, "the news of the logout");

        _name.MoveTo(second.Port);

        await Eventually.TrueAsync(
            () => _reader.Hosts.PrimaryAnswer is { Timeline: 2 } && _reader.Hosts.Loss is not null,
            "the new primary"
        );
        Assert.Contains("may be back", _reader.Hosts.Loss, StringComparison.Ordinal);
    }

    private Task<StoreStatus> LogOutAsync(string user) => _writer.Commit(new Change(ChangeKind.Delete, Key(user)));

    /// <summary>Reads take turns on several connections, and each is opened by its first read.</summary>
    private async Task ReadOnEachConnectionAsync(string user, string? expected)
    {
        for (int read = 0; read < 20; read++)
        {
            Assert.Equal(expected, await _reader.Text(Key(user)));
        }
    }

    private Task UntilBothSeeAsync(HostState state) =>
        Eventually.TrueAsync(() => _writer.Hosts.Read()[0].State == state && _reader.Hosts.Read()[0].State == state, $"{state}");
}

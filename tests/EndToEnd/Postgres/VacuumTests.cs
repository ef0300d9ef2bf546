using System.Globalization;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>What happens while something keeps vacuum from the tables. Costs are blocks, as pg_stat_statements counts them.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class VacuumTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private RealPostgres _server = null!;
    private PostgresSessionStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await RealPostgres.StartPrimaryAsync();
        await _server.RestartWithAsync(
            "shared_preload_libraries = pg_stat_statements",
            "max_prepared_transactions = 1",
            "hot_standby_feedback = on"
        );
        await _server.AskAsync("CREATE EXTENSION pg_stat_statements; REVOKE pg_read_all_stats FROM holdfast");
        _store = await Stores.OpenAsync(RealPostgres.UrlOf(_server.Address), _clock);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task No_probe_sweep_or_read_visits_the_dead_rows()
    {
        await using NpgsqlConnection report = await _server.BeginAsync("SELECT 1");
        string value = new('v', 1500);
        await _store.Commit([.. Enumerable.Range(0, 600).Select(user => Put(Key($"{user}"), value, _store.NowMs + 1_000))]);
        await Task.WhenAll(Enumerable.Range(0, 600).Select(_ => _store.Commit(Put(Key("hot"), value))));

        // 20,000 dead receipts from 15 minutes ago, and a live one from 5. The deadlines of this store lie 40 periods ahead.
        await _server.AskAsync(
            """
            INSERT INTO holdfast_receipts SELECT ((SELECT min(writer) FROM holdfast_receipts WHERE writer >= 0) - (100::bigint << 46) + n) & ((1::bigint << 62) - 1),
              -1, '{0}', now() FROM generate_series(1, 20000) n;
            DELETE FROM holdfast_receipts WHERE batch = -1;
            INSERT INTO holdfast_receipts SELECT (min(writer) - (60::bigint << 46)) & ((1::bigint << 62) - 1), 1, '{0}',
              min(written_at) - interval '5 minutes' FROM holdfast_receipts WHERE writer >= 0;
            ANALYZE holdfast_receipts, holdfast_entries
            """
        );
        _clock.Advance(TimeSpan.FromMinutes(2));

        await ExpectAsync($"process {report.ProcessID} ");
        await _store.Commit(new Change(ChangeKind.Delete, Key("a")));

        // The first statements on a connection also read the catalogue.
        await Eventually.TrueAsync(async () => await CountMostBlocksAsync() < 60, "statements that skip the dead rows");
        Assert.Equal("1", await _server.AskAsync("SELECT count(*) FROM holdfast_entries"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_a_full_disk_a_logout_needs_no_new_receipt()
    {
        await Task.WhenAll(Enumerable.Range(0, 600).Select(user => _store.Commit(Put(Key($"{user}"), "v"))));
        await _server.AskAsync(
            """
            DELETE FROM holdfast_receipts WHERE writer >= 0;
            CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;
            CREATE TRIGGER no_space AFTER INSERT ON holdfast_entries FOR EACH ROW EXECUTE FUNCTION no_space();
            CREATE TRIGGER no_space AFTER INSERT ON holdfast_receipts FOR EACH ROW EXECUTE FUNCTION no_space()
            """
        );

        Assert.Equal(StoreStatus.OutOfSpace, await _store.Commit(Put(Key("login"), "v")));
        Assert.Equal(StoreStatus.Ok, await _store.Commit(new Change(ChangeKind.Delete, Key("7"))));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_sweep_returns_to_a_row_that_was_locked()
    {
        await using NpgsqlConnection report = await _server.BeginAsync("SELECT 1");
        await _store.Commit(Put(Key("a"), "v", _store.NowMs + 1_000));
        await using (await _server.BeginAsync("SELECT FROM holdfast_entries FOR UPDATE"))
        {
            _clock.Advance(TimeSpan.FromMinutes(2));
            Assert.Equal(WriteResult.Ok, await _store.Sweeper.SweepAsync());
        }

        await _server.WaitUntilAsync("SELECT count(*) = 0 FROM holdfast_entries");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_probe_finds_the_last_logout_of_another_instance_and_of_an_earlier_release()
    {
        await using PostgresSessionStore other = await Stores.OpenAsync(RealPostgres.UrlOf(_server.Address));
        await _store.Commit(Put(Key("a"), "v"));
        for (int logout = 0; logout < 20; logout++) // the first one of each connection has an undated receipt
        {
            await other.Commit(new Change(ChangeKind.Delete, Key("a")));
        }

        string? writer = await _server.AskAsync(
            "SELECT writer FROM holdfast_receipts WHERE outcomes <> '{}' ORDER BY written_at DESC"
        );
        await Eventually.TrueAsync(() => $"{_store.Hosts.LastLogout?.Writer}" == writer, "the other's logout");

        await _server.AskAsync("INSERT INTO holdfast_receipts VALUES (-7, 1, '{0}', now())");
        await Eventually.TrueAsync(() => _store.Hosts.LastLogout?.Writer == -7, "the logout of 0.5");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_user_without_privileges_learns_what_keeps_vacuum_away()
    {
        await using (NpgsqlConnection reader = await _server.BeginAsync("SET application_name = report; SELECT 1"))
        {
            await ExpectAsync($"process {reader.ProcessID} (user admin, database sessions, application 'report')");
        }

        await using NpgsqlConnection harmless = await _server.BeginAsync("SELECT 1", "postgres");
        await ExpectAsync(null);
        await using (NpgsqlConnection writer = await _server.BeginAsync("SELECT txid_current()", "postgres"))
        {
            await ExpectAsync($"process {writer.ProcessID} ");
        }

        await _server.AskAsync("BEGIN; PREPARE TRANSACTION 'order-7'");
        await ExpectAsync("the prepared transaction 'order-7'");
        await _server.AskAsync("ROLLBACK PREPARED 'order-7'");

        await using (RealPostgres standby = await _server.AddStandbyAsync("second"))
        {
            await using NpgsqlConnection reader = await standby.BeginAsync("SELECT 1");
            await ExpectAsync("the standby 'second'");
            await _server.AskAsync("SELECT count(*) FROM pg_create_physical_replication_slot('forgotten')");
            await standby.SetAsync("primary_slot_name", "forgotten");
            await ExpectAsync("the replication slot 'forgotten'");
        }

        await ExpectAsync("or drop the slot");
        await _server.AskAsync("SELECT count(*) FROM pg_drop_replication_slot('forgotten')");
        await ExpectAsync(null);
        await _server.AskAsync(
            "BEGIN; INSERT INTO holdfast_receipts SELECT n, 1, '{}', now() FROM generate_series(1, 110000) n; ROLLBACK"
        );
        await ExpectAsync("autovacuum = off");
        await using NpgsqlConnection locker = await _server.BeginAsync("LOCK holdfast_receipts IN SHARE UPDATE EXCLUSIVE MODE");
        await ExpectAsync($"a lock of process {locker.ProcessID} ");
    }

    /// <param name="words">Null for no warning.</param>
    private Task ExpectAsync(string? words) =>
        Eventually.TrueAsync(
            async () =>
            {
                await _store.Commit(Put(Key("a"), "v"));
                await _store.Vacuum.AskAsync();
                _clock.Advance(TimeSpan.FromMinutes(1));
                await _store.Vacuum.AskAsync();
                return words is null
                    ? _store.Vacuum.Warning is null
                    : _store.Vacuum.Warning?.Contains(words, StringComparison.Ordinal) is true;
            },
            words ?? "no warning"
        );

    /// <summary>Returns the blocks per call of the most expensive statement.</summary>
    private async Task<long> CountMostBlocksAsync()
    {
        const string Statements = "FROM pg_stat_statements WHERE userid = 'holdfast'::regrole";
        await _server.AskAsync("SELECT count(*) FROM pg_stat_statements_reset()");
        Assert.Equal(WriteResult.Ok, await _store.Sweeper.SweepAsync());
        Assert.Equal(WriteResult.Ok, (await _store.Capabilities.ExpiredEntries!.TakeListedAsync(CancellationToken.None)).Result);
        Assert.NotNull(await _store.Text(Key("hot")));
        await _server.WaitUntilAsync($"SELECT count(*) > 0 {Statements} AND query LIKE '%newest.*%'");
        string? blocks = await _server.AskAsync(
            $"SELECT max((shared_blks_hit + shared_blks_read) / calls) {Statements} AND calls > 0"
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"{blocks} blocks");
        return long.Parse(blocks!, CultureInfo.InvariantCulture);
    }
}

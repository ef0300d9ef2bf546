using System.Globalization;
using Holdfast.Acceptance.Crash;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>What the store does to its tables on one server.</summary>
public sealed class TableTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact]
    public async Task One_of_many_instances_wins_each_lock_whatever_the_isolation_of_the_database()
    {
        (string url, _) = await postgres.NewSchemaAsync();
        url += @"%20-c%20default_transaction_isolation%3Drepeatable\%20read";
        await using PostgresSessionStore one = await Stores.OpenAsync(url);
        await using PostgresSessionStore other = await Stores.OpenAsync(url);

        for (int round = 0; round < 100; round++)
        {
            Change take = Put(Key($"lock{round}"), "v") with { Condition = Condition.Absent };
            StoreStatus[] results = await Task.WhenAll(
                one.Commit(take),
                other.Commit(take),
                one.Commit(take),
                other.Commit(take)
            );
            Assert.Equal([StoreStatus.Ok, StoreStatus.Exists, StoreStatus.Exists, StoreStatus.Exists], results.Order());
        }
    }

    [Fact]
    public async Task A_commit_may_have_more_keys_than_the_server_has_locks()
    {
        await using PostgresSessionStore store = await Stores.OpenAsync((await postgres.NewSchemaAsync()).Url);

        Assert.Equal(
            StoreStatus.Ok,
            await store.Commit([.. Enumerable.Range(0, 20_000).Select(number => Put(Key($"k{number}"), "v"))])
        );

        Assert.Equal(20_000, await store.Count(0));
    }

    [Fact]
    public async Task Entries_end_by_the_clock_of_the_database()
    {
        (string url, _) = await postgres.NewSchemaAsync();
        await using PostgresSessionStore behind = await Stores.OpenAsync(url, machine: new ShiftedClock(TimeSpan.FromDays(-1)));
        await using PostgresSessionStore ahead = await Stores.OpenAsync(url, machine: new ShiftedClock(TimeSpan.FromDays(1)));

        await behind.SetAsync(Key("a"), new("v"u8.ToArray()), new SessionTtl(3_600), CancellationToken.None);

        Assert.InRange((await ahead.Read(Key("a")))!.Value.Value.TtlSecondsLeft, 3_000, 4_200);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_renewal_leaves_the_indexed_date_and_the_version_and_with_the_same_TTL_the_sealed_entry()
    {
        (string url, string schema) = await postgres.NewSchemaAsync();
        RealPostgres server = await postgres.ServerAsync();
        FakeTimeProvider time = new();
        await using PostgresSessionStore store = await Stores.OpenAsync(url, time);
        await store.Commit(Put(Key("a"), "v", store.NowMs + 3_600_000));
        string withoutEntry = $"SELECT (due_at_ms, version)::text FROM {schema}.holdfast_entries";
        string? first = await server.AskAsync(withoutEntry);

        Assert.Equal(StoreStatus.Ok, await store.Renew(Key("a"), 7_200_000));

        Assert.Equal(first, await server.AskAsync(withoutEntry));
        Assert.Equal(("v", 7_200), (await store.Text(Key("a")), (await store.Read(Key("a")))!.Value.TtlSeconds));
        time.Advance(TimeSpan.FromMinutes(10));
        string row = $"SELECT (due_at_ms, version, entry)::text FROM {schema}.holdfast_entries";
        string? before = await server.AskAsync(row);

        Assert.Equal(StoreStatus.Ok, await store.Renew(Key("a"), 7_200_000));

        Assert.Equal(before, await server.AskAsync(row));
    }

    /// <summary>Each round is a minute, after which the test vacuums as autovacuum would.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_table_stops_growing_within_an_hour_of_renewals_and_expiries()
    {
        const int LoginsPerMinute = 60;
        const int ActiveMinutes = 5;
        const long LifeMs = 4 * 60_000;
        (string url, string schema) = await postgres.NewSchemaAsync();
        RealPostgres server = await postgres.ServerAsync();
        FakeTimeProvider clock = new();
        await using PostgresSessionStore store = await Stores.OpenAsync(url, clock);
        List<long> sizes = [];
        for (int minute = 0; minute < 60; minute++)
        {
            IEnumerable<int> active = Enumerable.Range(0, minute * LoginsPerMinute).TakeLast(ActiveMinutes * LoginsPerMinute);
            Change[] changes =
            [
                .. Enumerable
                    .Range(minute * LoginsPerMinute, LoginsPerMinute)
                    .Select(user => Put(Key($"{user}"), new string('x', 1024), store.NowMs + LifeMs)),
                .. active.Select(user => new Change(ChangeKind.Renew, Key($"{user}"), Condition.Present)
                {
                    EndsAtMs = store.NowMs + LifeMs,
                }),
            ];
            Assert.All(await Task.WhenAll(changes.Select(change => store.Commit(change))), status =>
                Assert.Equal(StoreStatus.Ok, status)
            );
            clock.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal(WriteResult.Ok, await store.Sweeper.SweepAsync());
            await server.AskAsync($"VACUUM {schema}.holdfast_entries");
            sizes.Add(
                long.Parse(
                    (await server.AskAsync($"SELECT pg_total_relation_size('{schema}.holdfast_entries')"))!,
                    CultureInfo.InvariantCulture
                )
            );
        }

        // Without removal, the second half hour would double it.
        Assert.InRange(sizes[30..].Max(), 0, sizes[..30].Max() * 1.1);
        Assert.Equal(
            $"{(ActiveMinutes + 4) * LoginsPerMinute}",
            await server.AskAsync($"SELECT count(*) FROM {schema}.holdfast_entries")
        );
    }

    [Fact]
    public async Task An_expired_session_stays_for_the_history_and_an_entry_of_the_service_does_not()
    {
        (string url, string schema) = await postgres.NewSchemaAsync();
        FakeTimeProvider time = new();
        await using PostgresSessionStore store = await Stores.OpenAsync(url, time, history: TimeSpan.FromHours(1));
        (SessionKey own, long endMs) = (new("\0holdfast-own"u8.ToArray()), store.NowMs + 30_000);
        await store.Commit(Put(Key("session"), new string('v', 5_000), endMs), Put(own, "v", endMs));

        time.Advance(TimeSpan.FromMinutes(60));
        await UntilSweptAsync(own);
        Assert.Equal(new ExpiredEntry(endMs, 30), (await store.ReadAsync(Key("session"), default)).Expired);
        Assert.Equal(
            "0",
            await (await postgres.ServerAsync()).AskAsync(
                $"SELECT count(*) FROM {schema}.holdfast_entries WHERE length(entry) > 100"
            )
        );

        time.Advance(TimeSpan.FromMinutes(2));
        await UntilSweptAsync(Key("session"));
        await Eventually.TrueAsync(() => ((IEntryStore)store).State.ExpiredKeys!() == 1, "one expired key");

        Task UntilSweptAsync(SessionKey key) =>
            Eventually.TrueAsync(
                async () =>
                    await store.Sweeper.SweepAsync() == WriteResult.Ok && (await store.ReadAsync(key, default)).Expired is null,
                "a sweep"
            );
    }

    [Fact]
    public async Task A_clock_that_is_ahead_removes_only_the_rows_that_have_really_expired()
    {
        (string url, string schema) = await postgres.NewSchemaAsync();
        FakeTimeProvider time = new();
        WrongClock clock = new(time);
        await using PostgresSessionStore store = await Stores.OpenAsync(url, clock);
        IExpiredEntries expired = store.Capabilities.ExpiredEntries!;
        await store.Commit(Put(Key("live"), "v", store.NowMs + 3_600_000), Put(Key("over"), "v", store.NowMs + 1_000));

        clock.Ahead = TimeSpan.FromHours(2);
        time.Advance(TimeSpan.FromSeconds(65));
        await Eventually.TrueAsync(
            async () =>
                await store.Sweeper.SweepAsync() == WriteResult.Ok
                && await (await postgres.ServerAsync()).AskAsync($"SELECT count(*) FROM {schema}.holdfast_entries") != "2",
            "a sweep"
        );
        Assert.Empty((await expired.TakeListedAsync(CancellationToken.None)).Keys);
        Assert.Equal([Key("live")], (await expired.TakeAsync([Key("live"), Key("over")], CancellationToken.None)).Unconfirmed);
        clock.Ahead = TimeSpan.Zero;

        Assert.Equal(StoreStatus.Ok, await store.Commit(new Change(ChangeKind.Check, Key("live"), Condition.Present)));
    }

    [Theory]
    [InlineData("UPDATE {0}.holdfast_entries SET entry = set_byte(entry, 21, get_byte(entry, 21) # 1)", "damaged")]
    [InlineData("DROP TABLE {0}.holdfast_entries", "does not exist")]
    [InlineData("REVOKE ALL ON {0}.holdfast_entries FROM holdfast", "permission denied")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_broken_table_is_an_error_and_never_missing(string harm, string reason)
    {
        (string url, string schema) = await postgres.NewSchemaAsync();
        await using PostgresSessionStore store = await Stores.OpenAsync(url);
        await store.Commit(Put(Key("a"), "v"));

        await (await postgres.ServerAsync()).AskAsync(string.Format(CultureInfo.InvariantCulture, harm, schema));

        EntryResult read = await store.ReadAsync(Key("a"), CancellationToken.None);
        Assert.Equal(StoreStatus.Unavailable, read.Status);
        Assert.Contains(reason, read.Reason, StringComparison.Ordinal);
        Assert.Equal(reason == "damaged", read.IsDamaged);
    }

    [Fact]
    public async Task A_newer_format_is_refused()
    {
        (string url, string schema) = await postgres.NewSchemaAsync();
        await (await Stores.OpenAsync(url)).DisposeAsync();
        await (await postgres.ServerAsync()).AskAsync($"UPDATE {schema}.holdfast_format SET version = 99");

        await using PostgresSessionStore store = new(
            new() { Url = url, Timeout = Eventually.Limit },
            TimeProvider.System,
            NullLogger.Instance
        );

        Assert.Contains("format 99", (await store.ReadAsync(Key("a"), CancellationToken.None)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_a_full_disk_writes_are_out_of_space_while_reads_and_logouts_beside_them_work()
    {
        LoopMount.SkipUnlessPossible();
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        using TemporaryFolder folder = ServerUser.CreateFolder();
        using LoopMount disk = LoopMount.Make(folder.Path, mebibytes: 8);
        string space = Directory.CreateDirectory(Path.Combine(disk.Folder, "space")).FullName;
        await ForeignProgram.RunAsync(".", "chown", "postgres", space);
        await using (PostgresSessionStore store = await Stores.OpenAsync(RealPostgres.UrlOf(server.Address)))
        {
            await server.AskAsync($"CREATE TABLESPACE small LOCATION '{space}'");
            await server.AskAsync("ALTER TABLE holdfast_entries SET TABLESPACE small");
            await store.Commit([.. Enumerable.Range(0, 21).Select(user => Put(Key($"user{user}"), "v"))]);
            Change large = Put(Key("large"), new string('x', 8 * 1024 * 1024));
            Assert.Equal(StoreStatus.OutOfSpace, await store.Commit(large));

            Change smaller = Put(Key("large"), new string('x', 100_000));
            StoreStatus[] results = await Task.WhenAll(
                Enumerable
                    .Range(0, 40)
                    .Select(number =>
                        store.Commit(number % 2 == 0 ? smaller : new Change(ChangeKind.Delete, Key($"user{number / 2}")))
                    )
            );

            Assert.Equal(
                Enumerable.Range(0, 40).Select(number => number % 2 == 0 ? StoreStatus.OutOfSpace : StoreStatus.Ok),
                results
            );
            Assert.Equal((null, "v"), (await store.Text(Key("user0")), await store.Text(Key("user20"))));
            Change shrinks = Put(Key("user20"), "") with { MayUseDiskReserve = true };
            results = await Task.WhenAll(
                Enumerable.Range(0, 20).Select(number => store.Commit(number % 2 == 0 ? smaller : shrinks))
            );
            Assert.Equal(10, results.Count(result => result == StoreStatus.Ok));
            Assert.Contains(
                "No space left",
                (await store.CheckHealthAsync(CancellationToken.None)).Reason,
                StringComparison.Ordinal
            );
        }

        await server.RunAsync("pg_ctl", "stop", "-D", server.Data, "-m", "immediate"); // frees the disk
    }

    private sealed class ShiftedClock(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + shift;
    }
}

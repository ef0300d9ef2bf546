using Holdfast.Engines.Postgres;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Storage;
using Npgsql;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The defaults that another application needs in a shared database do not reach Holdfast's statements.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RoleDefaultTests
{
    private static readonly string[] s_defaults =
    [
        "default_transaction_isolation = serializable",
        "default_transaction_deferrable = on",
        "DateStyle = 'German, DMY'",
        "IntervalStyle = sql_standard",
        "TimeZone = 'Asia/Kathmandu'",
        "bytea_output = escape",
        "client_encoding = LATIN1",
        "extra_float_digits = -15",
        "standard_conforming_strings = off",
        "quote_all_identifiers = on",
        "array_nulls = off",
        "transform_null_equals = on",
        "enable_indexscan = off",
        "enable_tidscan = off",
        "plan_cache_mode = force_generic_plan",
        "idle_session_timeout = '1s'",
        "exit_on_error = on",
    ];

    [Fact]
    public async Task A_primary_and_its_standby_are_usable_whatever_the_defaults()
    {
        await using RealPostgres primary = await RealPostgres.StartPrimaryAsync();
        await primary.AskAsync(string.Join(';', s_defaults.Select(setting => $"ALTER ROLE holdfast SET {setting}")));
        await using RealPostgres standby = await primary.AddSynchronousStandbyAsync();
        await using NpgsqlConnection other = await primary.BeginAsync("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SELECT 1");
        await using PostgresSessionStore store = await Stores.OpenAsync(RealPostgres.UrlOf(primary.Address, standby.Address));

        await Eventually.TrueAsync(
            () => store.Hosts.Read()[1] is { State: HostState.Standby, Answer.Replication.OwnName: "second" },
            "the standby"
        );
        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key("a"), "v")));
        Assert.Equal(("v", 1), (await store.Text(Key("a")), await store.Count(0)));
        Assert.Equal(WriteResult.Ok, await store.Sweeper.SweepAsync());
        Assert.Equal("0", await primary.AskAsync("SELECT count(*) FROM pg_locks WHERE mode = 'SIReadLock'"));
        Assert.DoesNotContain("WARNING", primary.Log + standby.Log, StringComparison.Ordinal);
    }
}

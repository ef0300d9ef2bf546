using System.Text.RegularExpressions;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Released;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The rights and settings that providers give to a database.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ProviderTests : IAsyncLifetime
{
    private const string AsOnAurora = "REVOKE ALL ON FUNCTION pg_current_wal_lsn, pg_stat_get_wal_receiver FROM PUBLIC";

    private RealPostgres _server = null!;

    private string Url => RealPostgres.UrlOf(_server.Address);

    public async ValueTask InitializeAsync() => _server = await RealPostgres.StartPrimaryAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(AsOnAurora)]
    [InlineData($"{AsOnAurora}; REVOKE ALL ON FUNCTION pg_control_system, pg_stat_get_activity FROM PUBLIC")]
    public async Task Without_timelines_one_name_is_served_and_the_status_says_what_that_gives_up(string revoke)
    {
        await _server.AskAsync(revoke);
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            Url,
            HoldfastProcess.LongPostgresTimeout
        );
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "a", "v"));

        await _server.StopAsync();
        await _server.StartAsync();

        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GET", "a"));
        Assert.Equal(":1\r\n", await client.AskAsync("DBSIZE"));
        Assert.Matches(
            "^HEALTHY .* does not tell its timeline",
            Regex.Replace((await holdfast.RunAsync("status")).Output, @"\s+", " ")
        );
    }

    [Fact]
    public async Task The_functions_of_0_3_are_replaced_by_their_owner()
    {
        await LoadOldDumpAsync(Url);
        await _server.AskAsync(AsOnAurora);

        await using PostgresSessionStore store = await Stores.OpenAsync(Url);

        Assert.Equal("text", await store.Text(Key("string")));
        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key("a"), "v")));
        Assert.Equal("1", await _server.AskAsync("SELECT string_agg(version::text, ',') FROM holdfast_format"));
    }

    [Fact]
    public async Task The_functions_of_0_3_serve_a_user_who_cannot_replace_them_while_there_are_timelines()
    {
        await LoadOldDumpAsync(Url);
        await _server.AskAsync("CREATE USER limited; GRANT ALL ON ALL TABLES IN SCHEMA public TO limited");
        string url = $"postgres://limited@{_server.Address}/sessions";
        await using (PostgresSessionStore store = await Stores.OpenAsync(url))
        {
            Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key("a"), "v")));
        }

        await _server.AskAsync(AsOnAurora);
        await using PostgresSessionStore later = new(
            new() { Url = url, Timeout = Eventually.Limit },
            TimeProvider.System,
            NullLogger.Instance
        );
        Assert.Contains(
            "holdfast schema",
            (await later.ReadAsync(Key("a"), CancellationToken.None)).Reason,
            StringComparison.Ordinal
        );

        string statements = (await Testing.HoldfastProcess.RunAsync(".", ["schema", "--postgres", url])).Output;
        await _server.AskAsync(statements);
        await Eventually.TrueAsync(async () => (await later.CheckHealthAsync(CancellationToken.None)).IsHealthy, "an open store");
        Assert.Equal("v", await later.Text(Key("a")));
    }

    [Fact]
    public async Task Default_privileges_give_no_other_role_a_right_on_the_tables()
    {
        await _server.AskAsync(
            """
            CREATE ROLE "an on";
            ALTER DEFAULT PRIVILEGES FOR ROLE holdfast GRANT ALL ON TABLES TO "an on", PUBLIC;
            ALTER DEFAULT PRIVILEGES FOR ROLE holdfast GRANT ALL ON FUNCTIONS TO "an on"
            """
        );

        await using PostgresSessionStore store = await Stores.OpenAsync(Url);

        const string Rights = "'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER, REFERENCES'";
        Assert.Equal(
            "0",
            await _server.AskAsync(
                $"""
                SELECT (SELECT count(*) FROM pg_class WHERE relname LIKE 'holdfast%' AND relkind = 'r' AND has_table_privilege('an on', oid, {Rights}))
                  + (SELECT count(*) FROM pg_proc WHERE proname LIKE 'holdfast%' AND has_function_privilege('an on', oid, 'EXECUTE'))
                """
            )
        );
    }

    [Fact]
    public async Task A_flush_beyond_the_statement_timeout_is_tried_once_and_names_the_setting()
    {
        await using PostgresSessionStore store = await Stores.OpenAsync($"{Url}?options=-c%20statement_timeout%3D3s");
        await store.Commit(Put(Key("a"), "v"));
        await _server.AskAsync(
            """
            CREATE SEQUENCE attempts;
            CREATE FUNCTION dawdle() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS
              $$ BEGIN PERFORM nextval('attempts'), pg_sleep(600); RETURN OLD; END $$;
            CREATE TRIGGER dawdle BEFORE DELETE ON holdfast_entries FOR EACH ROW EXECUTE FUNCTION dawdle()
            """
        );

        WriteResult flush = await store.CommitOneAsync(Flush(0), CancellationToken.None);

        Assert.Contains("raise statement_timeout", flush.Reason, StringComparison.Ordinal);
        Assert.Equal("1", await _server.AskAsync("SELECT last_value FROM attempts"));
        Assert.Equal("v", await store.Text(Key("a")));
    }

    private static async Task LoadOldDumpAsync(string url)
    {
        string[] arguments = ["-v", "ON_ERROR_STOP=1", "-f", StoreFiles.PathOf("postgres-format-1", "dump.sql"), url];
        (bool isLoaded, string printed) = await ForeignProgram.RunAsync(
            ".",
            Path.Combine(RealPostgres.Programs, "psql"),
            arguments
        );
        Assert.True(isLoaded, printed);
    }
}

using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Another application on the server has chosen its <c>synchronous_commit</c>.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class CommitLevelTests
{
    [Fact]
    public async Task Confirmed_logouts_survive_a_crash_of_a_server_that_does_not_wait_for_its_disk()
    {
        await using var server = await RealPostgres.StartPrimaryAsync();
        await server.RestartWithAsync("synchronous_commit = off", "wal_writer_delay = 10s");
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(server.Address));
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        string[] users = [.. Enumerable.Range(0, 20).Select(user => $"user{user}")];
        await client.PipelineAsync([.. users.Append("staying").Select(user => $"SET {user} in")]);
        await server.AskAsync("CHECKPOINT");
        foreach (var user in users)
        {
            Assert.Equal(":1\r\n", await client.AskAsync("DEL", user));
        }

        await server.RunAsync("pg_ctl", "stop", "-D", server.Data, "-m", "immediate", "-t", "600");
        await server.StartAsync();

        Assert.Equal(":1\r\n", await client.AskAsync(["EXISTS", "staying", .. users]));
    }

    [Fact]
    public async Task Behind_PgBouncer_a_weak_level_is_raised_and_a_stronger_one_stays()
    {
        await using var server = await RealPostgres.StartPrimaryAsync();
        using var bouncer = await PgBouncer.StartAsync(server);
        await using var store = await Stores.OpenAsync(RealPostgres.UrlOf(bouncer.Address));

        // A deferred trigger runs at the commit.
        await server.AskAsync(
            """
            CREATE TABLE levels (configured text, used text);
            CREATE FUNCTION note_level() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS
              $$ BEGIN INSERT INTO levels SELECT reset_val, setting FROM pg_settings WHERE name = 'synchronous_commit'; RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER note_level AFTER INSERT OR UPDATE ON holdfast_entries INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION note_level()
            """
        );

        foreach (var (configured, used) in new[] { ("off", "on"), ("local", "on"), ("remote_apply", "remote_apply") })
        {
            await server.AskAsync($"ALTER SYSTEM SET synchronous_commit = {configured}");
            await server.AskAsync("SELECT pg_reload_conf()");
            var question = $"SELECT string_agg(DISTINCT used, ',') FROM levels WHERE configured = '{configured}'";
            await Eventually.TrueAsync(
                async () => await store.Commit(Put(Key("a"), "v")) == StoreStatus.Ok && await server.AskAsync(question) != "",
                configured
            );
            Assert.Equal(used, await server.AskAsync(question));
        }
    }
}

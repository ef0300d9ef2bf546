using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Npgsql;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Holdfast dies after the cutover, with a part of a large collection copied.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class KilledCopyTests
{
    private readonly IndexedSite _site = new(1_100, 2_000);

    [Fact]
    public async Task A_move_in_loses_no_item_and_leaves_no_page()
    {
        const string Pages = "SELECT FROM holdfast_entries WHERE length(entry) > 2000";
        using var redis = await RealRedis.StartAsync();
        await _site.FillAsync(redis.Address);
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var (url, settings) = (RealPostgres.UrlOf(postgres.Address), Moves.Settings(redis.Address));
        await using (var killed = await Moves.StartOnPostgresAsync(url, settings))
        {
            await killed.Redis!.AskAsync("HLEN h");
            await using var gate = await postgres.ConnectAsync();
            await using NpgsqlCommand close = new(
                """
                CREATE SEQUENCE pages;
                GRANT ALL ON pages TO PUBLIC;
                CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN PERFORM pg_advisory_xact_lock(7, 7) WHERE nextval('pages') > 400; RETURN NULL; END $$;
                CREATE TRIGGER stall AFTER INSERT ON holdfast_entries FOR EACH ROW WHEN (length(NEW.entry) > 2000) EXECUTE FUNCTION stall();
                SELECT pg_advisory_lock(7, 7)
                """,
                gate
            );
            await close.ExecuteNonQueryAsync();
            await killed.MoveAsync(75, "finish", "--wait", "0s");
            await postgres.WaitUntilAsync($"SELECT last_value > 400 AND EXISTS ({Pages}) FROM pages");
            await killed.KillAsync();
        }

        // This spares the minute for which an upload keeps its pages.
        await postgres.AskAsync(
            """
            DROP TRIGGER stall ON holdfast_entries;
            UPDATE holdfast_entries SET ends_at_ms = 1 WHERE ends_at_ms BETWEEN 1 AND extract(epoch FROM now()) * 1000 + 61000
            """
        );
        await using var holdfast = await Moves.StartOnPostgresAsync(url, settings);
        await _site.UseDuringAsync(holdfast.FinishAsync, holdfast.Redis!);

        await _site.CheckAsync(holdfast.Redis!);
        await holdfast.Redis!.AskAsync("DEL h s z l");
        await postgres.WaitUntilAsync($"SELECT NOT EXISTS ({Pages})");
    }

    [Fact]
    public async Task A_move_out_loses_no_item_and_leaves_no_draft()
    {
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync();
        (string, string)[] settings = [MovesOut.Listing(folder), HoldfastProcess.LongMoveTimeout];
        await using (var killed = await Moves.StartEmbeddedAsync(folder, from: null, settings))
        {
            await _site.FillAsync(killed.Redis!);
            await killed.MoveOutAsync(redis);
            await redis.Address.UntilReplyAsync(":4\r\n", "EXISTS h s z l");

            // No draft can replace its key now, so the copies in Redis lack the next logins.
            await redis.Address.AskAsync("ACL SETUSER default -rename");
            await _site.UseDuringAsync(() => Task.CompletedTask, killed.Redis!);
            await killed.MoveAsync(75, "finish", "--wait", "0s");
            await Eventually.TrueAsync(() => TryFreezeWithDraftAsync(killed, redis), "a draft");
            await killed.KillAsync();
        }

        await redis.Address.AskAsync("ACL SETUSER default +rename");
        await using var holdfast = await Moves.StartEmbeddedAsync(folder, from: null, settings);
        await _site.UseDuringAsync(holdfast.FinishAsync, holdfast.Redis!);

        await _site.CheckAsync(redis.Address);
        Assert.Equal(4, await redis.Address.AskNumberAsync("DBSIZE"));
    }

    private static async Task<bool> TryFreezeWithDraftAsync(HoldfastProcess holdfast, RealRedis redis)
    {
        holdfast.Signal(HoldfastProcess.SigStop);
        if (await redis.Address.AskAsync("KEYS holdfast:move-out:*:*[0-9a-f]") != "*0\r\n")
        {
            return true;
        }

        holdfast.Signal(HoldfastProcess.SigCont);
        return false;
    }
}

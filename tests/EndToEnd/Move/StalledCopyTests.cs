using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>The new store has no space, so the copy stands still while users log in and out.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class StalledCopyTests : IAsyncLifetime
{
    private const int Users = 200;

    private static readonly (string, string) s_noSpace = ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", $"{1L << 40}");

    private readonly TemporaryFolder _folder = new();
    private RealRedis _redis = null!;

    public async ValueTask InitializeAsync()
    {
        _redis = await RealRedis.StartAsync();
        await _redis.Address.AskAsync([.. Enumerable.Range(0, Users + 1).Select(user => $"SET user{user} in EX 5000")]);
    }

    public ValueTask DisposeAsync()
    {
        _redis.Dispose();
        _folder.Dispose();
        return default;
    }

    [Fact]
    public async Task Finish_refuses_without_space_while_the_servers_can_go_back()
    {
        await (await StartEmbeddedAsync(_folder, _redis.Address)).DisposeAsync();
        await using var holdfast = await StartEmbeddedAsync(_folder, _redis.Address, s_noSpace);

        var (exitCode, output) = await holdfast.RunAsync("move", "finish");

        Assert.Equal(1, exitCode);
        Assert.Contains("the copy needs about 1 MiB, and the disk has 0 MiB", output);
        Assert.Equal("*0\r\n", await _redis.Address.AskAsync("KEYS holdfast:*"));
    }

    [Fact]
    public async Task On_the_embedded_store_users_are_served_and_their_logouts_hold()
    {
        await AddIndexesAsync();
        await ChangeOverWithoutCopyAsync(() => StartEmbeddedAsync(_folder, _redis.Address));
        await using (var full = await StartEmbeddedAsync(_folder, _redis.Address, s_noSpace))
        {
            await LogOutAsync(full);
        }

        await using var holdfast = await StartEmbeddedAsync(_folder, _redis.Address);
        Assert.Contains("can go", await holdfast.FinishAsync());
        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    public async Task A_final_logout_with_an_uncopied_index_holds()
    {
        (string, string)[] final =
        [
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT", "1h"),
            ("HOLDFAST__SESSIONS__FINAL_LOGOUT_PREFIXES", "user"),
        ];
        await _redis.Address.AskAsync("SADD index user7 user8");
        await ChangeOverWithoutCopyAsync(() => StartEmbeddedAsync(_folder, _redis.Address));
        await using (var full = await StartEmbeddedAsync(_folder, _redis.Address, [s_noSpace, .. final]))
        {
            await using var site = await RedisSocket.ConnectAsync(full.Redis!);
            Assert.Equal("*2\r\n:1\r\n:1", (await site.PipelineAsync("MULTI", "DEL user7", "SREM index user7", "EXEC"))[^1]);
        }

        await using var holdfast = await StartEmbeddedAsync(_folder, _redis.Address, final);
        await holdfast.FinishAsync();
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        Assert.Equal(
            ["+OK", ":0", "*1\r\n$5\r\nuser8"],
            await client.PipelineAsync("SET user7 late", "EXISTS user7", "SMEMBERS index")
        );
    }

    [Fact]
    public async Task An_abandon_that_fails_for_lack_of_space_hides_no_session()
    {
        await ChangeOverWithoutCopyAsync(() => StartEmbeddedAsync(_folder, _redis.Address));
        await using var full = await StartEmbeddedAsync(_folder, _redis.Address, s_noSpace);

        Assert.Equal(1, (await full.RunAsync("move", "abandon", "--yes")).ExitCode);

        Assert.Equal(Bulk("in"), await full.Redis!.AskAsync("GET user7"));
    }

    [Fact]
    public async Task On_PostgreSQL_without_space_for_a_row_users_are_served_and_their_logouts_hold()
    {
        await AddIndexesAsync();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(postgres.Address);
        await ChangeOverWithoutCopyAsync(() => StartOnPostgresAsync(url, Settings(_redis.Address)));
        await postgres.AskAsync(
            """
            CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;
            CREATE TRIGGER no_space AFTER INSERT ON holdfast_entries FOR EACH ROW EXECUTE FUNCTION no_space()
            """
        );
        await using var holdfast = await StartOnPostgresAsync(url, Settings(_redis.Address));

        await LogOutAsync(holdfast);

        await postgres.AskAsync("DROP TRIGGER no_space ON holdfast_entries");
        await holdfast.FinishAsync();
        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync("DBSIZE"));
        await Eventually.TrueAsync(
            async () => !(await holdfast.ReadMoveAsync()).GetProperty("isWrittenByOthers").GetBoolean(),
            "no false warning"
        );
    }

    [Fact]
    public async Task An_old_store_that_evicts_does_not_stop_the_move()
    {
        var fence = await ChangeOverWithoutCopyAsync(() => StartEmbeddedAsync(_folder, _redis.Address));
        await _redis.Address.AskAsync("CONFIG SET maxmemory-policy allkeys-random", "CONFIG SET maxmemory 1");
        await _redis.UntilAsync(":0", "DBSIZE");
        await _redis.Address.AskAsync("CONFIG SET maxmemory 0");

        await using var holdfast = await StartEmbeddedAsync(_folder, _redis.Address);

        Assert.Equal(Ok, await holdfast.Redis!.AskAsync("SET login in NX"));
        Assert.Equal(-1, await _redis.Address.AskNumberAsync($"TTL {fence}"));
        var output = await holdfast.FinishAsync();
        Assert.Contains("warning: The old store has evicted keys during the copy", output);
        Assert.DoesNotContain("Something else", output);
    }

    [Fact]
    public async Task The_key_of_the_move_has_no_TTL_so_the_usual_policies_never_evict_it()
    {
        await using var holdfast = await StartEmbeddedAsync(_folder, _redis.Address);
        await holdfast.FinishAsync();

        await _redis.Address.AskAsync("CONFIG SET maxmemory-policy volatile-lru", "CONFIG SET maxmemory 1");

        await _redis.UntilAsync($"evicted_keys:{Users + 1}", "INFO", "stats");
        Assert.Contains("holdfast:moved:", await _redis.Address.AskAsync("KEYS *"));
    }

    private static async Task LogOutAsync(HoldfastProcess holdfast)
    {
        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        for (var user = 0; user < Users; user++)
        {
            Assert.Equal(Bulk("in"), await client.AskAsync("GET", $"user{user}"));
            Assert.Equal(":1\r\n", await client.AskAsync("DEL", $"user{user}"));
            Assert.Equal(Null, await client.AskAsync("GET", $"user{user}"));
        }

        Assert.StartsWith("-OOM", await client.AskAsync("HLEN", "h"));
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "h"));
        Assert.Equal(":3\r\n", await client.AskAsync("UNLINK", "h", "s", "z", "l"));
        Assert.Equal(":0\r\n", await client.AskAsync("EXISTS", "h", "s", "z", "l"));
        Assert.StartsWith("-OOM", await client.AskAsync("SET", "login", "in"));
    }

    /// <summary>Each is beyond 8 MiB.</summary>
    private Task AddIndexesAsync() => new IndexedSite(1_100, 8_000).FillAsync(_redis.Address);

    /// <summary>Changes over while the old store refuses to list, and returns the key of the move.</summary>
    private async Task<string> ChangeOverWithoutCopyAsync(Func<Task<HoldfastProcess>> start)
    {
        await using var holdfast = await start();
        await holdfast.Redis!.AskAsync("GET user0");

        var fence = await holdfast.StallAfterChangeOverAsync(_redis);
        holdfast.Signal(HoldfastProcess.SigTerm);
        await holdfast.WaitForExitAsync();
        await _redis.Address.AskAsync("ACL SETUSER default +scan");
        return fence;
    }
}

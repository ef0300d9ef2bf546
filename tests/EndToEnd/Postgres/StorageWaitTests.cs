using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>PostgreSQL is away for longer than <c>postgres.timeout</c>.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StorageWaitTests
{
    private static readonly (string, string)[] s_settings = [Waits.Longest, ("HOLDFAST__POSTGRES__TIMEOUT", "1s")];

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Commands_wait_for_a_restart_but_of_a_client_that_has_closed_only_the_logout_does()
    {
        await using RealPostgres postgres = await RealPostgres.StartPrimaryAsync();
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            s_settings
        );
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using RedisSocket scripts = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using RedisSocket gone = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using RedisSocket leaving = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.AskAsync("SET", "session", "in");
        await leaving.PipelineAsync("SELECT 1", "SET session in");
        await postgres.StopAsync();

        string[][] commands =
        [
            ["GET", "session"],
            ["MULTI"],
            ["INCR", "n"],
            ["INCR", "n"],
            ["EXEC"],
            ["DBSIZE"],
        ];
        await client.SendAsync(string.Concat(commands.Select(RedisSocket.Encode)));
        Task<string> script = scripts.AskAsync("EVAL", "return redis.call('GET', KEYS[1])", "1", "session");
        await holdfast.UntilWaitingAsync(2);
        await leaving.SendAsync(RedisSocket.Encode("SET", "session", "stale") + RedisSocket.Encode("DEL", "session"));
        leaving.FinishSending();
        Assert.StartsWith("-LOADING ", await leaving.ReadReplyAsync());
        await gone.SendAsync(RedisSocket.Encode("SET", "session", "stale") + RedisSocket.Encode("SET", "other", "stale"));
        gone.FinishSending();
        Assert.StartsWith("-LOADING ", await gone.ReadReplyAsync());
        await postgres.StartAsync();

        foreach (
            string reply in (string[])["$2\r\nin\r\n", "+OK\r\n", "+QUEUED\r\n", "+QUEUED\r\n", "*2\r\n:1\r\n:2\r\n", ":2\r\n"]
        )
        {
            Assert.Equal(reply, await client.ReadReplyAsync());
        }

        Assert.Equal("$2\r\nin\r\n", await script);
        Assert.StartsWith("-LOADING ", await gone.ReadReplyAsync());
        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "session"));
        await client.AskAsync("SELECT", "1");
        await Eventually.TrueAsync(async () => await client.AskAsync("EXISTS", "session") == ":0\r\n", "the logout");
    }

    /// <summary>The primary has committed each count, and cannot say so. Later batches of the same writers queue behind them.</summary>
    [Fact]
    public async Task Counters_whose_commits_are_in_doubt_count_once()
    {
        const int Clients = 6;
        await using RealPostgres primary = await RealPostgres.StartPrimaryAsync();
        await using RealPostgres standby = await primary.AddSynchronousStandbyAsync();
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(primary.Address),
            [.. s_settings, ("HOLDFAST__CANARY__INTERVAL", "0s"), ("HOLDFAST__SESSION_LOSS__SENTINEL_INTERVAL", "0s")]
        );
        RedisSocket[] clients = await Task.WhenAll(
            Enumerable.Range(0, Clients).Select(_ => RedisSocket.ConnectAsync(holdfast.Redis!))
        );
        await clients[0].AskAsync("SET", "warm", "up");
        standby.Freeze();

        Task<string[]> counts = Task.WhenAll(clients.Select((client, number) => client.AskAsync("INCR", $"n{number % 2}")));
        await holdfast.UntilWaitingAsync(Clients);
        Assert.Equal(
            "True",
            await primary.AskAsync("SELECT count(*) BETWEEN 1 AND 2 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
        );
        standby.Wake();

        Assert.Equal([":1\r\n", ":1\r\n", ":2\r\n", ":2\r\n", ":3\r\n", ":3\r\n"], (await counts).Order(StringComparer.Ordinal));
        Assert.Equal("*2\r\n$1\r\n3\r\n$1\r\n3\r\n", await clients[0].AskAsync("MGET", "n0", "n1"));
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }
}

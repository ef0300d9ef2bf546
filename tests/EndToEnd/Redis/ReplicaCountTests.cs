using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>WAIT with real replicas.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ReplicaCountTests
{
    private static readonly (string, string) s_longWait = ("HOLDFAST__REDIS__STORAGE_WAIT", "3m");

    [Fact]
    public async Task Through_a_proxy_under_load_a_standby_counts_only_if_it_has_the_write()
    {
        await using var primary = await RealPostgres.StartPrimaryAsync();
        await using var synchronous = await primary.AddSynchronousStandbyAsync();
        await using var lagging = await primary.AddStandbyAsync("lagging");
        await using var one = await Moves.StartOnPostgresAsync(RealPostgres.UrlOf(primary.Address), [s_longWait]);
        await using var two = await Moves.StartOnPostgresAsync(RealPostgres.UrlOf(primary.Address), [s_longWait]);
        await using var proxy = await ProxyProcess.StartAsync([one.Redis!, two.Redis!], s_longWait);
        using SwitchingSite site = new(ExampleApplication.StartExpressAsync);
        await site.StartAsync(proxy.Redis);

        Assert.Equal(2, await proxy.Redis.AskNumberAsync("SET a 1", "WAIT 2 0"));
        lagging.Freeze();
        Assert.Equal(1, await proxy.Redis.AskNumberAsync("DEL a", "WAIT 1 0"));
        Assert.InRange(await proxy.Redis.AskNumberAsync("SET a 2", "WAIT 2 600"), 0, 1);
        lagging.Wake();
        Assert.Equal(2, await proxy.Redis.AskNumberAsync("DEL a", "WAIT 2 0"));

        await primary.AskAsync("REVOKE pg_read_all_stats FROM holdfast");
        Assert.Equal(1, await proxy.Redis.AskNumberAsync("SET a 3", "WAIT 2 0"));
        Assert.Contains("no backup is made", await proxy.Redis.AskAsync("BGSAVE"));
        await site.StopAsync();
    }

    [Fact]
    public async Task After_a_move_out_the_replicas_of_Redis_count()
    {
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync();
        using var replica = await redis.AddReplicaAsync();
        await redis.Address.AskAsync("WAIT 1 0");
        await using var holdfast = await Moves.StartEmbeddedAsync(
            folder,
            from: null,
            s_longWait,
            HoldfastProcess.LongMoveTimeout
        );

        Assert.Equal(0, (await holdfast.RunAsync("move", "out", $"redis://{redis.Address.Authority}")).ExitCode);
        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync("DEL a", "WAIT 1 0"));
        await holdfast.FinishAsync();
        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync("SET a 1", "WAIT 1 0"));
    }

    [Fact]
    public async Task The_replicas_of_the_old_store_count_only_while_a_move_forwards()
    {
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync();
        using var replica = await redis.AddReplicaAsync();
        await redis.Address.AskAsync("SET a 0", "WAIT 1 0");
        await using var holdfast = await Moves.StartEmbeddedAsync(
            folder,
            redis.Address,
            s_longWait,
            ("HOLDFAST__BACKUP__PATH", folder.Combine("backups"))
        );

        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync("SET a 1", "WAIT 1 0"));
        Assert.Equal(Moves.Bulk("1"), await replica.Address.AskAsync("GET a"));
        await replica.Address.AskAsync("CLIENT PAUSE 600000 WRITE");
        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync("DEL a", "WAIT 1 200"));
        await Eventually.TrueAsync(
            async () =>
                !(await redis.Address.AskAsync("INFO commandstats")).Contains("cmdstat_wait:calls=1,", StringComparison.Ordinal),
            "a prompt for the replica"
        );
        await replica.Address.AskAsync("CLIENT UNPAUSE");

        Assert.Contains("no backup during a move", await holdfast.Redis!.AskAsync("BGSAVE"));
        await holdfast.FinishAsync();
        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync("SET a 2", "WAIT 1 0"));
    }
}

using System.Globalization;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary><c>holdfast move finish</c>, from each kind of source into each engine.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class FinishTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private static readonly string[] s_allKinds =
    [
        "SET string in EX 5000",
        "SET endless in",
        "SET \u00ff\0 bytes",
        "SELECT 2",
        "HSET hash a 1 b 2",
        "EXPIRE hash 5000",
        "SADD set x",
        "RPUSH list x y x",
        "ZADD zset inf x 0.1 y",
    ];

    [Fact]
    public async Task From_Redis_it_copies_types_databases_and_lives_and_lists_the_rest()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync([.. s_allKinds, "XADD secret-queue * a 1", $"SET secret-large {new string('x', 2000)}"]);
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address, ("HOLDFAST__LIMITS__MAX_VALUE_BYTES", "1000"));

        var output = await holdfast.FinishAsync();
        await redis.Address.AskAsync("FLUSHALL");

        await AssertAllKindsAsync(holdfast.Redis!);
        Assert.Contains("could not take 1 key of database 2: Holdfast lacks the type stream", output);
        Assert.Contains("could not take 1 key of database 2: the value is larger than limits.max_value_bytes (1000)", output);
        Assert.DoesNotContain("secret", output + holdfast.Output);
        Assert.DoesNotContain("can go", output);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task It_warns_of_another_writer_but_not_of_keys_that_expire()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync([.. Enumerable.Range(1, 50).Select(number => $"SET key{number} in PX {number * 200}")]);
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address);

        Assert.Contains("can go", await holdfast.FinishAsync());
        await redis.Address.AskAsync("SET forgotten server");

        await Eventually.TrueAsync(
            async () => (await holdfast.ReadMoveAsync()).GetProperty("isWrittenByOthers").GetBoolean(),
            "the warning"
        );
        Assert.Contains("warning: Something else still writes to the old store: 1 change,", await holdfast.FinishAsync());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Instances_on_PostgreSQL_change_over_together_and_lose_no_change()
    {
        using var redis = await RealRedis.StartAsync();
        var url = (await postgres.NewSchemaAsync()).Url;
        await using var first = await StartOnPostgresAsync(url, Settings(redis.Address));
        await using var second = await StartOnPostgresAsync(url, Settings(redis.Address));
        await using var one = await RedisSocket.ConnectAsync(first.Redis!);
        await using var other = await RedisSocket.ConnectAsync(second.Redis!);

        // The instances take turns. So each answer shows that an instance has seen the change of the other one.
        var count = 0;
        await CountAsync();
        var finishing = first.FinishAsync();
        while (!finishing.IsCompleted)
        {
            await CountAsync();
        }

        Assert.Contains("can go", await finishing);
        Assert.InRange(
            long.Parse((await redis.Address.AskAsync("GET counter")).Split("\r\n")[1], CultureInfo.InvariantCulture),
            2,
            count
        );
        await redis.Address.AskAsync("FLUSHALL");
        await CountAsync();

        async Task CountAsync()
        {
            Assert.Equal($":{++count}\r\n", await one.AskAsync("INCR", "counter"));
            Assert.Equal($":{++count}\r\n", await other.AskAsync("INCR", "counter"));
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Sealed_entries_go_from_the_embedded_store_to_PostgreSQL_and_on_to_another()
    {
        using TemporaryFolder folder = new();
        await using var embedded = await StartEmbeddedAsync(folder, from: null);
        await embedded.Redis!.AskAsync(s_allKinds);
        await using var first = await StartOnPostgresAsync((await postgres.NewSchemaAsync()).Url, Settings(embedded.Redis));
        await first.Redis!.AskAsync("SELECT 2", "HSET hash b 3", "HSET hash b 2");

        Assert.Contains("done, with 7 keys", await first.FinishAsync());
        embedded.Signal(HoldfastProcess.SigKill);
        await AssertAllKindsAsync(first.Redis!);

        await using var second = await StartOnPostgresAsync((await postgres.NewSchemaAsync()).Url, Settings(first.Redis));
        Assert.Contains("done, with 7 keys", await second.FinishAsync());
        first.Signal(HoldfastProcess.SigKill);
        await AssertAllKindsAsync(second.Redis!);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Into_Cassandra_it_takes_what_the_table_can_hold_and_out_of_it_sessions_come_when_used()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync(["HSET aspnet data d sldexp -1 absexp -1", "SET other in", "HSET cart a 1", .. s_allKinds]);
        await using var cluster = await ClusterOnSockets.StartAsync(16);
        await using var cassandra = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, Settings(redis.Address));
        await cassandra.Redis!.AskAsync("EXPIRE string 6000");

        var output = await cassandra.FinishAsync();
        await redis.Address.AskAsync("FLUSHALL");

        Assert.Equal(Bulk("2"), await cassandra.Redis!.AskAsync("SELECT 2", "HGET hash b"));
        Assert.Equal(Bulk("inf"), await cassandra.Redis!.AskAsync("SELECT 2", "ZSCORE zset x"));
        Assert.Contains("1 key of database 0: Kask's table on Cassandra cannot serve the type hash", output);
        Assert.Contains(
            "1 key of database 0: Kask's table on Cassandra cannot serve a key that is empty, has a NUL or is not UTF-8",
            output
        );
        Assert.InRange(await cassandra.Redis!.AskNumberAsync("TTL string"), 5001, 6001);
        Assert.Equal($"*1\r\n{Bulk("d")}", await cassandra.Redis!.AskAsync("HMGET aspnet data"));

        using TemporaryFolder folder = new();
        await using var embedded = await StartEmbeddedAsync(folder, cassandra.Redis);
        await embedded.Redis!.AskAsync("SET fresh in EX 5000", "DEL other");
        Assert.Equal(
            (Bulk("in"), Null),
            (await cassandra.Redis!.AskAsync("GET fresh"), await cassandra.Redis!.AskAsync("GET other"))
        );

        var (exitCode, waiting) = await embedded.RunAsync("move", "finish");
        Assert.Equal(75, exitCode);
        Assert.Contains("can neither list nor count its sessions", waiting);
        Assert.Equal(Bulk("in"), await embedded.Redis!.AskAsync("GET fresh"));

        Assert.Equal(1, (await embedded.RunAsync("move", "abandon")).ExitCode);
        Assert.Contains("was ended early", (await embedded.RunAsync("move", "abandon", "--yes")).Output);
        Assert.Equal(
            (Bulk("in"), Null),
            (await embedded.Redis!.AskAsync("GET fresh"), await embedded.Redis!.AskAsync("GET string"))
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_Cassandra_a_copy_undoes_no_write_and_no_delete_that_it_does_not_know_of()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("SET written old", "SET deleted old", "SET untouched old");
        await using var cluster = await ClusterOnSockets.StartAsync(16);
        await using var holdfast = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, Settings(redis.Address));
        await using (var client = cluster.OpenStore())
        {
            // These leave no marks, as when they run between the copy's look at the mark and its write.
            await Eventually.TrueAsync(async () => (await client.CheckHealthAsync(default)).IsHealthy, "a connection");
            Assert.Equal(
                WriteResult.Ok,
                await client.SetAsync(new("written"u8.ToArray()), new("new"u8.ToArray()), default, default)
            );
            Assert.Equal(WriteResult.Ok, await client.DeleteAsync(new("deleted"u8.ToArray()), default));
        }

        await holdfast.FinishAsync();

        Assert.Equal(Bulk("old"), await holdfast.Redis!.AskAsync("GET untouched"));
        Assert.Equal(Bulk("new"), await holdfast.Redis!.AskAsync("GET written"));
        Assert.Equal(Null, await holdfast.Redis!.AskAsync("GET deleted"));
    }

    private static async Task AssertAllKindsAsync(Uri store)
    {
        Assert.Equal($"*3\r\n{Bulk("in")}{Bulk("in")}{Bulk("bytes")}", await store.AskAsync("MGET string endless \u00ff\0"));
        Assert.Equal($"*4\r\n{Bulk("a")}{Bulk("1")}{Bulk("b")}{Bulk("2")}", await store.AskAsync("SELECT 2", "HGETALL hash"));
        Assert.Equal($"*1\r\n{Bulk("x")}", await store.AskAsync("SELECT 2", "SMEMBERS set"));
        Assert.Equal($"*3\r\n{Bulk("x")}{Bulk("y")}{Bulk("x")}", await store.AskAsync("SELECT 2", "LRANGE list 0 -1"));
        Assert.Equal(
            $"*4\r\n{Bulk("y")}{Bulk("0.10000000000000001")}{Bulk("x")}{Bulk("inf")}",
            await store.AskAsync("SELECT 2", "ZRANGE zset 0 -1 WITHSCORES")
        );
        Assert.InRange(await store.AskNumberAsync("TTL string"), 4000, 5000);
        Assert.InRange(await store.AskNumberAsync("SELECT 2", "TTL hash"), 4000, 5000);
        Assert.Equal(-1, await store.AskNumberAsync("TTL endless"));
        Assert.Equal((3, 4), (await store.AskNumberAsync("DBSIZE"), await store.AskNumberAsync("SELECT 2", "DBSIZE")));
    }
}

using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>Collections in pages move in, on and out, while each login changes them.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class LargeCollectionMoveTests : IDisposable
{
    private static readonly (string, string) s_tinyPages = ("HOLDFAST__REDIS__PAGE_BYTES", "4");

    /// <summary>K is one of two keys, M a member, N a small number, I an index, and B an end of a range.</summary>
    private static readonly string[] s_shapes =
    [
        "HSET K M N M N|HDEL K M M|HMGET K M M|HLEN K|HINCRBY K M N|HSETNX K M N|HKEYS K|HVALS K|HRANDFIELD K I",
        "SADD K M M|SREM K M M|SCARD K|SMISMEMBER K M M|SMEMBERS K|SMOVE K K M|SINTER K K|SRANDMEMBER K I|SSCAN K 0 COUNT 1000",
        "ZADD K N M N M|ZREM K M M|ZINCRBY K N M|ZRANK K M|ZREVRANK K M|ZRANGE K I I WITHSCORES|ZCOUNT K B B|ZPOPMIN K 2|ZPOPMAX K|"
            + "ZREVRANGEBYSCORE K B B LIMIT 1 N|ZREMRANGEBYSCORE K B B|ZREMRANGEBYRANK K I I|ZSCAN K 0 COUNT 1000|ZRANDMEMBER K I",
        "ZADD K 0 M 0 M|ZREM K M|ZRANGEBYLEX K (m1 [m5|ZLEXCOUNT K [m3 +|ZREVRANGEBYLEX K (m7 - LIMIT 0 N|ZRANK K M",
        "RPUSH K M M|LPUSH K M|LPOP K N|RPOP K|LRANGE K I I|LSET K I M|LINSERT K AFTER M M|LREM K I M|LTRIM K N I|RPOPLPUSH K K|"
            + "LPOS K M RANK -1 COUNT 0|LINDEX K I|LLEN K",
    ];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(64, 600, 10)]
    [InlineData(4096, 4_300, 2_000)] // beyond 8 MiB
    public async Task Indexes_move_in_and_on_to_PostgreSQL_and_out(int pageBytes, int sessions, int idBytes)
    {
        (string, string)[] settings = [("HOLDFAST__REDIS__PAGE_BYTES", $"{pageBytes}"), MovesOut.Listing(_folder)];
        IndexedSite site = new(sessions, idBytes);
        using var first = await RealRedis.StartAsync();
        await site.FillAsync(first.Address);
        var (exitCode, output) = await CheckAsync($"redis://{first.Address.Authority}", settings);
        Assert.True(exitCode == 0, output);

        await using var embedded = await StartEmbeddedAsync(_folder, first.Address, settings);
        await site.UseDuringAsync(() => Task.CompletedTask, first.Address, embedded.Redis!);
        await site.UseDuringAsync(embedded.FinishAsync, embedded.Redis!);

        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var one = await StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            [.. Settings(embedded.Redis), .. settings]
        );
        await using var other = await StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            [.. Settings(embedded.Redis), .. settings]
        );
        await PeerTests.UntilStatesAsync(one, "Serving", "Serving");
        await one.FinishAsync(); // without requests, the pages come sealed
        await site.CheckAsync(other.Redis!);

        using var last = await RealRedis.StartAsync();
        await site.UseDuringAsync(
            async () =>
            {
                await one.MoveOutAsync(last);
                await last.Address.UntilReplyAsync(":4\r\n", "EXISTS h s z l");
                Assert.InRange(await last.Address.AskNumberAsync("ZCARD z"), sessions, long.MaxValue);
                await one.FinishAsync();
            },
            one.Redis!,
            other.Redis!
        );
        await site.CheckAsync(last.Address);
        Assert.Equal(4, await last.Address.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    public async Task The_hand_over_keeps_a_current_mirror_and_replaces_an_outdated_one()
    {
        await using var holdfast = await StartEmbeddedAsync(
            _folder,
            from: null,
            s_tinyPages,
            MovesOut.Listing(_folder),
            HoldfastProcess.LongMoveTimeout
        );
        await new IndexedSite(100, 8).FillAsync(holdfast.Redis!);
        using var redis = await RealRedis.StartAsync();
        await holdfast.MoveOutAsync(redis);
        await redis.Address.UntilReplyAsync(":4\r\n", "EXISTS h s z l");

        // The list cannot be copied again, and the set not before the switch.
        await redis.Address.AskAsync("ACL SETUSER default -rpush -sadd", "ZADD z 1 foreign");
        await holdfast.Redis!.AskAsync("SREM s 00000001", "EXPIRE l 5000");
        await holdfast.MoveAsync(75, "finish", "--wait", "0s");
        await redis.Address.AskAsync("ACL SETUSER default +sadd");
        await holdfast.FinishAsync();

        Assert.Equal((99, 100), (await redis.Address.AskNumberAsync("SCARD s"), await redis.Address.AskNumberAsync("LLEN l")));
        Assert.InRange(await redis.Address.AskNumberAsync("TTL l"), 4000, 5001);
        Assert.Equal(100, await redis.Address.AskNumberAsync("ZCARD z"));
    }

    [Fact]
    public async Task The_mirror_follows_and_an_unlisted_index_is_handed_over_once()
    {
        await using var holdfast = await StartEmbeddedAsync(_folder, from: null, s_tinyPages, HoldfastProcess.LongMoveTimeout);
        await new IndexedSite(100, 8).FillAsync(holdfast.Redis!);
        using var redis = await RealRedis.StartAsync();
        await holdfast.MoveOutAsync(redis);
        await holdfast.Redis!.AskAsync("SREM s 00000001", "HLEN h");
        await redis.Address.UntilReplyAsync(":99\r\n", "SCARD s");
        await redis.Address.UntilReplyAsync(":100\r\n", "HLEN h");
        await holdfast.Redis!.AskAsync("DEL h", "SREM s 00000002");
        await redis.Address.UntilReplyAsync(":0\r\n", "EXISTS h");
        await holdfast.MoveAsync(75, "finish", "--wait", "0s");

        Assert.Equal(98, await holdfast.Redis!.AskNumberAsync("SCARD s"));
        Assert.Equal(100, await holdfast.Redis!.AskNumberAsync("ZCARD z"));
        await redis.Address.AskAsync("ZREM z 00000001", "DEL s");
        Assert.Equal(99, await holdfast.Redis!.AskNumberAsync("ZCARD z"));
        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync("SCARD s"));
    }

    [Fact]
    public async Task An_explicit_limit_stops_growth_and_loses_no_collection()
    {
        var limit = ("HOLDFAST__LIMITS__MAX_VALUE_BYTES", "1204");
        using var redis = await RealRedis.StartAsync();
        await new IndexedSite(100, 8).FillAsync(redis.Address);

        await using var holdfast = await StartEmbeddedAsync(_folder, redis.Address, s_tinyPages, limit);

        Assert.Contains("limits.max_value_bytes", await holdfast.Redis!.AskAsync("SADD s one-more"));
        Assert.Equal(1, await holdfast.Redis!.AskNumberAsync("ZREM z 00000001"));
        Assert.DoesNotContain("could not take", await holdfast.FinishAsync());
        Assert.Equal(98, await holdfast.Redis!.AskNumberAsync("ZREM z 00000002", "ZCARD z"));
        Assert.Contains("limits.max_value_bytes", await holdfast.Redis!.AskAsync("ZADD z 1 one-more"));
    }

    [Fact]
    public async Task Forwarded_commands_cost_their_items_and_stay_atomic()
    {
        using var redis = await RealRedis.StartAsync();
        await new IndexedSite(2_000, 8).FillAsync(redis.Address);
        await using var holdfast = await StartEmbeddedAsync(_folder, redis.Address, Logout.FinalLogout.For("h"));

        await Task.WhenAll(
            new[] { redis.Address, holdfast.Redis!, holdfast.Redis! }.Select(server =>
                server.AskAsync([.. Enumerable.Repeat("EVAL redis.call('HINCRBY','h','n',1)redis.call('SPOP','s') 2 h s", 50)])
            )
        );
        Assert.Equal(Bulk("150"), await redis.Address.AskAsync("HGET h n"));
        Assert.Equal(1_850, await redis.Address.AskNumberAsync("SCARD s"));
        Assert.DoesNotMatch("hgetall|smembers", await redis.Address.AskAsync("INFO commandstats"));

        await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.AskAsync("WATCH", "h");
        await redis.Address.AskAsync("HSET h n 0");
        Assert.Equal(
            "*-1\r\n",
            await IndexedSite.RunAsync(
                client,
                [
                    ["HSET", "h", "n", "1"],
                ]
            )
        );
        await client.AskAsync("WATCH", "h");
        Assert.Equal(
            "*1\r\n:0\r\n",
            await IndexedSite.RunAsync(
                client,
                [
                    ["HSET", "h", "n", "1"],
                ]
            )
        );

        await holdfast.Redis!.AskAsync("DEL h", "HSET h late 1");
        Assert.Equal(0, await redis.Address.AskNumberAsync("EXISTS h"));

        // A scan that has begun in the old store misses nothing in the new one.
        var cursor = (await holdfast.Redis!.AskAsync("SSCAN s 0")).Split("\r\n")[2];
        await holdfast.FinishAsync();
        Assert.Equal(1_850, WireReply.Parse(await holdfast.Redis!.AskAsync($"SSCAN s {cursor} COUNT 5000")).Items[1].Number);
    }

    [Fact]
    public async Task Random_forwarded_transactions_are_answered_as_by_Redis()
    {
        using var old = await RealRedis.StartAsync();
        using var twin = await RealRedis.StartAsync();
        await using var holdfast = await StartEmbeddedAsync(_folder, old.Address, s_tinyPages);
        await using var ours = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using var theirs = await RedisSocket.ConnectAsync(twin.Address);
        Random random = new(TestRun.Seed);
        foreach (var shapes in s_shapes.Select(text => $"{text}|RENAME K c,RENAME K K,RENAME c K|COPY K K REPLACE".Split('|')))
        {
            await CompareAsync(["DEL a b c"]);
            for (var round = 0; round < TestRun.Count(100, whenLong: 100, whenSoak: 1_000); round++)
            {
                await CompareAsync([.. Enumerable.Repeat(shapes[0], 4)]);
                await CompareAsync(random.GetItems(shapes, random.Next(1, 12)));
            }
        }

        async Task CompareAsync(string[] shapes)
        {
            string[][] commands =
            [
                .. shapes.SelectMany(shape => shape.Split(',')).Select(shape => Array.ConvertAll(shape.Split(' '), Fill)),
            ];
            var (found, wanted) = (await IndexedSite.RunAsync(ours, commands), await IndexedSite.RunAsync(theirs, commands));
            string[] rules = [.. commands.Select(command => command[0] is "HKEYS" or "HVALS" ? "SMEMBERS" : command[0])];
            Assert.True(
                ReplyRules.AreSame("EXEC", WireReply.Parse(found), WireReply.Parse(wanted), rules, default),
                $"{TestRun.Replay}\n{string.Join("; ", commands.Select(words => string.Join(' ', words)))}\n{found.ReplaceLineEndings(" ")}\n{wanted.ReplaceLineEndings(" ")}"
            );
        }

        string Fill(string word) =>
            word switch
            {
                "K" => random.Next(3) == 0 ? "b" : "a",
                "M" => $"m{random.Next(16)}",
                "N" => $"{random.Next(6)}",
                "I" => $"{random.Next(-8, 12)}",
                "B" => random.GetItems(["-inf", "1", "(1", "2", "(3", "4", "+inf"], 1)[0],
                _ => word,
            };
    }
}

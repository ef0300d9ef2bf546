using StackExchange.Redis;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>A site with an index of its sessions in each type of collection. Each login and logout changes all of them.</summary>
internal sealed class IndexedSite(int idleSessions, int idBytes)
{
    private readonly HashSet<int> _live = [.. Enumerable.Range(0, idleSessions)];
    private int _logins;

    public async Task FillAsync(Uri store)
    {
        await using var client = await RedisSocket.ConnectAsync(store);
        foreach (var some in _live.Order().Chunk(500))
        {
            await RunAsync(client, Logins(some));
        }

        await store.AskAsync("EXPIRE z 90000");
    }

    /// <summary>Two users on each server log in and out until a step has ended. No command may fail.</summary>
    public async Task UseDuringAsync(Func<Task> step, params Uri[] servers)
    {
        var running = step();
        await Task.WhenAll([running, .. servers.Concat(servers).Select(UseAsync)]);

        async Task UseAsync(Uri server)
        {
            await using var client = await RedisSocket.ConnectAsync(server);
            for (var roundsAfter = 0; roundsAfter < 10; roundsAfter += running.IsCompleted ? 1 : 0)
            {
                var stays = idleSessions + Interlocked.Add(ref _logins, 2);
                var leaves = IdOf(stays - 1);
                Assert.StartsWith("*4\r\n:2\r\n:2\r\n:2\r\n:", await RunAsync(client, Logins(stays - 1, stays)));
                Assert.Equal(
                    "*4\r\n:1\r\n:1\r\n:1\r\n:1\r\n",
                    await RunAsync(
                        client,
                        [
                            ["HDEL", "h", leaves],
                            ["SREM", "s", leaves],
                            ["ZREM", "z", leaves],
                            ["LREM", "l", "-1", leaves],
                        ]
                    )
                );
                lock (_live)
                {
                    _live.Add(stays);
                }

                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            }
        }
    }

    public async Task CheckAsync(Uri store)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync(
            $"{store.Authority},connectTimeout=300000,asyncTimeout=300000"
        );
        var ids = _live.Order().Select(IdOf).ToList();
        Assert.Equal(ids, await ReadAsync("ZRANGE z 0 -1"));
        Assert.Equal(ids.Take(idleSessions), await ReadAsync($"LRANGE l 0 {idleSessions - 1}"));
        foreach (var command in new[] { "HKEYS h", "SMEMBERS s", "LRANGE l 0 -1" })
        {
            Assert.Equal(ids, (await ReadAsync(command)).Order(StringComparer.Ordinal));
        }

        Assert.Equal(Bulk("7"), await store.AskAsync($"HGET h {IdOf(7)}"));
        Assert.Equal(Bulk("7.5"), await store.AskAsync($"ZSCORE z {IdOf(7)}"));
        Assert.InRange(await store.AskNumberAsync("TTL z"), 80_000, 90_000);
        Assert.Equal(-1, await store.AskNumberAsync("TTL h"));

        async Task<IEnumerable<string>> ReadAsync(string command) =>
            (string[])
                (await client.GetDatabase().ExecuteAsync(command.Split(' ')[0], command.Split(' ')[1..].ToArray<object>()))!;
    }

    /// <summary>Returns the reply to EXEC.</summary>
    public static async Task<string> RunAsync(RedisSocket client, string[][] commands)
    {
        await client.SendAsync(string.Concat(commands.Prepend(["MULTI"]).Append(["EXEC"]).Select(RedisSocket.Encode)));
        for (var replies = 0; replies <= commands.Length; replies++)
        {
            Assert.StartsWith("+", await client.ReadReplyAsync());
        }

        return await client.ReadReplyAsync();
    }

    private string IdOf(int number) => $"{number:D8}".PadRight(idBytes, 'x');

    private string[][] Logins(params int[] numbers) =>
        [
            ["HSET", "h", .. numbers.SelectMany(number => new[] { IdOf(number), $"{number}" })],
            ["SADD", "s", .. numbers.Select(IdOf)],
            ["ZADD", "z", .. numbers.SelectMany(number => new[] { $"{number}.5", IdOf(number) })],
            ["RPUSH", "l", .. numbers.Select(IdOf)],
        ];
}

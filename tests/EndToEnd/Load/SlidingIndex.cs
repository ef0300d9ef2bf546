using Holdfast.Acceptance.History;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Load;

/// <summary>
/// A list, a set, a hash and a sorted set that all have the last values of one counter. Each step adds the next value and removes the
/// oldest, so tiny pages split and merge all the time. The counter alone says what each collection must have. Thread-safe.
/// </summary>
internal sealed class SlidingIndex(string name) : IWorkload
{
    /// <summary>Each tree then has three levels or more.</summary>
    private const int Items = 80;

    /// <summary>Now and then, a rename moves the pages to another owner, and a copy leaves the old ones to the sweeper.</summary>
    private static readonly string s_script = $"""
        local counter, list, set, hash, zset, spare = unpack(KEYS)
        for _ = 1, ARGV[1] do
          local new = redis.call('INCR', counter)
          redis.call('SADD', set, new)
          redis.call('HSET', hash, new, new)
          redis.call('ZADD', zset, new, new)
          if redis.call('RPUSH', list, new) > {Items} then
            local old = redis.call('LPOP', list)
            redis.call('SREM', set, old)
            redis.call('HDEL', hash, old)
            redis.call('ZPOPMIN', zset)
          end
          if new % 23 == 0 then
            redis.call('RENAME', KEYS[2 + new % 4], spare)
            redis.call('COPY', spare, KEYS[2 + new % 4])
          end
        end
        return redis.call('GET', counter)
        """.Replace(' ', '\n');

    private long _sent;
    private long _acknowledged;

    public long Acknowledged => Interlocked.Read(ref _acknowledged);

    public Task BeginAsync(HistoryClient client) => Eventually.TrueAsync(() => TryAddAsync(client, Items), "the first items");

    public Task StepAsync(HistoryClient client) =>
        client.Random.Next(8) == 0 ? CheckAsync(client) : TryAddAsync(client, client.Random.Next(1, 4));

    public Task CheckAsync(HistoryClient client) => CheckAsync(client, Acknowledged);

    /// <summary>Adds items until the server is killed.</summary>
    public async Task RunAsync(Uri server)
    {
        await using var client = await RedisSocket.ConnectAsync(server);
        try
        {
            while (true)
            {
                await TransactAsync(client);
            }
        }
        catch (IOException)
        {
            // The server was killed.
        }
    }

    /// <param name="durable">So many steps must have survived.</param>
    public async Task CheckAsync(Uri server, long durable)
    {
        await using HistoryClient client = new([server], new(TestRun.Seed), hasProxy: false);
        await CheckAsync(client, durable);
    }

    private static IEnumerable<long> NumbersIn(WireReply array) => array.Items.Select(NumberIn);

    private static long NumberIn(WireReply text) => HistoryClient.NumberIn(text.Head.TrimEnd());

    private async Task<bool> TryAddAsync(HistoryClient client, int count)
    {
        Interlocked.Add(ref _sent, count);
        var replies = await client.TryAsync(
            $"EVAL {s_script} 6 {name} {name}:list {name}:set {name}:hash {name}:zset {name}:spare {count}"
        );
        if (replies is null)
        {
            return false;
        }

        Interlocked.Add(ref _acknowledged, count);
        return true;
    }

    /// <summary>Unlike a script, a transaction has no time limit. The last commit of a killed server may still arrive, so it watches.</summary>
    private async Task TransactAsync(RedisSocket client)
    {
        var counted = (await client.PipelineAsync($"WATCH {name}", $"GET {name}"))[1];
        var (first, count) = counted == "$-1" ? (1, Items) : (HistoryClient.NumberIn(counted) + 1, 1);
        Interlocked.Add(ref _sent, count);
        var replies = await client.PipelineAsync([
            "MULTI",
            .. Enumerable.Sequence(first, first + count - 1, 1).SelectMany(StepTo),
            "EXEC",
        ]);
        Assert.StartsWith("*", replies[^1], StringComparison.Ordinal);
        Interlocked.Add(ref _acknowledged, replies[^1] == "*-1" ? 0 : count);

        string[] StepTo(long next) =>
            [
                $"INCR {name}",
                $"SADD {name}:set {next}",
                $"SREM {name}:set {next - Items}",
                $"HSET {name}:hash {next} {next}",
                $"HDEL {name}:hash {next - Items}",
                $"ZADD {name}:zset {next} {next}",
                $"ZREMRANGEBYSCORE {name}:zset -inf {next - Items}",
                $"RPUSH {name}:list {next}",
                $"LTRIM {name}:list -{Items} -1",
            ];
    }

    private async Task CheckAsync(HistoryClient client, long durable)
    {
        var replies = await client.AskAsync(
            "MULTI",
            $"GET {name}",
            $"LRANGE {name}:list 0 -1",
            $"ZRANGE {name}:zset 0 -1",
            $"ZSCAN {name}:zset 0 COUNT 1000",
            $"SMEMBERS {name}:set",
            $"HVALS {name}:hash",
            "EXEC"
        );
        var read = WireReply.Parse(replies[^1] + "\r\n").Items;
        var counted = NumberIn(read[0]);
        Assert.InRange(counted, durable, Interlocked.Read(ref _sent));
        IEnumerable<long>[] collections =
        [
            NumbersIn(read[1]),
            NumbersIn(read[2]),
            NumbersIn(read[3].Items[1]).Distinct().Order(),
            NumbersIn(read[4]).Order(),
            NumbersIn(read[5]).Order(),
        ];
        Assert.All(collections, items => Assert.Equal(Enumerable.Sequence(counted - Items + 1, counted, 1), items));
    }
}

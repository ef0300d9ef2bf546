using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;
using static Holdfast.Acceptance.Move.MovesOut;

namespace Holdfast.Acceptance.Move;

/// <summary>An operator runs <c>move out</c> a second time: after a refusal, or because Redis has another address.</summary>
public sealed class NewTargetTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task After_the_finish_Redis_can_restart_at_another_address(bool isDone)
    {
        await using var holdfast = await StartAsync(isDone ? [Listing(_folder)] : []);
        await holdfast.Redis!.AskAsync("MSET ada in bob in idle in");
        using (var first = await RealRedis.StartAsync("--dir", _folder.Path))
        {
            await holdfast.MoveOutAsync(first);
            await holdfast.MoveAsync(isDone ? 0 : 75, "finish");
            await holdfast.Redis!.AskAsync("SET ada changed", "DEL bob");
            await first.Address.AskAsync("SAVE");
            using var clone = await RealRedis.StartAsync("--dir", _folder.Path);
            Assert.Contains("is another Redis", await holdfast.MoveOutAsync(clone, exitCode: 1));
            await first.Address.AskAsync("CONFIG SET requirepass another");
            Assert.Contains("still runs", await holdfast.MoveOutAsync(clone, exitCode: 1));
        }

        using var second = await RealRedis.StartAsync("--dir", _folder.Path);
        Assert.Contains("older snapshot", await holdfast.MoveOutAsync(second));

        Assert.Equal($"*3\r\n{Bulk("changed")}{Null}{Bulk("in")}", await holdfast.Redis!.AskAsync("MGET ada bob idle"));
        Assert.Contains("is done", await holdfast.FinishAsync());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_Redis_that_is_gone_for_good_is_replaced_only_on_demand()
    {
        await using var holdfast = await StartAsync();
        await holdfast.Redis!.AskAsync("SET idle in");
        using var empty = await RealRedis.StartAsync();
        using (var first = await RealRedis.StartAsync())
        {
            await holdfast.MoveOutAsync(first);
            await holdfast.MoveAsync(75, "finish");
        }

        Assert.Contains("with the new URL", await holdfast.MoveAsync(1, "abandon", "--yes"));
        Assert.Contains("add --replace", await holdfast.MoveOutAsync(empty, exitCode: 1));
        await holdfast.MoveAsync(0, "out", $"redis://{empty.Address.Authority}", "--replace");

        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("SET ada in", "GET ada"));
        Assert.Contains("ended early", await holdfast.MoveAsync(0, "abandon", "--yes"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_move_that_a_full_disk_refuses_blocks_no_later_one()
    {
        using var redis = await RealRedis.StartAsync();
        await using (var earlier = await StartAsync(Listing(_folder)))
        {
            await earlier.Redis!.AskAsync("SET ada in");
        }

        await using (
            var full = await StartAsync(Listing(_folder), ("HOLDFAST__STORAGE__EMBEDDED__MIN_FREE_BYTES", $"{1L << 50}"))
        )
        {
            await full.MoveOutAsync(redis, exitCode: 1);
            Assert.Equal(0, await redis.Address.AskNumberAsync("DBSIZE"));
        }

        await redis.Address.AskAsync("ZADD holdfast:move-out:0123456789abcdef inf open"); // as version 0.5 left it
        await using var holdfast = await StartAsync(Listing(_folder));
        await holdfast.MoveOutAsync(redis);
        await holdfast.FinishAsync();
        Assert.Equal($"*1\r\n{Bulk("ada")}", await redis.Address.AskAsync("KEYS *"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task No_subscriber_stays_with_a_replaced_Redis()
    {
        await using var holdfast = await StartAsync();
        using var first = await RealRedis.StartAsync();
        using var second = await RealRedis.StartAsync();
        await holdfast.MoveOutAsync(first);
        await holdfast.FinishAsync();
        await using var subscriber = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await subscriber.SubscribeAsync("SUBSCRIBE news");

        await holdfast.MoveAsync(0, "out", $"redis://{second.Address.Authority}", "--replace");

        Assert.True(await subscriber.IsClosedAsync());
    }

    private Task<HoldfastProcess> StartAsync(params (string, string)[] more) =>
        StartEmbeddedAsync(_folder, from: null, [HoldfastProcess.LongMoveTimeout, .. more]);
}

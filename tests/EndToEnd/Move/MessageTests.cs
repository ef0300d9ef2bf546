using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>While a move forwards, the servers on the old Redis and those on Holdfast hear each other.</summary>
public sealed class MessageTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Messages_and_key_events_reach_both_sides_once_and_go_on_after_the_finish()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("CONFIG SET requirepass old-secret");
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address, ("HOLDFAST__MOVE__PASSWORD", "old-secret"));
        await using var oldSide = await RedisSocket.ConnectAsync(redis.Address);
        await using var oldListener = await RedisSocket.ConnectAsync(redis.Address);
        await using var newSide = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await using var newListener = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await Task.WhenAll(oldSide.TellAsync("AUTH old-secret"), oldListener.TellAsync("AUTH old-secret"));
        Assert.Equal("+OK", await newSide.TellAsync("CONFIG SET notify-keyspace-events Eg"));
        foreach (var listener in (RedisSocket[])[oldListener, newListener])
        {
            await listener.SubscribeAsync("SUBSCRIBE news __keyevent@0__:del");
            await listener.SubscribeAsync("PSUBSCRIBE logout:*");
        }

        foreach (var (side, name) in new[] { (oldSide, "old"), (newSide, "new") })
        {
            Assert.Equal(":2", await side.TellAsync($"PUBLISH news {name}"));
            Assert.Equal("news :2", await side.TellAsync("PUBSUB NUMSUB news"));

            // Neither a rename nor an edit of a collection is a delete.
            await side.PipelineAsync("HSET before a 1", "RENAME before h");
            await side.PipelineAsync($"PUBLISH logout:kim {name}", "HSET h a 1 b 2", "HDEL h a", "SADD s a b", "SREM s a");
            await side.PipelineAsync("RPUSH l a b", "LPOP l", $"SET {name} v", $"DEL {name} h s l");
            string[] deleted = [.. $"{name} h s l".Split(' ').Select(key => $"message __keyevent@0__:del {key}")];
            await oldListener.AssertHearsAsync([$"message news {name}", $"pmessage logout:* logout:kim {name}", .. deleted]);
            await newListener.AssertHearsAsync([$"message news {name}", $"pmessage logout:* logout:kim {name}", .. deleted]);
        }

        // Only the events that remain after the move come through.
        await newListener.SubscribeAsync("SUBSCRIBE __keyevent@0__:expire");
        await oldSide.PipelineAsync("SET lasting v EX 5000", "PUBLISH news only");
        await newListener.AssertHearsAsync("message news only");

        await holdfast.FinishAsync();

        await oldSide.PipelineAsync("SET stale v", "DEL stale", "PUBLISH news late");
        await newListener.AssertHearsAsync("message news late");
        await newSide.PipelineAsync("SET fresh v", "DEL fresh", "PUBLISH news after");
        await newListener.AssertHearsAsync("message __keyevent@0__:del fresh", "message news after");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_subscriber_is_disconnected_when_it_loses_the_old_store_or_may_not_subscribe_there()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address);
        await using var first = await holdfast.Redis!.SubscribeAsync("SUBSCRIBE secret-news");

        await redis.Address.AskAsync("ACL SETUSER default resetchannels");
        Assert.Equal(0, await first.HearUntilClosedAsync());

        await using var second = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await second.SendAsync("SUBSCRIBE secret-news\r\n");
        await second.HearUntilClosedAsync();
        await Eventually.TrueAsync(() => holdfast.Output.Contains("the error NOPERM", StringComparison.Ordinal), "the reason");
        Assert.DoesNotContain("secret", holdfast.Output, StringComparison.Ordinal);
    }
}

using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Large commands and slow clients. Each test runs at an instance and at its proxy, with the same expectations.</summary>
public sealed class LimitTests
{
    private const int MaxValueBytes = 200 * 1024;

    /// <summary>The grace of ten seconds, and the time for the largest value at the slowest rate.</summary>
    private const int SlowSeconds = 12;

    private static readonly string s_largest = new('x', MaxValueBytes);
    private static readonly string s_counter = new('c', 1000);

    [Fact]
    public void A_value_beyond_the_limit_of_the_instance_gets_its_error_and_the_connection_stays() =>
        AtBoth(
            async (_, connect) =>
            {
                RedisSocket redis = new(connect());

                var refusal = await redis.AskAsync("SET", "a", s_largest + s_largest);

                await redis.ExpectAsync("EXISTS a -> :0", $"SET a {s_largest} -> +OK", "DEL a -> :1");
                Assert.Contains("max_value_bytes", refusal, StringComparison.Ordinal);
                return refusal;
            }
        );

    [Fact]
    public void A_client_that_stops_within_a_large_command_is_disconnected_and_its_memory_is_free_again() =>
        AtBoth(
            async (site, connect) =>
            {
                RedisSocket slow = new(connect()),
                    other = new(connect());
                var (half, began) = (RedisSocket.Encode("SET", "a", s_largest)[..^100], site.Now);
                await slow.SendAsync(half);
                await site.PassAsync(1);

                var refusal = await other.AskAsync("SET", "b", s_largest);
                await other.ExpectAsync("SET small 1 -> +OK");

                Assert.Contains("max_buffered_bytes", refusal, StringComparison.Ordinal);
                Assert.True(await slow.IsClosedAsync());
                Assert.InRange((site.Now - began).TotalSeconds, SlowSeconds, SlowSeconds + 0.1);
                await other.ExpectAsync($"SET b {s_largest} -> +OK", "EXISTS a -> :0");
                return refusal;
            }
        );

    [Fact]
    public void A_reply_that_can_never_fit_is_not_told_to_try_again_and_the_connection_stays() =>
        AtBoth((_, connect) => AskForTooMuchAsync(new(connect())));

    [Fact]
    public void A_proxy_that_is_too_small_for_a_reply_names_its_limit_and_blames_no_instance() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync(options => options.Limits.MaxBufferedBytes = 3 * MaxValueBytes / 2);

            await AskForTooMuchAsync(new(proxy.Open()));

            Assert.Contains("beyond limits.max_buffered_bytes", site.Log, StringComparison.Ordinal);
            Assert.DoesNotContain("no instance could serve it", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void A_client_that_reads_no_reply_is_disconnected_and_holds_up_no_other() =>
        AtBoth(
            async (site, connect) =>
            {
                var (stream, other) = (connect(), new RedisSocket(connect()));
                (stream.IsFull, var began) = (true, site.Now);

                await new RedisSocket(stream).SendAsync(RedisSocket.Encode("ECHO", s_largest));
                await site.PassAsync(1);
                await other.ExpectAsync("SET small 1 -> +OK");

                await site.UntilAsync(() => stream.HasPeerClosed);
                Assert.InRange((site.Now - began).TotalSeconds, SlowSeconds, SlowSeconds + 0.1);
                Assert.Contains("it had stopped reading", site.Log.Split('\n')[^1], StringComparison.Ordinal);
                return await other.AskAsync("GET", "small");
            }
        );

    [Fact]
    public void A_pipeline_that_is_sent_whole_before_any_reply_is_read_gets_all_replies() =>
        AtBoth(
            async (site, connect) =>
            {
                var redis = await SendBeforeReadingAsync(site, connect(), kibibytes: 100);

                for (var reply = 0; reply < 100; reply++)
                {
                    Assert.StartsWith(":", await redis.ReadReplyAsync(), StringComparison.Ordinal);
                }

                await redis.ExpectAsync($"GETDEL {s_counter} -> $3 100");
                return "";
            }
        );

    [Fact]
    public void Beyond_the_budget_such_a_pipeline_ends_with_an_error_at_the_first_command_that_has_not_run() =>
        AtBoth(
            async (site, connect) =>
            {
                var redis = await SendBeforeReadingAsync(site, connect(), kibibytes: 400);

                var (answered, reply) = (0, await redis.ReadReplyAsync());
                for (; reply[0] == ':'; reply = await redis.ReadReplyAsync())
                {
                    answered++;
                }

                Assert.StartsWith("-ERR the pipeline is too long", reply, StringComparison.Ordinal);
                Assert.True(await redis.IsClosedAsync());
                Assert.Contains("send shorter pipelines", site.Log.Split('\n')[^1], StringComparison.Ordinal);
                RedisSocket other = new(connect());
                await other.ExpectAsync($"DECRBY {s_counter} {answered} -> :0", $"SET b {s_largest} -> +OK");
                return reply;
            }
        );

    private static async Task<string> AskForTooMuchAsync(RedisSocket redis)
    {
        await redis.ExpectAsync($"SET a {s_largest} -> +OK", $"SET b {s_largest} -> +OK", "SET small 1 -> +OK");

        await redis.SendAsync(RedisSocket.Encode("MGET", "a", "b") + RedisSocket.Encode("GET", "small"));

        var refusal = await redis.ReadReplyAsync();
        Assert.StartsWith("-OOM the command needs more bytes than fit into", refusal, StringComparison.Ordinal);
        Assert.Equal("$1\r\n1\r\n", await redis.ReadReplyAsync());
        Assert.StartsWith($"${MaxValueBytes}", await redis.AskAsync("GET", "a"), StringComparison.Ordinal);
        return refusal;
    }

    /// <summary>Each command has about 1 KiB, and increments the counter.</summary>
    private static async Task<RedisSocket> SendBeforeReadingAsync(ProxySite site, SimulatedStream stream, int kibibytes)
    {
        RedisSocket redis = new(stream);
        stream.IsFull = true;
        await redis.SendAsync(string.Concat(Enumerable.Repeat(RedisSocket.Encode("INCR", s_counter), kibibytes)));
        await site.PassAsync(0.1);
        await site.UntilAsync(() => stream.IsDrained);
        stream.IsFull = false;
        return redis;
    }

    /// <param name="test">Gets the way to connect. It must return the same text at both.</param>
    private static void AtBoth(Func<ProxySite, Func<SimulatedStream>, Task<string>> test) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            const int Budget = 3 * MaxValueBytes / 2;
            var instance = site.AddInstance();
            (instance.Options.Redis.MaxValueBytes, instance.Options.Limits.MaxBufferedBytes) = (MaxValueBytes, Budget);
            var proxy = await site.StartAsync(options => options.Limits.MaxBufferedBytes = Budget);

            var atInstance = await test(site, () =>
            {
                var (client, served) = SimulatedStream.Connect(instance.Network);
                instance.Accept(served);
                return client;
            });

            Assert.Equal(atInstance, await test(site, proxy.Open));
        });
}

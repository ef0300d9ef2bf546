using Holdfast.Access;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>A client that sends the proxy's own commands to an instance.</summary>
public sealed class ProxyCommandTests
{
    private static readonly string s_hello = $"HELLO PROXY {new string('f', 32)} -> $";

    [Theory]
    [InlineData(long.MaxValue - 1)]
    [InlineData(long.MaxValue / 2)]
    public void A_window_in_the_far_future_blocks_neither_the_logout_nor_the_next_login(long after) =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            await site.StartAsync();
            await site.Instances[0]
                .Connect()
                .ExpectAsync(s_hello, $"PROXY WINDOW {after} {long.MaxValue} -> +OK", "SET a 1 -> +OK");

            await site.Instances[1].Connect().ExpectAsync("DEL a -> :1", "GET a -> $-1", "SET a 2 -> +OK", "GET a -> $1 2");

            Assert.Contains("Synchronize the clocks", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void A_link_that_was_closed_during_a_freeze_still_deletes_but_stores_nothing() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Start();
            await using (var link = instance.Connect())
            {
                await link.ExpectAsync(s_hello, "SET a 1 -> +OK");
                instance.Freeze();
                await link.SendAsync(RedisSocket.Encode("DEL", "a") + RedisSocket.Encode("SET", "b", new string('v', 100_000)));
            }

            await site.PassAsync(1);
            instance.Thaw();

            await site.PassAsync(1);
            await instance.Connect().ExpectAsync("EXISTS a b -> :0");
        });

    [Theory]
    [InlineData("delete", true, 1000)]
    [InlineData("delete", false, 1000)]
    [InlineData("write", true, 1000)]
    [InlineData("write", false, 1100)]
    public void A_caller_that_cannot_store_a_value_gets_a_limited_number_of_fences(string rights, bool isFull, int stored) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            using TemporaryFolder folder = new();
            var instance = site.AddInstance();
            string[] callers = [AccessList.Format("greedy", "one"u8, rights, []), AccessList.Format("site", "two"u8, rights, [])];
            instance.Options.AccessFile = folder.Write("access", string.Join('\n', callers));
            instance.Start();
            site.Entries.IsFull = isFull;
            var redis = instance.Connect();
            await redis.ExpectAsync(s_hello, "AUTH one -> +OK");

            var replies = await redis.PipelineAsync([.. Enumerable.Range(1, 1100).Select(name => $"PROXY FENCE {name:x32}")]);

            Assert.Equal(stored, replies.Count(reply => reply == "+OK"));
            Assert.Equal(stored < replies.Length, site.Log.Contains("fences", StringComparison.Ordinal));
            await redis.ExpectAsync("AUTH two -> +OK", $"PROXY FENCE {2000:x32} -> +OK");
        });
}

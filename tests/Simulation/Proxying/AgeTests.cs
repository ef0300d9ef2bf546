using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>A client does not notice that the proxy sends the age of its writes.</summary>
public sealed class AgeTests
{
    [Theory]
    [InlineData("PING", "INCR a,INCR a,GET a", ":1,:2,$1 2")]
    [InlineData("WATCH a,MULTI,INCR a", "INCR a,EXEC,GET a", "+QUEUED,*2 :1 :2,$1 2")]
    public void Commands_that_were_held_up_in_the_network_run_once_on_their_link(string before, string late, string replies) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.PipelineAsync(before.Split(','));
            var link = proxy.LastLink;
            var suffering = site.SufferAsync(site.Instances[0], Fault.LoseNetwork, TimeSpan.FromSeconds(1));

            var got = await redis.PipelineAsync(late.Split(','));

            Assert.Equal(replies, string.Join(',', got).ReplaceLineEndings(" "));
            Assert.Same(link, proxy.LastLink);
            await suffering;
        });

    [Fact]
    public void A_late_command_that_is_too_large_for_its_instance_gets_one_reply() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var strict = site.AddInstance();
            strict.Options.Redis.MaxValueBytes = 2048;
            var redis = (await site.StartAsync()).Connect();
            Assert.Same(strict, await site.InstanceOfAsync(redis));
            var suffering = site.SufferAsync(strict, Fault.LoseNetwork, TimeSpan.FromSeconds(0.1));

            await redis.ExpectAsync($"SET b {new string('x', 3000)} -> -", "INCR a -> :1", "GET a -> $1 1");
            await suffering;
        });
}

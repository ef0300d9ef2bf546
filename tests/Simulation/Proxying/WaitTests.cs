using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>WAIT through a proxy.</summary>
public sealed class WaitTests
{
    [Theory]
    [InlineData(StorageKind.Alone, 0)]
    [InlineData(StorageKind.Cassandra, 1)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_count_that_cannot_grow_comes_at_once(StorageKind kind, int count) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var (redis, began) = ((await site.StartAsync()).Connect(), site.Now);

            await redis.ExpectAsync(
                "SET a 1 -> +OK",
                $"WAIT 5 0 -> :{count}",
                "WAIT 1 -1 -> -ERR timeout is negative",
                "WAIT 1 x -> -ERR timeout is not",
                "WAIT x 1 -> -ERR value is not"
            );

            Assert.InRange((site.Now - began).TotalSeconds, 0, 1);
        });

    [Theory]
    [InlineData(5_000, 5)]
    [InlineData(0, 150)]
    [InlineData(long.MaxValue, 150)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_lagging_replica_costs_the_timeout_and_is_no_hang_of_the_instance(long timeout, int seconds) =>
        Run(
            async (site, redis, replicas) =>
            {
                var began = site.Now;

                Assert.Equal(["+OK", ":1"], await redis.PipelineAsync("SET a 1", $"WAIT 2 {timeout}"));

                Assert.InRange((site.Now - began).TotalSeconds, seconds, seconds + 0.2);
                Assert.Equal(1, replicas.Waits);
            }
        );

    [Fact]
    public void It_ends_when_the_replica_has_caught_up_and_never_blocks_a_transaction() =>
        Run(
            async (site, redis, replicas) =>
            {
                var began = site.Now;
                await redis.ExpectAsync("MULTI -> +OK", "WAIT 2 0 -> +QUEUED", "EXEC -> *1 :1");
                var waiting = redis.ExpectAsync("WAIT 2 0 -> :2");
                await site.PassAsync(1);
                replicas.Confirmed[1] = 10;
                await waiting;

                Assert.InRange((site.Now - began).TotalSeconds, 1, 1.5);
            }
        );

    [Theory]
    [InlineData("SET a 1 -> +OK")]
    [InlineData("DEL a -> :0")]
    public void The_replicas_of_a_new_primary_do_not_count_for_an_earlier_write(string write) =>
        Run(
            async (_, redis, replicas) =>
            {
                await redis.ExpectAsync(write);
                replicas.Primary = "second";

                await redis.ExpectAsync("WAIT 1 100 -> :0", "WAIT 1 100 -> :0", write, "WAIT 1 100 -> :1");
            }
        );

    private static void Run(Func<ProxySite, RedisSocket, Replicas, Task> test) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            Replicas replicas = new();
            site.Instances.ForEach(instance =>
                instance.Route.Capabilities = instance.Route.Capabilities with { Replicas = replicas }
            );
            await test(site, proxy.Connect(), replicas);
        });

    private sealed class Replicas : IReplicas
    {
        public string Primary { get; set; } = "first";

        public long[] Confirmed { get; } = [10, 9];

        public int Waits { get; private set; }

        public ValueTask<ReplicaCount> CountAsync(long? position, CancellationToken cancellationToken)
        {
            Waits += position is null ? 1 : 0;
            return new(ReplicaCount.Of(Primary, position ?? 10, Confirmed));
        }
    }
}

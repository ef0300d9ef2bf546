using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>Subscribers and publishers get what they get from Redis 7.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class MessageComparisonTests
{
    [Fact]
    public async Task The_embedded_store_passes_messages_as_Redis_does_also_through_the_proxy()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await Moves.StartEmbeddedAsync(folder, from: null);
        await using var proxy = await ProxyProcess.StartAsync([holdfast.Redis!], Waits.Longest);

        await new MessageComparison([holdfast.Redis!, proxy.Redis], redis.Address, TestRun.Seed).RunAsync(
            TestRun.Count(500, whenLong: 2_500, whenSoak: 10_000)
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Two_instances_on_PostgreSQL_pass_messages_as_one_Redis_does()
    {
        using var redis = await RealRedis.StartAsync();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var site = await MessagingSite.StartAsync(RealPostgres.UrlOf(postgres.Address));

        MessageComparison comparison = new([site.One, site.Other], redis.Address, TestRun.Seed)
        {
            SendsEventsAfterReplies = true,
        };
        await comparison.RunAsync(steps: 1500);
    }
}

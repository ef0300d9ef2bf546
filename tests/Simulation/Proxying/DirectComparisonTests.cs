using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>The same pages run through a proxy and on direct connections, side by side. The proxy must not do worse.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class DirectComparisonTests
{
    public enum Trouble
    {
        /// <summary>All instances lose the storage, and find it again one by one.</summary>
        StorageRestarts,

        /// <summary>One instance loses the storage, but not for long enough to leave the pool.</summary>
        ShortCuts,
        SlowStorage,
        SlowCommits,
        SlowNetwork,
    }

    public static TheoryData<StorageKind, Trouble, int> Troubles { get; } =
        new(
            from kind in Enum.GetValues<StorageKind>()
            from trouble in Enum.GetValues<Trouble>()
            where TestRun.IsLong || kind == StorageKind.Shared
            where (kind, trouble) != (StorageKind.Cassandra, Trouble.SlowCommits) // the delay would come before the timestamp
            from seed in Enumerable.Range(TestRun.Seed, TestRun.Count(1, whenLong: 3, whenSoak: 30))
            select (kind, trouble, seed)
        );

    [Theory]
    [MemberData(nameof(Troubles))]
    public void The_proxy_fails_no_command_and_serves_as_many_as_direct_connections(
        StorageKind kind,
        Trouble trouble,
        int seed
    ) => ProxySite.Run(kind, seed, async site =>
        {
            var proxy = await site.StartAsync();
            await site.PassAsync(3);
            var until = site.Now + TimeSpan.FromSeconds(60);
            var direct = BrowseAllAsync("direct", user => site.Instances[user % site.Instances.Count].Connect());
            var proxied = BrowseAllAsync("proxied", _ => proxy.Connect());
            await site.PassAsync(1);

            await (trouble <= Trouble.ShortCuts ? CutAsync(site, trouble, until) : SlowDownAsync(site, proxy, trouble, until));

            Assert.DoesNotContain(await direct, reply => reply[0] == '-');
            Assert.DoesNotContain(await proxied, reply => reply[0] == '-');
            Assert.InRange((double)(await proxied).Count / (await direct).Count, 0.9, double.MaxValue);

            async Task<List<string>> BrowseAllAsync(string name, Func<int, RedisSocket> connect)
            {
                var users = Enumerable.Range(0, 6).Select(user => BrowseAsync(site, connect(user), $"{name}{user}", until));
                return [.. (await Task.WhenAll(users)).SelectMany(replies => replies)];
            }
        });

    /// <summary>Returns all replies.</summary>
    private static async Task<List<string>> BrowseAsync(ProxySite site, RedisSocket redis, string user, TimeSpan until)
    {
        string[][] steps =
        [
            [$"SET atomic-lock:{user} 1 NX"],
            [$"GET {user}"],
            [$"SET {user} 1 EX 60"],
            [$"EXPIRE {user} 600"],
            [$"GET {user}", $"SET {user} 2"],
            [$"GET {user}", $"TTL {user}"],
            [$"DEL {user}"],
            [$"SET {user} 3", $"DEL {user}", $"SET {user} 4"],
            [$"DEL atomic-lock:{user}"],
        ];
        List<string> replies = [];
        for (var step = 0; site.Now < until; step++)
        {
            replies.AddRange(await redis.PipelineAsync(steps[step % steps.Length]));
            await site.PassAsync(site.Random.Between(TimeSpan.FromMilliseconds(150), TimeSpan.FromMilliseconds(250)));
        }

        return replies;
    }

    private static async Task CutAsync(ProxySite site, Trouble trouble, TimeSpan until)
    {
        while (site.Now < until)
        {
            var (victims, shared) =
                trouble == Trouble.StorageRestarts
                    ? (site.Instances, Between(site, 1, 8))
                    : ([site.Random.Pick(site.Instances)], TimeSpan.Zero);
            await Task.WhenAll(
                victims.Select(victim => site.SufferAsync(victim, Fault.LoseStorage, shared + Between(site, 0, 3)))
            );
            await site.PassAsync(Between(site, 4, 8));
        }
    }

    private static async Task SlowDownAsync(ProxySite site, SimulatedProxy proxy, Trouble trouble, TimeSpan until)
    {
        // Cassandra's client gives up on slower nodes, also for direct connections.
        var oneWay =
            site.Kind == StorageKind.Cassandra && trouble == Trouble.SlowStorage
                ? Between(site, 0.05, 0.17)
                : Between(site, 0.1, 0.4);
        foreach (var instance in site.Instances)
        {
            instance.Storage.Delay = trouble == Trouble.SlowStorage ? oneWay : TimeSpan.Zero;
            instance.Network.Delay = trouble == Trouble.SlowNetwork ? oneWay : TimeSpan.Zero;
            instance.Route.CommitDelay = trouble == Trouble.SlowCommits ? 6 * oneWay : TimeSpan.Zero;
        }

        await site.PassAsync(15);
        var repeats = proxy.Services.Metrics.Repeats;
        for (; site.Now < until; await site.PassAsync(0.05))
        {
            Assert.Matches("^serving( serving)?$", proxy.States);
        }

        Assert.Equal(repeats, proxy.Services.Metrics.Repeats);
    }

    private static TimeSpan Between(ProxySite site, double least, double most) =>
        site.Random.Between(TimeSpan.FromSeconds(least), TimeSpan.FromSeconds(most));
}

using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Visitors use two proxies while instances fail at random moments. No reply is wrong, and no write takes effect late or twice.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SeededFaultTests
{
    private static IEnumerable<int> Seeds => Enumerable.Range(TestRun.Seed, TestRun.Count(1, whenLong: 3, whenSoak: 12));

    public static TheoryData<StorageKind, Fault, int> SingleFaults { get; } =
        new(
            from kind in Enum.GetValues<StorageKind>()
            from fault in Enum.GetValues<Fault>()
            where TestRun.IsLong || kind == StorageKind.Shared || fault is Fault.Kill or Fault.Freeze
            from seed in Seeds
            select (kind, fault, seed)
        );

    public static TheoryData<StorageKind, int> Storms { get; } =
        new(from kind in Enum.GetValues<StorageKind>() from seed in Seeds select (kind, seed));

    [Theory]
    [MemberData(nameof(SingleFaults))]
    public void While_one_instance_fails_at_a_time_every_command_that_can_be_repeated_is_served(
        StorageKind kind,
        Fault fault,
        int seed
    ) => ProxySite.Run(kind, seed, async site =>
        {
            var visitors = await VisitAsync(site, seconds: 30, async (proxies, until) =>
            {
                for (var round = 0; site.Now < until; round++)
                {
                    await site.PassAsync(site.Random.Between(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(1.5)));
                    var time = site.Random.Between(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(6));
                    await site.SufferAsync(site.Instances[round % site.Instances.Count], fault, time);
                    await Task.WhenAll(proxies.Select(site.UntilAllServeAsync));
                }
            });

            Assert.Empty(visitors.SelectMany(visitor => visitor.Failures));
            Assert.Empty(fault == Fault.Stop ? visitors.SelectMany(visitor => visitor.Doubts) : []);
            Assert.InRange(visitors.Max(visitor => visitor.LongestWait).TotalSeconds, 0, kind == StorageKind.Alone ? 9 : 1.5);
        });

    [Theory]
    [InlineData(251_254)] // a write misses its window, and then hangs on the other instance
    [InlineData(87_163)] // a repeat waits for a window on an ejected instance that has recovered
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void On_Cassandra_commands_are_also_served_in_rare_orders_of_events(int seed) =>
        While_one_instance_fails_at_a_time_every_command_that_can_be_repeated_is_served(
            StorageKind.Cassandra,
            Fault.FailClients,
            seed
        );

    [Theory]
    [MemberData(nameof(Storms))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void While_all_instances_fail_at_random_no_reply_is_wrong(StorageKind kind, int seed) => Storm(kind, seed);

    [Theory]
    [InlineData(StorageKind.Shared)]
    [InlineData(StorageKind.Cassandra)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_seed_decides_the_course(StorageKind kind) => Assert.Equal(Storm(kind, TestRun.Seed), Storm(kind, TestRun.Seed));

    /// <summary>The clocks are right, because the order on Cassandra depends on them.</summary>
    [Theory]
    [MemberData(nameof(Storms))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void While_all_instances_fail_at_random_each_logout_holds_and_the_next_login_is_stored(StorageKind kind, int seed) =>
        ProxySite.Run(kind, seed, async site =>
        {
            SimulatedProxy[] proxies = [await site.StartAsync(), await site.UntilAllServeAsync(site.StartProxy())];
            LogoutRaces races = new(site, proxies);
            var until = site.Now + TimeSpan.FromSeconds(30);

            await Task.WhenAll([races.RunAsync(until), .. site.Instances.Select(instance => HauntAsync(site, instance, until))]);

            await Task.WhenAll(proxies.Select(site.UntilAllServeAsync));
            await site.PassAsync(5);
            await races.CheckAtEndAsync();
        });

    private static async Task HauntAsync(ProxySite site, SimulatedInstance instance, TimeSpan until)
    {
        while (site.Now < until)
        {
            await site.PassAsync(site.Random.Exponential(TimeSpan.FromSeconds(2)));
            await site.SufferAsync(
                instance,
                site.Random.Pick(Enum.GetValues<Fault>()),
                site.Random.Exponential(TimeSpan.FromSeconds(2))
            );
        }
    }

    /// <summary>Returns the log.</summary>
    private static string Storm(StorageKind kind, int seed)
    {
        var log = "";
        ProxySite.Run(kind, seed, async site =>
        {
            var visitors = await VisitAsync(site, seconds: 40, (_, until) =>
                Task.WhenAll(site.Instances.Select(instance => HauntAsync(site, instance, until)))
            );
            log = $"{site.Log}\n{visitors.Sum(visitor => visitor.Replies)} replies";
        });
        return log;
    }

    private static async Task<List<Visitor>> VisitAsync(
        ProxySite site,
        int seconds,
        Func<SimulatedProxy[], TimeSpan, Task> suffer
    )
    {
        SimulatedProxy[] proxies =
        [
            await site.StartAsync(),
            await site.UntilAllServeAsync(site.StartProxy(options => options.Redis.StorageWait = TimeSpan.FromSeconds(10))),
        ];
        await site.PassAsync(3); // a slow clock would put the atomic keys before their beginning
        site.Instances.ForEach(instance =>
            instance.Clock.WallClockError = site.Random.Between(TimeSpan.FromSeconds(-2), TimeSpan.FromSeconds(2))
        );
        var until = site.Now + TimeSpan.FromSeconds(seconds);
        List<Visitor> visitors = [.. Enumerable.Range(0, 8).Select(number => new Visitor(site, proxies, number))];
        await Task.WhenAll([.. visitors.Select(visitor => visitor.VisitAsync(until)), suffer(proxies, until)]);
        await Task.WhenAll(proxies.Select(site.UntilAllServeAsync));
        await site.PassAsync(5);
        await Task.WhenAll(visitors.Select(visitor => visitor.CheckAtEndAsync()));
        Assert.All(visitors, visitor => Assert.NotEqual(0, visitor.Replies));
        return visitors;
    }
}

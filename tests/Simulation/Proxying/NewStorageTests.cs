using Holdfast.Records;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Instances that come back with another storage, as when a volume is not mounted or a URL is wrong.</summary>
public sealed class NewStorageTests
{
    [Theory]
    [InlineData(StorageKind.Alone)]
    [InlineData(StorageKind.Shared)]
    public void A_command_waits_until_the_right_storage_is_back(StorageKind kind) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            await RestartOnAsync(site, new(site.Scheduler.Time));

            var reading = redis.ExpectAsync("GET a -> $1 1");
            await site.PassAsync(60);

            Assert.False(reading.IsCompleted);
            Assert.Contains("run 'holdfast accept-storage'", site.Log, StringComparison.Ordinal);
            await RestartOnAsync(site, site.Entries);
            await reading;
        });

    [Theory]
    [InlineData(StorageKind.Alone)]
    [InlineData(StorageKind.Shared)]
    public void Only_the_storage_that_was_accepted_last_is_used(StorageKind kind) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (redis, empty) = (proxy.Connect(), new MemoryEntries(site.Scheduler.Time));
            await redis.ExpectAsync("SET a 1 -> +OK");
            foreach (var (storage, reply) in ((MemoryEntries, string)[])[(empty, "$-1"), (site.Entries, "$1 1"), (empty, "$-1")])
            {
                await RestartOnAsync(site, storage);
                Assert.All(proxy.States.Split(' '), state => Assert.Equal("refused", state));

                await StorageIdentity.AcceptAsync(site.Instances[0].Route, default);

                await redis.ExpectAsync($"GET a -> {reply}");
                await site.UntilAllServeAsync(proxy);
            }
        });

    [Fact]
    public void An_acceptance_counts_for_a_day()
    {
        StorageIdentity known = new("known");
        var other = StorageIdentity.Parse("other@1000");

        Assert.True(other.Replaces(known, nowMs: TimeSpan.MillisecondsPerDay));
        Assert.False(other.Replaces(known, nowMs: TimeSpan.MillisecondsPerDay + 1000));
    }

    private static async Task RestartOnAsync(ProxySite site, MemoryEntries storage)
    {
        site.Instances.ForEach(instance => instance.Entries = storage);
        await Task.WhenAll(site.Instances.Select(instance => site.SufferAsync(instance, Fault.Stop, TimeSpan.FromSeconds(1))));
        await site.PassAsync(5);
    }
}

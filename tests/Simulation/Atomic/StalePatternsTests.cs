using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>In an outage, the patterns grow old. The wait for new ones must not add to the time of a request.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StalePatternsTests
{
    private const double PauseSeconds = 0.05;

    public static MatrixTheoryData<string, bool> Outages => new(["pause", "kill", "power-loss"], [false, true]);

    [Theory]
    [MemberData(nameof(Outages))]
    public void A_request_ends_by_its_deadline_and_at_once_in_a_long_outage(string fault, bool hasTables)
    {
        using AtomicSite site = new(hasTables: hasTables) { Deadline = TimeSpan.FromSeconds(2.3) };
        var store = site.Start().Entries!;
        site.Run(35);
        var began = site.Lab.Scheduler.Now;
        List<(double Arrived, double Took)> reads = [];

        site.Lab.Fault(fault, "all", "for=60s");
        for (var number = 0; number < 40 / PauseSeconds; number++)
        {
            _ = ReadAsync(Key($"s:{number}"));
            site.Run(PauseSeconds);
        }

        site.Run(5);
        Assert.Equal(40 / PauseSeconds, reads.Count);
        Assert.InRange(reads.Max(read => read.Took), 0, site.Deadline.TotalSeconds + 0.05);
        Assert.InRange(reads.Where(read => read.Arrived > 13).Average(read => read.Took), 0, 0.05);

        async Task ReadAsync(SessionKey key)
        {
            var arrived = site.Lab.Scheduler.Now;
            Assert.Equal(StoreStatus.Unavailable, (await store.ReadAsync(key, default)).Status);
            reads.Add(((arrived - began).TotalSeconds, (site.Lab.Scheduler.Now - arrived).TotalSeconds));
        }
    }
}

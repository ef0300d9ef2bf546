using Holdfast.Move;
using Holdfast.Move.Old;
using Xunit;

namespace Holdfast.Tests.Move;

public sealed class EvictionsTests
{
    [Theory]
    [InlineData("volatile-lru", "first", 5, false, 0)]
    [InlineData("volatile-lru", "first", 7, true, 2)]
    [InlineData("volatile-lru", "first", 0, true, 0)]
    [InlineData("volatile-lru", "second", 5, true, 5)]
    [InlineData("volatile-lru", "second", 0, true, 0)]
    [InlineData("noeviction", "second", 0, false, 0)]
    public void A_cleared_counter_hides_no_eviction(string policy, string run, int counter, bool isNewEpoch, int counted)
    {
        var before = Evictions.Observe(null, Info("first", 5), hasSwitched: false);

        var after = Evictions.Observe(before, Info(run, counter), hasSwitched: true);

        Assert.Equal(isNewEpoch ? 1 : 0, after.Epoch.CompareTo(before.Epoch));
        Assert.Equal(counted, after.SinceSwitch);

        OldInfo Info(string id, int evicted) =>
            new($"run_id:{id}\nevicted_keys:{evicted}\nmaxmemory:100\nmaxmemory_policy:{policy}");
    }
}

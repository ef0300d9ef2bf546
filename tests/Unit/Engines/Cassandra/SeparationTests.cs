using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

public sealed class SeparationTests
{
    private static readonly TimeSpan s_window = TimeSpan.FromHours(3);

    [Theory]
    [InlineData(160, false)]
    [InlineData(170, true)]
    public void A_separation_needs_a_repair_from_shortly_before_the_end_of_the_hint_window(int minutes, bool needsRepair) =>
        Assert.Equal(needsRepair, Apart(Separation.None, 0, minutes).NeedsRepair);

    [Fact]
    public void Short_separations_do_not_add_up() => Assert.False(Apart(Apart(Separation.None, 0, 120), 121, 240).NeedsRepair);

    [Fact]
    public void A_later_separation_forgets_nothing_of_an_earlier_one()
    {
        var earlier = Apart(Separation.None, 0, 240);

        Assert.Equal(earlier, Apart(earlier, 241, 242));
    }

    [Theory]
    [InlineData(30, 59, true)]
    [InlineData(30, 60, false)]
    [InlineData(240, 100_000, true)]
    public void The_others_are_behind_until_the_hints_or_a_repair_have_arrived(int minutes, int now, bool isBehind)
    {
        Dictionary<string, Separation> records = new() { ["a"] = Apart(Separation.None, 0, minutes), ["b"] = Separation.None };

        Assert.Equal(isBehind, Separation.IsBehind("b", records, At(now)));
        Assert.False(Separation.IsBehind("a", records, At(now)));
    }

    [Fact]
    public void If_both_sides_have_served_then_both_need_the_repair()
    {
        Dictionary<string, Separation> records = new() { ["b"] = Apart(Separation.None, 0, 240), ["a"] = Separation.None };
        Assert.Equal(["a"], Separation.ListUnrepaired(records));

        records["a"] = records["b"];
        Assert.Equal(["a", "b"], Separation.ListUnrepaired(records));
    }

    private static DateTimeOffset At(int minute) => DateTimeOffset.UnixEpoch.AddMinutes(minute);

    private static Separation Apart(Separation record, int from, int until) =>
        record.Continued(At(from), s_window).Continued(At(until), s_window).Ended();
}

using Holdfast.Lab.Faults;
using Xunit;

namespace Holdfast.Lab.Tests.Faults;

/// <summary>
/// Every kind of fault, on one node and on two: it is taken, it does what it says to each of them, it heals.
/// </summary>
public sealed class EntrancesTests
{
    private const double AppearsWithin = 120;
    private const double HealsWithin = 120;

    public static TheoryData<string, int> Kinds =>
        [.. FaultCatalog.All.SelectMany(k => Enumerable.Range(1, k.TakesNoNodes ? 1 : TestRun.Count(1, whenLong: 2)).Select(nodes => (k.Name, nodes)))];

    [Fact]
    public void There_is_no_kind_without_an_effect() =>
        Assert.Equal(FaultCatalog.All.Select(k => k.Name).Order(StringComparer.Ordinal), FaultEffects.Kinds);

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_fault_shows_its_effect_and_heals(string kind, int nodes)
    {
        var effect = FaultEffects.Of(kind, nodes);
        var rig = new FaultRig();
        Assert.True(!effect.ShowsAnywhere(rig), "it is there before it begins");
        var (names, arguments) = Split(effect.Words);
        var fault = rig.Faults.Apply(kind, names, [.. arguments]);
        Assert.True(rig.Until(effect.ShowsEverywhere, AppearsWithin), "it does nothing");
        rig.Faults.Heal(fault.Id);
        CheckHealed(rig, effect, HealsWithin);
    }

    private static void CheckHealed(FaultRig rig, FaultEffect effect, double within)
    {
        if (!effect.Stays)
        {
            Assert.True(rig.Until(r => !effect.ShowsAnywhere(r), within), "it does not heal");
        }

        foreach (var node in effect.Stays ? [] : effect.Broken)
        {
            rig.X = node;
            Assert.True(rig.Until(r => r.Read().Succeeded && r.Write().Succeeded, HealsWithin), "nothing is served");
        }

        Assert.Empty(rig.Faults.Active);
    }

    private static (List<string> Nodes, List<(string Name, string Value)> Arguments) Split(IReadOnlyList<string> words) => (
        [.. words.Where(w => !w.Contains('=', StringComparison.Ordinal))],
        [.. words.Where(w => w.Contains('=', StringComparison.Ordinal)).Select(w => w.Split('=')).Select(w => (w[0], w[1]))]);
}

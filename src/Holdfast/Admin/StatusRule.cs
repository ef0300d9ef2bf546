using Holdfast.Engines;

namespace Holdfast.Admin;

/// <summary>Decides the state of an instance or a proxy. docs/internals/decisions/status.md has the reasons.</summary>
internal static class StatusRule
{
    /// <summary>The worst finding gives the state and the summary, and the first one wins a tie. All others become warnings.</summary>
    public static (StatusHealth Health, string Summary, IReadOnlyList<string> Warnings) Decide(
        IEnumerable<Finding> findings,
        string healthySummary
    )
    {
        var sorted = findings.OrderBy(finding => finding.Impact).DistinctBy(finding => finding.Text).ToList();
        var texts = sorted.ConvertAll(finding => finding.Text);
        return sorted.FirstOrDefault()?.Impact switch
        {
            null or Impact.Warning => (StatusHealth.Healthy, healthySummary, texts),
            Impact.Outage => (StatusHealth.Unavailable, texts[0], texts[1..]),
            _ => (StatusHealth.Degraded, texts[0], texts[1..]),
        };
    }
}

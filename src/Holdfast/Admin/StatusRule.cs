using Holdfast.Engines;

namespace Holdfast.Admin;

/// <summary>Decides the state of an instance or a proxy.</summary>
/// <remarks>
/// The state does not change <c>/readyz</c>: a load balancer would move a leaking or refused client to the next instance, until
/// none is left. Scripts wait for HEALTHY, and a port scanner or a typo must not block them. So a refusal counts only as a
/// series, and only after a login or from an address that used to log in.
/// </remarks>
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

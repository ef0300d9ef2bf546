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

/// <summary>One fact about an instance or a proxy. Only the <see cref="StatusRule"/> turns findings into a state.</summary>
/// <param name="Text">Sentences with the cause and the remedy.</param>
internal sealed record Finding(Impact Impact, string Text)
{
    /// <summary>The text without callers, addresses and paths, for a client that has not logged in. Null to tell it nothing.</summary>
    public string? PublicText { get; init; }
}

/// <summary>What a <see cref="Finding"/> means for users, the worst first.</summary>
internal enum Impact
{
    /// <summary>Sessions cannot be read.</summary>
    Outage,

    /// <summary>Many users have just lost their sessions.</summary>
    UsersLost,

    /// <summary>Some requests or connections fail or wait.</summary>
    ClientsFail,

    /// <summary>Users are served, but maintenance must not begin.</summary>
    AtRisk,

    /// <summary>The finding does not change the state.</summary>
    Warning,
}

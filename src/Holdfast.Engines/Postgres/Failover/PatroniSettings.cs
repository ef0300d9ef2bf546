using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>What Patroni says at <c>/config</c>.</summary>
/// <param name="MaxLagBytes">The <c>maximum_lag_on_failover</c> that Patroni uses.</param>
/// <param name="IsStrict">True if it never lets the primary confirm a commit without a standby.</param>
/// <param name="NodeCount">The number of standbys that must confirm a commit.</param>
/// <param name="ChoosesBySite">True if it leaves standbys out of the quorum for their site, although a new primary would admit them.</param>
internal sealed record PatroniSettings(double MaxLagBytes, bool IsStrict, double NodeCount, bool ChoosesBySite)
{
    /// <summary>Patroni's default of <c>maximum_lag_on_failover</c>.</summary>
    private const long DefaultLagLimit = 1 << 20;

    public static PatroniSettings Parse(JsonElement? settings)
    {
        var mode = settings.Find("synchronous_mode");
        return new(
            settings.Find("maximum_lag_on_failover").ToNumber() ?? DefaultLagLimit,
            (mode.IsOn() || mode.ToWord() == "quorum") && settings.Find("synchronous_mode_strict").IsOn(),
            Math.Max(1, settings.Find("synchronous_node_count").ToNumber() ?? 1),
            settings.Find("synchronous_cross_site").ToWord() is "prefer_local" or "prefer_remote" or "remote_only"
        );
    }
}

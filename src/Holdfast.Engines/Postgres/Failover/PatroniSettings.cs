using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>What Patroni says at <c>/config</c>.</summary>
/// <param name="MaxLagBytes">Its <c>maximum_lag_on_failover</c>.</param>
/// <param name="IsStrict">True if it never lets the primary confirm a commit without a standby.</param>
internal sealed record PatroniSettings(long MaxLagBytes, bool IsStrict)
{
    /// <summary>Patroni's default of <c>maximum_lag_on_failover</c>.</summary>
    private const long DefaultLagLimit = 1 << 20;

    public static PatroniSettings Parse(JsonElement settings)
    {
        return new(
            settings.TryGetProperty("maximum_lag_on_failover", out var limit) ? limit.GetInt64() : DefaultLagLimit,
            IsOn("synchronous_mode") && IsOn("synchronous_mode_strict")
        );

        bool IsOn(string name) =>
            settings.TryGetProperty(name, out var value)
            && value.ToString().ToLowerInvariant() is "true" or "on" or "yes" or "1" or "quorum";
    }
}

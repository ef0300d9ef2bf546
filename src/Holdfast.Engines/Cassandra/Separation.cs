using System.Text.Json.Serialization;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// The stored record of one data centre that has served while another was down or cut off, and the rule that changes it.
/// It tells whether the other data centres may lack writes and logouts that this one has taken.
/// </summary>
/// <param name="Since">When the present separation began; null while all data centres reach each other.</param>
/// <param name="HintsDeliveredAt">
/// When Cassandra should have delivered the missed writes. No client can see the hints, so their delivery is given as much time
/// as the separation has lasted.
/// </param>
/// <param name="NeedsRepair">True if a separation has outlasted the hints. Only an operator resets it.</param>
internal sealed record Separation(DateTimeOffset? Since, DateTimeOffset HintsDeliveredAt, bool NeedsRepair)
{
    /// <summary>Cassandra can notice an outage before Holdfast does, so only this share of the hint window is relied on.</summary>
    private const double SafeShare = 0.9;

    public static Separation None { get; } = new(Since: null, HintsDeliveredAt: default, NeedsRepair: false);

    /// <summary>The record after an instance has found that all data centres answer.</summary>
    public Separation Ended() => this with { Since = null };

    /// <summary>The record after an instance has found that this data centre answers, and another does not.</summary>
    /// <param name="hintWindow">For how long Cassandra keeps hints for a node that is down.</param>
    public Separation Continued(DateTimeOffset now, TimeSpan hintWindow)
    {
        DateTimeOffset since = Since ?? now;
        TimeSpan length = now - since;
        return new(
            since,
            now + length > HintsDeliveredAt ? now + length : HintsDeliveredAt,
            NeedsRepair || length >= hintWindow * SafeShare
        );
    }

    /// <summary>True if a read in this data centre alone can miss a write or a logout that another data centre has taken.</summary>
    /// <param name="records">The records of all data centres, by name.</param>
    public static bool IsBehind(string? dataCenter, IReadOnlyDictionary<string, Separation> records, DateTimeOffset now) =>
        records.Any(other => other.Key != dataCenter && (other.Value.NeedsRepair || now < other.Value.HintsDeliveredAt));

    /// <summary>The data centres that lack writes until a repair, in the order of their names.</summary>
    /// <param name="records">The records of all data centres, by name.</param>
    public static string[] ListUnrepaired(IReadOnlyDictionary<string, Separation> records) =>
        [
            .. records
                .Keys.Where(name => records.Any(other => other.Key != name && other.Value.NeedsRepair))
                .Order(StringComparer.Ordinal),
        ];
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Separation))]
internal sealed partial class SeparationJson : JsonSerializerContext;

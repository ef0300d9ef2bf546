using System.Diagnostics.Metrics;

namespace Holdfast.Telemetry.Prefixes;

/// <summary>The <see cref="PrefixCounts"/> as metrics.</summary>
public static class PrefixMetrics
{
    public const string Saves = "holdfast_prefix_saves_total";

    /// <summary>Three for each prefix and for the rest. The other metrics fit the exporter's default limit.</summary>
    public const int MaxSeriesOfSaves = 3 * (HeavyPrefixes.MaxEverListed + 1);

    /// <summary>Returns its last argument.</summary>
    public static PrefixCounts Register(IMeterFactory meters, PrefixCounts counts)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        meter.CreateObservableCounter(
            "holdfast_prefix_requests_total",
            () => counts.ReadTotals().Select(row => new Measurement<long>(row.Tally.Requests, Prefix(row.Name))),
            null,
            "Served requests by the prefix of their key. A request counts once for each of its keys."
        );
        meter.CreateObservableCounter(
            "holdfast_prefix_written_bytes_total",
            () => counts.ReadTotals().Select(row => new Measurement<long>(row.Tally.Bytes, Prefix(row.Name))),
            null,
            "Size of the saved values by the prefix of their key."
        );
        meter.CreateObservableCounter(
            Saves,
            () => counts.ReadTotals().SelectMany(row => Measure(row.Name, row.Tally.Kinds)),
            null,
            "Estimated saves, by what happened to the value: changed, unchanged, or first (no earlier value was known)."
        );
        return counts;
    }

    private static KeyValuePair<string, object?> Prefix(string name) => new("prefix", name);

    private static Measurement<long>[] Measure(string name, SaveKinds kinds) =>
        [
            new(kinds.First, new("kind", "first"), Prefix(name)),
            new(kinds.Changed, new("kind", "changed"), Prefix(name)),
            new(kinds.Unchanged, new("kind", "unchanged"), Prefix(name)),
        ];
}

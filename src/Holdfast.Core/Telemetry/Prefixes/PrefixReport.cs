namespace Holdfast.Telemetry.Prefixes;

/// <summary>Which keys were used most, for the operator.</summary>
/// <param name="Seconds">The time that it covers.</param>
/// <param name="Top">The prefixes with the largest share of the requests or of the bytes, and then the sum of all other keys.</param>
public sealed record PrefixReport(double Seconds, IReadOnlyList<PrefixView> Top)
{
    public const int MaxPrefixes = 10;

    /// <param name="counted">It may have a name several times.</param>
    public static PrefixReport Of(IEnumerable<(string Name, PrefixTally Tally)> counted, TimeSpan length)
    {
        var rows = counted.AggregateBy(row => row.Name, default(PrefixTally), (sum, row) => sum + row.Tally).ToList();
        var all = Sum(rows);
        var named = rows.Where(row => row.Key != HeavyPrefixes.Rest)
            .OrderByDescending(row =>
                Math.Max(row.Value.Requests / Math.Max(all.Requests, 1.0), row.Value.Bytes / Math.Max(all.Bytes, 1.0))
            )
            .Take(MaxPrefixes)
            .ToList();
        List<PrefixView> top = [.. named.Select(row => PrefixView.Of(row.Key, row.Value))];
        if (Sum(rows.Except(named)) is { Requests: > 0 } rest)
        {
            top.Add(PrefixView.Of(prefix: null, rest));
        }

        return new(length.TotalSeconds, top);
    }

    private static PrefixTally Sum(IEnumerable<KeyValuePair<string, PrefixTally>> rows) =>
        rows.Aggregate(default(PrefixTally), (sum, row) => sum + row.Value);
}

/// <summary>One row of a <see cref="PrefixReport"/>. <see cref="PrefixTally"/> explains its numbers.</summary>
/// <param name="Prefix">Null for the sum of the keys that are not listed.</param>
/// <param name="RewriteShare">The share of the saves that replaced a value, from 0 to 1; null if no save was in the sample.</param>
/// <param name="UnchangedShare">The share of the saves that replaced a value with the same bytes.</param>
public sealed record PrefixView(
    string? Prefix,
    long Requests,
    long Saves,
    long Bytes,
    double? RewriteShare,
    double? UnchangedShare
)
{
    public static PrefixView Of(string? prefix, PrefixTally tally)
    {
        var kinds = tally.Kinds;
        return new(
            prefix,
            tally.Requests,
            tally.Saves,
            tally.Bytes,
            Share(kinds.Changed + kinds.Unchanged),
            Share(kinds.Unchanged)
        );

        double? Share(long saves) => kinds.All == 0 ? null : Math.Round((double)saves / kinds.All, 3);
    }
}

using Holdfast.Health;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using static System.FormattableString;

namespace Holdfast.Admin;

/// <summary>Lays out the traffic, for <c>holdfast top</c>, the status of a proxy and the status page.</summary>
internal static class TrafficReport
{
    /// <summary>Shows the rates between two readings. Without the first one, or after a restart, shows the rates since the start.</summary>
    /// <param name="maxRates">The most rows in the table of rates.</param>
    public static Report Of(RequestReport? before, RequestReport after, int maxRates)
    {
        var (earlier, since) = before?.Seconds < after.Seconds ? (CountsOf(before), before.Seconds) : ([], 0);
        var rates =
            from one in CountsOf(after)
            let rate = (one.Value - earlier.GetValueOrDefault(one.Key)) / (after.Seconds - since)
            where rate > 0
            orderby rate descending
            select (one.Key.Request, one.Key.Result, Rate: rate);
        var report = new Report().Table(
            rates.Take(maxRates),
            new("request", row => row.Request),
            new("result", row => row.Result),
            new("requests/s", row => row.Rate < 10 ? Invariant($"{row.Rate:0.#}") : Invariant($"{row.Rate:0}"))
        );
        return report.AddPrefixes(after.Prefixes).AddWriters(after.Writers);
    }

    /// <summary>Shows which keys are used most. Adds nothing if no key was used.</summary>
    public static Report AddPrefixes(this Report report, PrefixReport? prefixes)
    {
        if (prefixes is not { Top.Count: > 0 })
        {
            return report;
        }

        report.Line(Invariant($"Keys by prefix in the last {prefixes.Seconds:0} s"), Tone.Title);
        report.Table(
            prefixes.Top,
            new("prefix", row => row.Prefix ?? "others"),
            new("requests", row => Count(row.Requests), ColumnKind.Number),
            new("saves", row => Count(row.Saves), ColumnKind.Number),
            new("written", row => ShortSize.Format(row.Bytes), ColumnKind.Number),
            new("rewrites", row => Percent(row.RewriteShare), ColumnKind.Number),
            new("unchanged", row => Percent(row.UnchangedShare), ColumnKind.Number)
        );
        return report.Line("Rewrites and unchanged saves count only what this instance has seen of a key.", Tone.Note);
    }

    /// <summary>Shows who writes most. Adds nothing if nobody has written.</summary>
    /// <param name="isOfProxy">A proxy knows no callers and no keys.</param>
    public static Report AddWriters(this Report report, WriterReport writers, bool isOfProxy = false)
    {
        if (writers.Top.Count == 0)
        {
            return report;
        }

        var all = (double)writers.Top.Sum(row => row.Writes);
        report.Line(Invariant($"Most writes in the last {writers.Seconds:0} s"), Tone.Title);
        report.Table(
            writers.Top,
            writers.Top.All(row => row.Caller is null) ? null : new("caller", row => row.Caller ?? "-", ColumnKind.LongText),
            new("client", row => row.Client ?? "others", ColumnKind.LongText),
            isOfProxy ? null : new("via", row => row.Via ?? "-", ColumnKind.LongText),
            new("writes", row => Count(row.Writes), ColumnKind.Number),
            new("share", row => Percent(row.Writes / all), ColumnKind.Number),
            new("size", row => ShortSize.Format(row.Bytes), ColumnKind.Number),
            isOfProxy ? null : new("new keys", NewKeysOf, ColumnKind.Number)
        );
        return writers.Hints.Aggregate(report, (_, hint) => report.Line(hint, Tone.Note));
    }

    private static Dictionary<(string Request, string Result), long> CountsOf(RequestReport report) =>
        report
            .HttpRequests.Select(one => (Key: (one.Method, Invariant($"{one.Status}")), one.Count))
            .Concat(report.Commands.Select(one => ((one.Command, one.Result), one.Count)))
            .ToDictionary();

    private static string NewKeysOf(WriterView row) =>
        row.UnknownKeys == 0 ? Count(row.NewKeys)
        : row.NewKeys == 0 ? "?"
        : $"{Count(row.NewKeys)}+";

    private static string Count(long number) => Invariant($"{number:N0}");

    private static string Percent(double? share) => share is null ? "-" : Invariant($"{100 * share:0} %");
}

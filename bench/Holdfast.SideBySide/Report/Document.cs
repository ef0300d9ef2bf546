using System.Globalization;
using System.Text;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Report;

/// <summary>A result page: its method and its tables. Lives here: all output.</summary>
internal sealed class Document
{
    private readonly StringBuilder _text = new();

    public Document(string title, string machine, string method) =>
        _text.Append(CultureInfo.InvariantCulture, $"# {title}\n\nMachine: {machine}\n\nMethod: {method}\n");

    public string Text => _text.ToString();

    public void Paragraph(string text) => _text.Append(CultureInfo.InvariantCulture, $"\n{text}\n");

    /// <summary>One row a contestant: rate, processor time a request, latency.</summary>
    public void Figures(string title, PairedRounds rounds)
    {
        _text.Append(CultureInfo.InvariantCulture, $"\n## {title}\n\n");
        _text.Append("| server | requests/s | least–greatest | CPU µs/request | p50 ms | p99 ms |\n|---|---:|---:|---:|---:|---:|\n");
        foreach (var name in rounds.Names.Where(name => rounds[name][0].Requests > 0)) // pgbench gives only a rate
        {
            var rate = rounds.Figures(name, sample => sample.Rate);
            _text.Append(
                CultureInfo.InvariantCulture,
                $"| {name} | {rate.Median:N0} | {rate.Least:N0}–{rate.Greatest:N0} | {rounds.Figures(name, s => s.ProcessorUs).Median:F1} "
                + $"| {rounds.Figures(name, s => s.P50Ms).Median:F2} | {rounds.Figures(name, s => s.P99Ms).Median:F2} |\n");
        }
    }

    /// <summary>A table whose first column is text and the others are numbers; cells are parted by bars.</summary>
    public void Table(string title, string head, IEnumerable<string> rows)
    {
        var columns = head.Count(letter => letter == '|');
        _text.Append(
            CultureInfo.InvariantCulture, $"\n## {title}\n\n| {head} |\n|---|{string.Concat(Enumerable.Repeat("---:|", columns))}\n");
        foreach (var row in rows)
        {
            _text.Append(CultureInfo.InvariantCulture, $"| {row} |\n");
        }
    }

    /// <summary>One row a load: each contestant's median rate as a share of the yardstick's, and its processor time.</summary>
    public void Ratios(string yardstick, IReadOnlyList<Measured> loads)
    {
        string[] names = [.. loads.SelectMany(load => load.Rounds.Names).Distinct()];
        Table(
            $"Rate as a share of {yardstick}, and processor time for a request",
            $"load | {string.Join(" | ", names)}",
            loads.Select(load => $"{load.Title} | {string.Join(" | ", names.Select(name => Cell(load.Rounds, name)))}"));

        string Cell(PairedRounds rounds, string name) => rounds.Names.Contains(name)
            ? $"{Share(rounds, name, yardstick)}"
                + (rounds[name][0].Requests == 0 ? "" : $", {rounds.Figures(name, sample => sample.ProcessorUs).Median:N0} µs")
            : "–";
    }

    /// <summary>One row a load: the yardstick's own rate.</summary>
    public void Rates(string yardstick, IReadOnlyList<Measured> loads) => Table(
        $"Requests a second of {yardstick}",
        "load | median | least | greatest",
        from load in loads
        where load.Rounds.Names.Contains(yardstick)
        let rate = load.Rounds.Figures(yardstick, sample => sample.Rate)
        select $"{load.Title} | {rate.Median:N0} | {rate.Least:N0} | {rate.Greatest:N0}");

    /// <summary>The ratio of two median rates, or a dash if the yardstick did not take part.</summary>
    public static string Share(PairedRounds rounds, string name, string yardstick) => rounds.Names.Contains(yardstick)
        ? $"{rounds.Figures(name, sample => sample.Rate).Median / rounds.Figures(yardstick, sample => sample.Rate).Median:F2}"
        : "–";

    public void BeginIntervals() => _text.Append("\n| compared within a pair | geometric mean | 95 % interval |\n|---|---:|---:|\n");

    /// <summary>A ratio of pairs with its interval.</summary>
    public void Interval(string what, Interval ratio) =>
        _text.Append(CultureInfo.InvariantCulture, $"| {what} | {ratio.Mean:F2} | {ratio.Low:F2}–{ratio.High:F2} |\n");
}

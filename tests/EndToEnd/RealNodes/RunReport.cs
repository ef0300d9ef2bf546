using System.Globalization;

namespace Holdfast.Acceptance.RealNodes;

/// <summary>The tables of tests/EndToEnd/RealNodes/README.md, and what Holdfast failed.</summary>
internal sealed class RunReport(RunOptions options)
{
    private readonly List<string> _notes = [];
    private readonly List<string> _rows = [];
    private readonly List<string> _writes = [];
    private readonly List<string> _problems = [];
    private Scene? _lastScene;

    public IReadOnlyList<string> Problems => _problems;

    public void Note(string sentence)
    {
        _notes.Add(sentence);
        RunClock.Say(sentence);
    }

    public void Add(Scene scene, string service, Tally tally)
    {
        string title = scene == _lastScene ? "" : scene.Title;
        _lastScene = scene;
        int[] counts = [tally.Milliseconds.Count, tally.Failed.Count, tally.Stale.Count + tally.Wrong.Count];
        double[] latencies = [tally.Percentile(0.5), tally.Percentile(0.99), tally.Percentile(1)];
        string[] cells = [title, service, .. counts.Select(count => Format(count, "N0")), .. latencies.Select(Milliseconds)];
        _rows.Add($"| {string.Join(" | ", cells)} |");
        RunClock.Say(_rows[^1]);
        File.AppendAllLines(
            Path.Combine(options.Work, "answers.log"),
            tally.Failed.Concat(tally.Stale).Concat(tally.Wrong).Select(answer => $"{scene.Title}, {service}: {answer}")
        );
    }

    public void AddWrite(string service, double milliseconds) => _writes.Add($"| {service} | {Milliseconds(milliseconds)} |");

    public void Fail(string where, IReadOnlyList<string> problems)
    {
        if (problems.Count > 0)
        {
            _problems.Add($"{where}: {problems.Count} in all, first {problems[0]}");
            RunClock.Say($"FAILED {_problems[^1]}");
        }
    }

    public void Save()
    {
        List<string> lines = [.. _notes];
        if (_rows.Count > 0)
        {
            lines.AddRange(["", "| scene | service | requests | failed | wrong | median | slowest 1 % | slowest |"]);
            lines.AddRange(["|---|---|---:|---:|---:|---:|---:|---:|", .. _rows]);
        }

        if (_writes.Count > 0)
        {
            lines.AddRange(["", "| one write, without other load | median |", "|---|---:|", .. _writes]);
        }

        File.WriteAllLines(Path.Combine(options.Work, "table.md"), lines);
    }

    private static string Milliseconds(double value) => Format(value, value < 10 ? "N1" : "N0") + " ms";

    private static string Format(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}

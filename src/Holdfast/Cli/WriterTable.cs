using Holdfast.Health;
using Holdfast.Telemetry.Writers;
using Spectre.Console;
using Spectre.Console.Rendering;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary>Shows who writes most, in <c>holdfast top</c> and in the status of a proxy.</summary>
internal static class WriterTable
{
    /// <summary>Returns nothing if nobody has written.</summary>
    /// <param name="isOfProxy">A proxy knows no callers and no keys.</param>
    public static IEnumerable<IRenderable> Of(WriterReport report, bool isOfProxy = false)
    {
        if (report.Top.Count == 0)
        {
            return [];
        }

        var all = (double)report.Top.Sum(row => row.Writes);
        (string Title, bool IsShown, bool IsNumber, Func<WriterView, string> Cell)[] columns =
        [
            ("caller", report.Top.Any(row => row.Caller is not null), false, row => row.Caller ?? "-"),
            ("client", true, false, row => row.Client ?? "others"),
            ("via", !isOfProxy, false, row => row.Via ?? "-"),
            ("writes", true, true, row => Invariant($"{row.Writes:N0}")),
            ("share", true, true, row => Invariant($"{100 * row.Writes / all:0} %")),
            ("size", true, true, row => ShortSize.Format(row.Bytes)),
            ("new keys", !isOfProxy, true, NewKeysOf),
        ];
        columns = Array.FindAll(columns, column => column.IsShown);
        var table = Terminal.CreateTable(columns.Select(column => column.Title));
        foreach (var (column, shown) in columns.Zip(table.Columns))
        {
            (shown.Alignment, shown.NoWrap) = (column.IsNumber ? Justify.Right : Justify.Left, column.IsNumber);
        }

        foreach (var row in report.Top)
        {
            table.AddRow(columns.Select(column => Plain(column.Cell(row))));
        }

        return [Plain(Invariant($"Most writes in the last {report.Seconds:0} s")), table, .. report.Hints.Select(Plain)];
    }

    private static string NewKeysOf(WriterView row) =>
        row.UnknownKeys == 0 ? Invariant($"{row.NewKeys:N0}")
        : row.NewKeys == 0 ? "?"
        : Invariant($"{row.NewKeys:N0}+");

    /// <summary>A name is neither markup nor a command for the terminal.</summary>
    public static Text Plain(string text) => new(string.Concat(text.Select(one => char.IsControl(one) ? '?' : one)));
}

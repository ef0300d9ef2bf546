using Holdfast.Health;
using Holdfast.Telemetry.Prefixes;
using Spectre.Console;
using Spectre.Console.Rendering;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary>Shows which keys are used most, in <c>holdfast top</c>.</summary>
internal static class PrefixTable
{
    /// <summary>Returns nothing if no key was used.</summary>
    public static IEnumerable<IRenderable> Of(PrefixReport report)
    {
        if (report.Top.Count == 0)
        {
            return [];
        }

        var table = Terminal.CreateTable("prefix", "requests", "saves", "written", "rewrites", "unchanged");
        foreach (var column in table.Columns.Skip(1))
        {
            (column.Alignment, column.NoWrap) = (Justify.Right, true);
        }

        foreach (var row in report.Top)
        {
            string[] cells =
            [
                row.Prefix ?? "others",
                Invariant($"{row.Requests:N0}"),
                Invariant($"{row.Saves:N0}"),
                ShortSize.Format(row.Bytes),
                Percent(row.RewriteShare),
                Percent(row.UnchangedShare),
            ];
            table.AddRow(cells.Select(WriterTable.Plain));
        }

        return
        [
            WriterTable.Plain(Invariant($"Keys by prefix in the last {report.Seconds:0} s")),
            table,
            WriterTable.Plain("Rewrites and unchanged saves count only what this instance has seen of a key."),
        ];
    }

    private static string Percent(double? share) => share is null ? "-" : Invariant($"{100 * share:0} %");
}

using Holdfast.Admin;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Holdfast.Cli;

/// <summary>Renders a <see cref="Report"/> on a terminal.</summary>
internal static class ReportWriter
{
    public static void Write(IAnsiConsole console, Report report)
    {
        console.Profile.Width = report.Width ?? console.Profile.Width;
        foreach (var part in report.Parts)
        {
            console.Write(Render(part));
            if (part is ReportLine)
            {
                console.WriteLine();
            }
        }
    }

    /// <summary>For a live view. It leaves out empty lines.</summary>
    public static Rows Render(Report report) => new(report.Parts.Select(Render));

    private static IRenderable Render(ReportPart part) =>
        part switch
        {
            ReportLine { Label: { } label } line => new Paragraph(Plain(label), StyleOf(line.Tone)).Append(Plain(line.Text)),
            ReportLine line => new Text(Plain(line.Text), StyleOf(line.Tone)),
            _ => RenderTable((ReportTable)part),
        };

    private static Table RenderTable(ReportTable source)
    {
        var table = new Table().Border(TableBorder.Simple);
        foreach (var (title, kind) in source.Columns)
        {
            var alignment = kind == ColumnKind.Number ? Justify.Right : Justify.Left;
            table.AddColumn(new TableColumn(title) { Alignment = alignment, NoWrap = kind != ColumnKind.LongText });
        }

        return source.Rows.Aggregate(table, (_, cells) => table.AddRow(cells.Select(Render)));
    }

    private static Style StyleOf(Tone tone) =>
        tone switch
        {
            Tone.Plain or Tone.Note => Style.Plain,
            Tone.Title => new(decoration: Decoration.Bold),
            Tone.Good => new(Color.Green),
            Tone.Warning => new(Color.Yellow),
            Tone.Error => new(Color.Red),
        };

    /// <summary>A name that a client has chosen must not be a command for the terminal.</summary>
    private static string Plain(string text) => string.Concat(text.Select(one => char.IsControl(one) ? '?' : one));
}

using System.Text.Json.Serialization;

namespace Holdfast.Admin;

/// <summary>An answer, laid out for people as lines and tables. The terminal and the status page each render any report.</summary>
/// <remarks>All its texts are plain. A renderer must take none of them for markup, because clients choose some.</remarks>
internal sealed class Report
{
    public const int LabelWidth = 15;

    public List<ReportPart> Parts { get; } = [];

    /// <summary>The columns after which a terminal wraps the lines; null if it must wrap none.</summary>
    [JsonIgnore]
    public int? Width { get; init; }

    /// <summary>Adds nothing for null.</summary>
    public Report Line(string? text, Tone tone = Tone.Plain)
    {
        Parts.AddRange(text?.Split('\n').Select(line => new ReportLine(line, tone)) ?? []);
        return this;
    }

    public Report Gap() => Line("");

    /// <summary>Adds a line that begins with a label, or nothing if the text is null.</summary>
    /// <param name="tone">That of the label.</param>
    public Report Field(string label, string? text, Tone tone = Tone.Plain, int width = LabelWidth)
    {
        if (text is not null)
        {
            Parts.Add(new ReportLine(text.ReplaceLineEndings(" "), tone, label.PadRight(width)));
        }

        return this;
    }

    /// <param name="columns">Those that are null are left out.</param>
    public Report Table<T>(IEnumerable<T> items, params Column<T>?[] columns)
    {
        var shown = columns.OfType<Column<T>>().ToList();
        var rows = items.Select(item => shown.ConvertAll(column => new ReportLine(column.Text(item), column.ToneOf(item))));
        Parts.Add(new ReportTable(shown.ConvertAll(column => new ReportHeading(column.Title, column.Kind)), [.. rows]));
        return this;
    }
}

/// <summary>How a column of a table gets its cells from the items.</summary>
internal sealed record Column<T>(string Title, Func<T, string> Text, ColumnKind Kind = ColumnKind.Text)
{
    public Func<T, Tone> ToneOf { get; init; } = _ => Tone.Plain;
}

[JsonDerivedType(typeof(ReportLine))]
[JsonDerivedType(typeof(ReportTable))]
internal abstract record ReportPart;

internal sealed record ReportLine(string Text, Tone Tone, string? Label = null) : ReportPart;

internal sealed record ReportTable(IReadOnlyList<ReportHeading> Columns, IReadOnlyList<IReadOnlyList<ReportLine>> Rows)
    : ReportPart;

internal sealed record ReportHeading(string Title, ColumnKind Kind);

[JsonConverter(typeof(JsonStringEnumConverter<ColumnKind>))]
internal enum ColumnKind
{
    Text,

    /// <summary>Text that a narrow terminal may wrap.</summary>
    LongText,
    Number,
}

[JsonConverter(typeof(JsonStringEnumConverter<Tone>))]
internal enum Tone
{
    Plain,
    Title,
    Note,
    Good,
    Warning,
    Error,
}

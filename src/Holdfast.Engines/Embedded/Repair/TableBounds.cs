namespace Holdfast.Engines.Embedded.Repair;

/// <summary>The first and the last key of a table file.</summary>
/// <param name="Last">It lies outside if it is the end of a flush.</param>
internal sealed record TableBounds(Row First, Row Last)
{
    public bool Contains(Row row) =>
        row.Key.Span.SequenceCompareTo(First.Key.Span) >= 0
        && row.Key.Span.SequenceCompareTo(Last.Key.Span) < (Last.Kind == RowKind.DeleteRange ? 0 : 1);
}

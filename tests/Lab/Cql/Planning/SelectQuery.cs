using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Protocol;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>What a SELECT returns, before it has values.</summary>
internal sealed class SelectQuery
{
    public SelectQuery(TableMetadata table, IReadOnlyList<Selection> selections)
    {
        Table = table;
        Selections = selections;
        Columns = [.. selections.Select(s => s.Spec)];
    }

    public TableMetadata Table { get; }

    public IReadOnlyList<Selection> Selections { get; }

    public IReadOnlyList<ColumnSpec> Columns { get; }
}

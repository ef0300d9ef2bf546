using System.Buffers.Binary;
using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Cql.SystemTables;
using Holdfast.Lab.Protocol;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>A SELECT of one partition, of a range of tokens, or of a whole table.</summary>
internal sealed class PreparedSelect(
    string query,
    string? usedKeyspace,
    BoundVariables variables,
    SelectQuery select,
    ColumnValue? key,
    List<RowFilter> filters,
    BoundTerm? limit
) : PreparedStatement(query, usedKeyspace, variables, select.Table)
{
    public override IReadOnlyList<ColumnSpec> ResultColumns => select.Columns;

    public static PreparedSelect Prepare(string query, string? used, SelectStatement select, int markers, SchemaState schema)
    {
        var table = schema.Resolve(select.From, used);
        var selectors =
            select.Selectors.Count > 0 ? select.Selectors : table.Columns.Select(c => new Selector(SelectorKind.Column, c.Name));
        SelectQuery selected = new(table, [.. selectors.Select(selector => Selection.Of(table, selector))]);
        CheckRestrictions(table, select.Where);

        VariableCollector variables = new(markers, table);
        ColumnValue? key = null;
        List<RowFilter> filters = [];
        foreach (var relation in select.Where)
        {
            // A node makes all rows of a system table, and so filters them by their partition key too.
            var column = table.Get(relation.Column);
            if (
                relation.Kind == RelationKind.Equal
                && column == table.PartitionKey
                && !SystemKeyspaces.IsReadOnly(table.Keyspace)
            )
            {
                key = ColumnValue.Of(column, relation.Value, variables);
            }
            else
            {
                filters.Add(RowFilter.Of(column, relation, variables));
            }
        }

        var limit = select.Limit is { } term ? BoundTerm.Create(term, CqlType.Int, "[limit]", variables) : null;
        return new PreparedSelect(query, used, variables.ToVariables(), selected, key, filters, limit);
    }

    protected override Plan BindChecked(BindContext context)
    {
        RowAssembly rows = new(select, filters.ConvertAll(filter => filter.Bind(context)), Limit(context), context);
        return SystemKeyspaces.IsReadOnly(select.Table.Keyspace)
            ? new LocalReadPlan(select.Table, rows)
            : new ReadPlan(select.Table, key is null ? null : KeyEncoding.Partition(key.Evaluate(context)), rows);
    }

    /// <summary>Without ALLOW FILTERING, Cassandra takes the tokens of the partition key, or the first columns of the primary key.</summary>
    private static void CheckRestrictions(TableMetadata table, IReadOnlyList<Relation> where)
    {
        var restricted = where.Select(relation => table.Get(relation.Column)).ToList();
        var isRange =
            where.All(relation => relation.Kind != RelationKind.Equal) && restricted.All(column => column == table.PartitionKey);
        var isPrefix =
            where.All(relation => relation.Kind == RelationKind.Equal)
            && table.Columns.Take(restricted.Count).Count(column => column.IsPrimaryKey && restricted.Contains(column))
                == restricted.Count;
        if (!isRange && !isPrefix)
        {
            throw CqlException.Invalid(
                "Cannot execute this query as it might involve data filtering, which is not part of the lab"
            );
        }
    }

    private int Limit(BindContext context)
    {
        var value = limit?.Evaluate(context) ?? BoundValue.Unset;
        if (value.IsUnset)
        {
            return int.MaxValue;
        }

        return BinaryPrimitives.TryReadInt32BigEndian(value.Bytes, out var rows) && rows > 0
            ? rows
            : throw CqlException.Invalid("LIMIT must be strictly positive");
    }
}

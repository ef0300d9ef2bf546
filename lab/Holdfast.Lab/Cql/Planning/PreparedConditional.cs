using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>
/// The lab's one lightweight transaction: <c>UPDATE … IF column = value</c>, on a table without clustering columns.
/// </summary>
internal sealed class PreparedConditional(
    string query,
    string? usedKeyspace,
    BoundVariables variables,
    TableMetadata table,
    RowWrite write,
    ColumnWrite condition
) : PreparedStatement(query, usedKeyspace, variables, table)
{
    private readonly TableMetadata table = table;

    /// <summary>
    /// The column of the statement's condition and its expected value; null without a condition. Refuses other forms.
    /// </summary>
    public static ColumnWrite? ConditionOf(Statement statement, TableMetadata table, VariableCollector variables)
    {
        if (
            statement
            is not (
                InsertStatement { IfNotExists: true }
                or UpdateStatement { Condition: not null }
                or DeleteStatement { Condition: not null }
            )
        )
        {
            return null;
        }

        if (
            statement is not UpdateStatement { Condition.Relations: [var relation] } update
            || relation is not { Operator: RelationOperator.Equal, IsToken: false, Columns: [var name] }
            || table.Get(name) is not { IsPrimaryKey: false, Type.IsCollection: false } column
            || !table.Clustering.IsEmpty
            || update.Where.Any(r => r.Operator == RelationOperator.In)
        )
        {
            throw CqlException.Invalid("Lightweight transactions are not part of the lab");
        }

        if (update.Using.Timestamp is not null)
        {
            throw CqlException.Invalid("Cannot provide custom timestamp for conditional updates");
        }

        return new ColumnWrite(column, BoundTerm.Create(relation.Values[0], column.Type, column.Name, variables));
    }

    protected override Plan BindChecked(BindContext context)
    {
        var expected = condition.Term.Evaluate(context);
        return expected.IsUnset
            ? throw CqlException.Invalid("Invalid 'unset' value in condition")
            : new ConditionalPlan(
                table,
                write.ToMutations(table, context)[0],
                condition.Column,
                expected.Bytes,
                context.NowSeconds
            );
    }
}

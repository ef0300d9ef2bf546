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
        if (statement is not UpdateStatement { Condition: { } condition } update)
        {
            return null;
        }

        if (table.Get(condition.Column) is not { IsPrimaryKey: false } column || !table.Clustering.IsEmpty)
        {
            throw CqlException.Invalid("This form of lightweight transaction is not part of the lab");
        }

        if (update.Using.Timestamp is not null)
        {
            throw CqlException.Invalid("Cannot provide custom timestamp for conditional updates");
        }

        return new ColumnWrite(column, BoundTerm.Create(condition.Value, column.Type, column.Name, variables));
    }

    protected override Plan BindChecked(BindContext context)
    {
        var expected = condition.Term.Evaluate(context);
        return expected.IsUnset
            ? throw CqlException.Invalid("Invalid 'unset' value in condition")
            : new ConditionalPlan(table, write.ToMutation(table, context), condition.Column, expected.Bytes, context.NowSeconds);
    }
}

using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>The value that a statement gives one column of the primary key.</summary>
internal sealed class ColumnValue(ColumnMetadata column, BoundTerm term)
{
    public static ColumnValue Of(ColumnMetadata column, Term term, VariableCollector variables)
    {
        if (term is Marker marker && column.Kind == ColumnKind.PartitionKey)
        {
            variables.PartitionKey = marker;
        }

        return new ColumnValue(column, BoundTerm.Create(term, column.Type, column.Name, variables));
    }

    public byte[] Evaluate(BindContext context)
    {
        var value = term.Evaluate(context);
        return value.Bytes
            ?? throw CqlException.Invalid(
                value.IsUnset
                    ? $"Invalid unset value for column {column.Name}"
                    : $"Invalid null value in condition for column {column.Name}"
            );
    }
}

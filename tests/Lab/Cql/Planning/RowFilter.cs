using System.Buffers.Binary;
using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>A condition that is asked of every row.</summary>
internal sealed class RowFilter(ColumnMetadata column, RelationKind kind, ColumnValue value)
{
    public static RowFilter Of(ColumnMetadata column, Relation relation, VariableCollector variables)
    {
        var (type, name) =
            relation.Kind == RelationKind.Equal ? (column.Type, column.Name) : (CqlType.Bigint, "partition key token");
        return new RowFilter(
            column,
            relation.Kind,
            new ColumnValue(column, BoundTerm.Create(relation.Value, type, name, variables))
        );
    }

    /// <summary>The condition with its value.</summary>
    public Func<RowView, bool> Bind(BindContext context)
    {
        var bytes = value.Evaluate(context);
        if (kind == RelationKind.Equal)
        {
            return row => row.Value(column) is { } actual && actual.AsSpan().SequenceEqual(bytes);
        }

        if (!BinaryPrimitives.TryReadInt64BigEndian(bytes, out var token))
        {
            throw CqlException.Invalid("A token may not be empty");
        }

        return row => kind == RelationKind.TokenAfter ? row.Token > token : row.Token <= token;
    }
}

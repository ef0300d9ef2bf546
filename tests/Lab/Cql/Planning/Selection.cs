using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Cql.Types;
using Holdfast.Lab.Protocol;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>One thing that a SELECT returns of each row.</summary>
internal sealed record Selection(ColumnSpec Spec, Func<RowView, BindContext, byte[]?> Read)
{
    public static Selection Of(TableMetadata table, Selector selector)
    {
        if (selector.Kind == SelectorKind.Now)
        {
            return new(Named("system.now()", CqlType.Timeuuid), (_, context) => context.NewTimeUuid());
        }

        var column = table.Get(selector.Column);
        return selector.Kind switch
        {
            SelectorKind.Column => new(Named(column.Name, column.Type), (row, _) => row.Value(column)),
            SelectorKind.Ttl when !column.IsPrimaryKey => new(Named($"ttl({column.Name})", CqlType.Int), (row, _) =>
                row.TimeToLive(column) is { } seconds ? CqlValue.Int(seconds) : null
            ),
            SelectorKind.WriteTime when !column.IsPrimaryKey => new(
                Named($"writetime({column.Name})", CqlType.Bigint),
                (row, _) => row.WriteTime(column) is { } timestamp ? CqlValue.Bigint(timestamp) : null
            ),
            SelectorKind.Token when column == table.PartitionKey => new(
                Named($"system.token({column.Name})", CqlType.Bigint),
                (row, _) => CqlValue.Bigint(row.Token)
            ),
            _ => throw CqlException.Invalid($"Cannot use selection function {selector.Kind} on column {column.Name}"),
        };

        ColumnSpec Named(string name, CqlType type) => ColumnSpecs.Of(table, name, type);
    }
}

using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Cql.Types;

namespace Holdfast.Lab.Cql.Schema;

/// <summary>CREATE TABLE as the definition of a table.</summary>
internal static class TableBuilder
{
    public static TableMetadata Build(CreateTableStatement create, string keyspace, Guid id)
    {
        Check(create);
        var key = create.PrimaryKey.ToList();
        var columns = create.Columns.Select(
            (definition, index) =>
            {
                var (kind, position) = key.IndexOf(definition.Name) switch
                {
                    < 0 => (ColumnKind.Regular, -1),
                    0 => (ColumnKind.PartitionKey, 0),
                    var place => (ColumnKind.Clustering, place - 1),
                };
                return new ColumnMetadata(definition.Name, TypeResolver.Resolve(definition.Type), kind, position, index);
            }
        );
        return new TableMetadata(
            id,
            keyspace,
            create.Table.Name,
            columns,
            create.GraceSeconds ?? TableMetadata.DefaultGraceSeconds
        );
    }

    private static void Check(CreateTableStatement create)
    {
        var table = create.Table.Name;
        HashSet<string> names = new(StringComparer.Ordinal);
        if (create.Columns.FirstOrDefault(column => !names.Add(column.Name)) is { } twice)
        {
            throw CqlException.Invalid($"Duplicate column '{twice.Name}' declaration for table '{table}'");
        }

        if (create.PrimaryKey.Count == 0)
        {
            throw CqlException.Invalid($"No PRIMARY KEY specifed for table '{table}' (exactly one required)");
        }

        if (create.PrimaryKey.FirstOrDefault(name => !names.Remove(name)) is { } unknown)
        {
            throw CqlException.Invalid($"Unknown column '{unknown}' referenced in PRIMARY KEY for table '{table}'");
        }
    }
}

using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Types;

namespace Holdfast.Lab.Cql.SystemTables;

/// <summary>The schema as rows of <c>system_schema</c>.</summary>
internal static class SchemaRows
{
    public static IEnumerable<SystemRow> Stored(string table, SchemaState schema)
    {
        var keyspaces = schema.Keyspaces.Where(k => !k.IsVirtual);
        return table switch
        {
            "keyspaces" => keyspaces.Select(Keyspace),
            "tables" => keyspaces.SelectMany(k => k.Tables.Values).Select(Table),
            "columns" => keyspaces.SelectMany(k => k.Tables.Values).SelectMany(Columns),
            _ => [],
        };
    }

    private static SystemRow Keyspace(KeyspaceMetadata keyspace) => new(
        ("keyspace_name", CqlValue.Text(keyspace.Name)),
        ("durable_writes", CqlValue.Boolean(true)),
        ("replication", CqlValue.Map(keyspace.Replication.ToMap())));

    private static SystemRow Table(TableMetadata table) => new(
        ("keyspace_name", CqlValue.Text(table.Keyspace)),
        ("table_name", CqlValue.Text(table.Name)),
        ("flags", CqlValue.Set([CqlValue.Text("compound")])),
        ("gc_grace_seconds", CqlValue.Int(table.GraceSeconds)),
        ("id", CqlValue.Uuid(table.Id)));

    private static IEnumerable<SystemRow> Columns(TableMetadata table) =>
        table.Columns.OrderBy(c => c.Name, StringComparer.Ordinal).Select(column => new SystemRow(
            ("keyspace_name", CqlValue.Text(table.Keyspace)),
            ("table_name", CqlValue.Text(table.Name)),
            ("column_name", CqlValue.Text(column.Name)),
            ("clustering_order", CqlValue.Text(column.Kind == ColumnKind.Clustering ? "asc" : "none")),
            ("column_name_bytes", CqlValue.Text(column.Name)),
            ("kind", CqlValue.Text(Kind(column.Kind))),
            ("position", CqlValue.Int(column.Position)),
            ("type", CqlValue.Text(column.Type.ToString()))));

    private static string Kind(ColumnKind kind) => kind switch
    {
        ColumnKind.PartitionKey => "partition_key",
        ColumnKind.Clustering => "clustering",
        _ => "regular",
    };
}

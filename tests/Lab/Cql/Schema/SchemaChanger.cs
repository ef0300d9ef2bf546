using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Schema;

/// <summary>Applies a schema statement to a schema, with Cassandra's refusals.</summary>
/// <param name="datacenters">The cluster's data centres, as the coordinator knows them.</param>
/// <param name="nowMicros">The coordinator's clock, of which the ids of new tables are made.</param>
internal sealed class SchemaChanger(IReadOnlyCollection<string> datacenters, long nowMicros)
{
    /// <param name="schema">Before.</param>
    /// <param name="statement">A schema statement.</param>
    /// <param name="used">The keyspace in use, or null.</param>
    public SchemaChangeResult Apply(SchemaState schema, Statement statement, string? used) => statement switch
    {
        CreateKeyspaceStatement create => CreateKeyspace(schema, create),
        CreateTableStatement create => CreateTable(schema, create, used),
        _ => throw new NotSupportedException(statement.GetType().Name),
    };

    private SchemaChangeResult CreateKeyspace(SchemaState schema, CreateKeyspaceStatement create)
    {
        RefuseSystem(create.Keyspace);
        if (schema.FindKeyspace(create.Keyspace) is not null)
        {
            return create.IfNotExists ? Nothing(schema) : throw CqlException.KeyspaceExists(create.Keyspace);
        }

        var keyspace = new KeyspaceMetadata(create.Keyspace, ReplicationParameters.Parse(create.Replication, create.Keyspace, datacenters));
        return new(schema.With(keyspace), new SchemaChange(keyspace.Name, null));
    }

    private SchemaChangeResult CreateTable(SchemaState schema, CreateTableStatement create, string? used)
    {
        string name = SchemaState.KeyspaceOf(create.Table, used);
        RefuseSystem(name);
        var keyspace = schema.FindKeyspace(name) ?? throw NoKeyspace(name);
        if (keyspace.Tables.ContainsKey(create.Table.Name))
        {
            return create.IfNotExists ? Nothing(schema) : throw CqlException.TableExists(name, create.Table.Name);
        }

        var id = NameUuid.Of($"{name}.{create.Table.Name}@{nowMicros}");
        var table = TableBuilder.Build(create, name, id);
        if (!table.Columns.All(c => c.Type is NativeType { Kind: NativeKind.Text or NativeKind.Blob or NativeKind.Int or NativeKind.Bigint })
            || !table.Clustering.All(c => c.Type == CqlType.Text))
        {
            throw CqlException.Invalid("Columns of the lab are text, blob, int or bigint, and clustering columns are text");
        }

        return new(
            schema.With(keyspace.With(table)), new SchemaChange(name, table.Name));
    }

    private static SchemaChangeResult Nothing(SchemaState schema) => new(schema, null);

    private static void RefuseSystem(string keyspace)
    {
        if (SystemTables.SystemKeyspaces.IsReadOnly(keyspace))
        {
            throw CqlException.Unauthorized($"{keyspace} keyspace is not user-modifiable.");
        }
    }

    private static CqlException NoKeyspace(string keyspace) => CqlException.Invalid($"Keyspace '{keyspace}' doesn't exist");
}

using Holdfast.Lab.Cql.Schema;

namespace Holdfast.Lab.Cql.SystemTables;

/// <summary>The keyspaces that every cluster has.</summary>
internal static class SystemKeyspaces
{
    public const string System = "system";
    public const string Schema = "system_schema";
    public const string Views = "system_views";

    public static IReadOnlyList<KeyspaceMetadata> All { get; } =
    [
        Local(System),
        Local(Schema),
        Local(Views) with { IsVirtual = true },
        new("system_auth", ReplicationParameters.Simple(1)),
        new("system_distributed", ReplicationParameters.Simple(3)),
    ];

    /// <summary>No client may change what is in it.</summary>
    public static bool IsReadOnly(string keyspace) => keyspace is System or Schema or Views;

    private static KeyspaceMetadata Local(string name) => SystemTableDefinitions.In(name).Aggregate(
        new KeyspaceMetadata(name, ReplicationParameters.Local), (keyspace, table) => keyspace.With(table));
}

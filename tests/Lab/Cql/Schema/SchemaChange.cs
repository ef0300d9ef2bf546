namespace Holdfast.Lab.Cql.Schema;

/// <summary>What a schema statement created: what its RESULT and the SCHEMA_CHANGE event say.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Table">The table, or null for the keyspace itself.</param>
internal sealed record SchemaChange(string Keyspace, string? Table);

/// <param name="Schema">The schema afterwards.</param>
/// <param name="Change">What changed; null when an IF NOT EXISTS made it nothing.</param>
internal sealed record SchemaChangeResult(SchemaState Schema, SchemaChange? Change);

namespace Holdfast.Lab.Cql.Syntax;

internal sealed record CreateKeyspaceStatement(
    string Keyspace,
    bool IfNotExists,
    IReadOnlyList<KeyValuePair<string, string>> Replication
) : Statement;

internal sealed record ColumnDefinition(string Name, TypeSyntax Type);

/// <param name="Table">The table.</param>
/// <param name="IfNotExists">Whether an existing one is no error.</param>
/// <param name="Columns">Columns in the order written.</param>
/// <param name="PrimaryKey">The one column of the partition key, and then the clustering columns.</param>
/// <param name="GraceSeconds">After <c>WITH gc_grace_seconds =</c>.</param>
internal sealed record CreateTableStatement(
    TableName Table,
    bool IfNotExists,
    IReadOnlyList<ColumnDefinition> Columns,
    IReadOnlyList<string> PrimaryKey,
    int? GraceSeconds
) : Statement;

namespace Holdfast.Engines.Cassandra;

/// <summary>The result of a change of the schema.</summary>
/// <param name="Problem">Null after a success.</param>
/// <param name="HostsBehind">The addresses of hosts that do not have the schema yet. A host that is down gets it when it starts.</param>
public sealed record SchemaResult(string? Problem, IReadOnlyList<string> HostsBehind);

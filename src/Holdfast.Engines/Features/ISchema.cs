namespace Holdfast.Engines.Features;

/// <summary>The engine needs tables that an operator creates: <c>holdfast schema</c>. The store is not open.</summary>
public interface ISchema
{
    /// <summary>Whether the statements depend on the copies in each data centre.</summary>
    bool HasDataCenters => true;

    /// <summary>The statements that create the tables, without semicolons.</summary>
    /// <param name="replicas">The copies of a session in each data centre; empty for the engine's default.</param>
    IReadOnlyList<string> Statements(IReadOnlyList<KeyValuePair<string, int>> replicas);

    /// <summary>Creates what is missing, and changes nothing that is there.</summary>
    Task<SchemaAnswer> ApplyAsync(IReadOnlyList<KeyValuePair<string, int>> replicas, CancellationToken cancellationToken);
}

/// <param name="Text">For the operator: what is there now, or what went wrong.</param>
public sealed record SchemaAnswer(bool IsReady, string Text);

using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>Learns, while a statement is prepared, what each bind marker stands for.</summary>
internal sealed class VariableCollector(int count, TableMetadata? table)
{
    private readonly ColumnSpec?[] specs = new ColumnSpec?[count];

    /// <param name="marker">The marker.</param>
    /// <param name="name">What it is called.</param>
    /// <param name="type">What its value has to be.</param>
    public void Add(Marker marker, string name, CqlType type)
    {
        specs[marker.Index] = new ColumnSpec(table?.Keyspace ?? "", table?.Name ?? "", name, type);
    }

    /// <summary>The marker that holds the partition key, if one does.</summary>
    public Marker? PartitionKey { get; set; }

    public BoundVariables ToVariables()
    {
        int index = Array.IndexOf(specs, null);
        if (index >= 0)
        {
            throw CqlException.Invalid("Bind variables are not supported here");
        }

        return new BoundVariables(specs!, PartitionKey is { } key ? [(short)key.Index] : []);
    }
}

/// <param name="Specs">What each marker stands for, in the order of the markers.</param>
/// <param name="PartitionKeyIndexes">Which marker holds the partition key; empty if none does (protocol v4 and later).</param>
internal sealed record BoundVariables(IReadOnlyList<ColumnSpec> Specs, IReadOnlyList<short> PartitionKeyIndexes);

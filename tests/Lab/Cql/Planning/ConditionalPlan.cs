using Holdfast.Lab.Cql.Schema;
using Holdfast.Lab.Protocol.Types;
using Holdfast.Lab.Storage;

namespace Holdfast.Lab.Cql.Planning;

/// <summary>Write one row if one of its columns has a certain value.</summary>
/// <param name="Table">Of which table.</param>
/// <param name="Update">The change; its timestamps are replaced by the ballot's.</param>
/// <param name="Column">Of the condition.</param>
/// <param name="Expected">Its value; null for none, which a row that does not exist has too.</param>
/// <param name="NowSeconds">The coordinator's clock, by which values expire.</param>
internal sealed record ConditionalPlan(
    TableMetadata Table,
    Mutation Update,
    ColumnMetadata Column,
    byte[]? Expected,
    long NowSeconds
) : Plan
{
    /// <summary>
    /// Whether the condition holds, and the client's result. That has the column only if a row refuted the condition.
    /// </summary>
    public (bool Applies, RowSet Result) Judge(PartitionData current)
    {
        var row = current.Rows is [var only] && only.IsLive(NowSeconds) ? only : null;
        var actual = row is not null && row.TryGetCell(Column.Id, out var cell) && cell.IsLive(NowSeconds) ? cell.Value : null;
        var applies = actual is null ? Expected is null : Expected is not null && actual.AsSpan().SequenceEqual(Expected);
        var applied = ColumnSpecs.Of(Table, "[applied]", CqlType.Boolean);
        byte[] flag = [applies ? (byte)1 : (byte)0];
        if (applies || row is null)
        {
            return (
                applies,
                new RowSet(
                    [applied],
                    [
                        [flag],
                    ]
                )
            );
        }

        return (
            false,
            new RowSet(
                [applied, ColumnSpecs.Of(Table, Column.Name, Column.Type)],
                [
                    [flag, actual],
                ]
            )
        );
    }
}

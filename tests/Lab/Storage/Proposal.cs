namespace Holdfast.Lab.Storage;

/// <summary>What a coordinator proposes under a ballot.</summary>
/// <param name="Ballot">Microseconds. A quorum promises each ballot once only, so it needs no further part to be unique.</param>
/// <param name="Update">
/// Cells of the partition's one row; null changes nothing, and is proposed when a condition did not hold.
/// </param>
internal sealed record Proposal(long Ballot, Mutation? Update)
{
    public static readonly Proposal None = new(long.MinValue, null);

    /// <summary>The same change, written at the time of the ballot. Its values expire when they would have.</summary>
    public static Proposal Of(long ballot, Mutation update)
    {
        var cells = Array.ConvertAll(update.Update.Rows[0].Cells.ToArray(), cell => cell with { Timestamp = ballot });
        return new Proposal(ballot, OneRow(update.Table, update.Key, cells));
    }

    public static Mutation OneRow(Guid table, PartitionKey key, Cell[] cells) =>
        new(table, new PartitionData(key, Deletion.None, [new Row([], Liveness.None, Deletion.None, cells)]));
}

/// <summary>What one replica remembers of the transactions on one partition.</summary>
internal sealed record PaxosState(long Promised, Proposal Accepted, Proposal Committed);

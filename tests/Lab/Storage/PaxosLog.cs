namespace Holdfast.Lab.Storage;

/// <summary>
/// A replica's <see cref="PaxosState"/> of one partition. It is a row of a hidden table in the same store, stamped with the
/// ballots. So a full disk, a loss of power and a reimage affect it in the same way as the data.
/// </summary>
internal sealed class PaxosLog(ReplicaStore store, Guid table, PartitionKey key)
{
    private const int PromisedColumn = 0;
    private const int AcceptedColumn = 1;
    private const int CommittedColumn = 2;

    /// <summary>The hidden table that belongs to this one.</summary>
    public static Guid TableOf(Guid table) => new(Array.ConvertAll(table.ToByteArray(), b => (byte)~b));

    public PaxosState Read()
    {
        if (store.Read(TableOf(table), key) is not { Rows: [var row] })
        {
            return new PaxosState(Proposal.None.Ballot, Proposal.None, Proposal.None);
        }

        return new PaxosState(Decode(row, PromisedColumn).Ballot, Decode(row, AcceptedColumn), Decode(row, CommittedColumn));
    }

    public WriteOutcome Promise(long ballot, TimeSpan now) => Save(now, Cell.Live(PromisedColumn, ballot, []));

    public WriteOutcome Accept(Proposal proposal, TimeSpan now) => Save(now, Encode(AcceptedColumn, proposal));

    /// <summary>Writes the data, and forgets what was accepted up to this ballot.</summary>
    public WriteOutcome Commit(long ballot, Mutation update, TimeSpan now)
    {
        var outcome = store.Apply(update, now);
        return outcome == WriteOutcome.Applied
            ? Save(now, Cell.Tombstone(AcceptedColumn, ballot, 0), Encode(CommittedColumn, new Proposal(ballot, update)))
            : outcome;
    }

    private WriteOutcome Save(TimeSpan now, params Cell[] cells) => store.Apply(Proposal.OneRow(TableOf(table), key, cells), now);

    private static Cell Encode(int column, Proposal proposal)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var cell in proposal.Update is { } update ? update.Update.Rows[0].Cells : [])
        {
            writer.Write(cell.Column);
            writer.Write(cell.TimeToLive);
            writer.Write(cell.LocalDeletionTime);
            writer.Write(cell.Value.Length);
            writer.Write(cell.Value);
        }

        return Cell.Live(column, proposal.Ballot, bytes.ToArray());
    }

    private Proposal Decode(Row row, int column)
    {
        if (!row.TryGetCell(column, out var saved) || saved.IsTombstone)
        {
            return Proposal.None;
        }

        using var reader = new BinaryReader(new MemoryStream(saved.Value));
        List<Cell> cells = [];
        while (reader.BaseStream.Position < saved.Value.Length)
        {
            cells.Add(
                new Cell(
                    Column: reader.ReadInt32(),
                    Timestamp: saved.Timestamp,
                    TimeToLive: reader.ReadInt32(),
                    LocalDeletionTime: reader.ReadInt64(),
                    Value: reader.ReadBytes(reader.ReadInt32())
                )
            );
        }

        return new Proposal(saved.Timestamp, cells.Count == 0 ? null : Proposal.OneRow(table, key, [.. cells]));
    }
}

namespace Holdfast.Engines.Postgres.Vacuum;

/// <summary>The transaction ids that limit vacuum on the primary.</summary>
/// <param name="NextXid">The id of the next transaction.</param>
/// <param name="OldestXid">Vacuum must keep the rows that this transaction or a later one has replaced.</param>
/// <param name="Holder">The transaction, slot, standby or setting that holds vacuum back; null for none.</param>
internal sealed record VacuumAnswer(long NextXid, long OldestXid, VacuumObstacle? Holder)
{
    /// <summary>Why vacuum does not run although most rows are dead; null if it can.</summary>
    public VacuumObstacle? Hindrance { get; init; }
}

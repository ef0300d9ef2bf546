namespace Holdfast.Engines.Postgres.Vacuum;

/// <summary>Measures how long vacuum has been held back on one server. Not thread-safe.</summary>
/// <remarks>
/// PostgreSQL hides the start of another role's transaction, and records none for a slot or a standby. But it shows their transaction
/// ids to everybody, so this class remembers when it saw which id.
/// </remarks>
internal sealed class VacuumHorizon
{
    private const int MaxSamples = 1024;

    private static readonly TimeSpan s_reportAfter = TimeSpan.FromMinutes(1);

    private readonly Queue<(TimeSpan At, long NextXid)> _samples = new();

    /// <summary>Returns what the operator should remove, or null.</summary>
    public VacuumObstacle? Note(VacuumAnswer answer, TimeSpan now)
    {
        if (_samples.Count < MaxSamples)
        {
            _samples.Enqueue((now, answer.NextXid));
        }

        while (_samples.Count > 0 && _samples.Peek().NextXid <= answer.OldestXid)
        {
            _samples.Dequeue();
        }

        return _samples.Count > 0 && now - _samples.Peek().At >= s_reportAfter ? answer.Holder : answer.Hindrance;
    }
}

/// <summary>The transaction ids that limit vacuum on the primary.</summary>
/// <param name="NextXid">The id of the next transaction.</param>
/// <param name="OldestXid">Vacuum must keep the rows that this transaction or a later one has replaced.</param>
/// <param name="Holder">The transaction, slot, standby or setting that holds vacuum back; null for none.</param>
internal sealed record VacuumAnswer(long NextXid, long OldestXid, VacuumObstacle? Holder)
{
    /// <summary>Why vacuum does not run although most rows are dead; null if it can.</summary>
    public VacuumObstacle? Hindrance { get; init; }
}

/// <summary>Something that keeps vacuum from Holdfast's tables.</summary>
/// <param name="Remedy">A sentence without its full stop.</param>
internal sealed record VacuumObstacle(string Name, string Remedy)
{
    public string Describe() =>
        $"Vacuum cannot remove dead rows from Holdfast's tables because of {Name}. "
        + $"The tables grow, and keys that change often get slower. {Remedy}.";
}

namespace Holdfast.Engines.Postgres.Vacuum;

/// <summary>Something that keeps vacuum from Holdfast's tables.</summary>
/// <param name="Remedy">A sentence without its full stop.</param>
internal sealed record VacuumObstacle(string Name, string Remedy)
{
    public string Describe() =>
        $"Vacuum cannot remove dead rows from Holdfast's tables because of {Name}. "
        + $"The tables grow, and keys that change often get slower. {Remedy}.";
}

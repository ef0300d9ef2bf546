namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>
/// Decides when the next probe round of a coordinator is due and which replica sets it covers. Sets of failed requests come first. Of many
/// others, a round covers some.
/// </summary>
internal sealed class ProbeSchedule(HealthOptions options, Random random)
{
    private TimeSpan _due;
    private TimeSpan _interval = HealthOptions.ProbeInterval;
    private int _cursor;

    public bool IsDue(TimeSpan now) => now >= _due;

    /// <summary>The next round at once.</summary>
    public void Hurry(TimeSpan now) => _due = now;

    /// <summary>A round has begun: when the following one is due.</summary>
    public void Began(CoordinatorState state, TimeSpan now)
    {
        _interval = state switch
        {
            CoordinatorState.Probation => HealthOptions.ProbeInterval,
            CoordinatorState.Ejected => TimeSpan.Min(_interval * 1.5, HealthOptions.ProbeIntervalMax),
            _ => HealthOptions.ProbeIntervalMax,
        };
        double spread = 1 + (HealthOptions.ProbeJitter * ((2 * random.NextDouble()) - 1));
        _due = now + (_interval * spread);
    }

    /// <summary>The coordinator entered another state: the interval starts anew, the first round is due at once.</summary>
    public void Restart(TimeSpan now)
    {
        _interval = HealthOptions.ProbeInterval;
        _due = now;
    }

    /// <summary>The replica sets of the next round, without repeats.</summary>
    /// <param name="sets">How many there are, numbered from zero.</param>
    /// <param name="contradicted">The replica sets of failed requests. They come first.</param>
    /// <param name="max">At most so many of the others.</param>
    public List<ReplicaSetId> Cover(int sets, IReadOnlyCollection<ReplicaSetId> contradicted, int max = int.MaxValue)
    {
        int others = Math.Min(Math.Min(sets, options.ProbeCoverage), max);
        List<ReplicaSetId> round = [.. contradicted];
        for (int i = 0; i < others; i++)
        {
            ReplicaSetId set = new((_cursor + i) % sets);
            if (!round.Contains(set))
            {
                round.Add(set);
            }
        }

        _cursor = sets == 0 ? 0 : (_cursor + others) % sets;
        return round;
    }
}

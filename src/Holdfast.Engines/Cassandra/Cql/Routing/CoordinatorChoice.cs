namespace Holdfast.Engines.Cassandra.Cql.Routing;

/// <summary>
/// The choice of a coordinator: of two drawn at random, the one where a request costs less (M. Mitzenmacher, "The Power of Two
/// Choices in Randomized Load Balancing", 2001), but as a matter of odds: at twice the cost a coordinator wins one draw of five.
/// </summary>
/// <remarks>Without odds, a coordinator that is a microsecond slower would get no requests, and a returning one would never warm up.</remarks>
internal static class CoordinatorChoice
{
    /// <summary>Picks one of the candidates.</summary>
    /// <param name="candidates">Coordinators with a weight above zero that have not been tried.</param>
    /// <param name="random">The source of the draws.</param>
    /// <returns>The index of the chosen candidate; -1 where there is none.</returns>
    public static int Pick(ReadOnlySpan<CoordinatorLoad> candidates, Random random)
    {
        if (candidates.Length < 2)
        {
            return candidates.Length - 1;
        }

        int first = random.Next(candidates.Length);
        int second = random.Next(candidates.Length - 1);
        second += second >= first ? 1 : 0;

        // Squared, because in-flight requests lean the other way: with odds of the plain cost a weight of a tenth took 15 %.
        double a = candidates[first].Cost * candidates[first].Cost;
        double b = candidates[second].Cost * candidates[second].Cost;
        return random.NextDouble() * (a + b) < b ? first : second;
    }
}

/// <summary>The load of a coordinator at one moment.</summary>
/// <param name="InFlight">Requests it has not answered yet.</param>
/// <param name="PeakEwma">Its peak-sensitive average latency.</param>
/// <param name="Weight">Its share, above 0 and at most 1.</param>
internal readonly record struct CoordinatorLoad(int InFlight, TimeSpan PeakEwma, double Weight)
{
    /// <summary>The cost of one more request. Less is better.</summary>
    public double Cost => (InFlight + 1) * Math.Max(PeakEwma.TotalMilliseconds, 0.1) / Math.Max(Weight, 0.001);
}

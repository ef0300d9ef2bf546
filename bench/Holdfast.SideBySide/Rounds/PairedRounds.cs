using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Rounds;

/// <summary>
/// Rounds in which each contestant is measured once, in an order that changes from round to round. So all of them meet the
/// same minute of the same machine.
/// </summary>
internal sealed class PairedRounds
{
    public const int MinWarmUps = 2;

    private const int MaxWarmUps = 20;

    private readonly OrderedDictionary<string, List<Sample>> _samples = [];

    public IEnumerable<string> Names => _samples.Keys;

    public IReadOnlyList<Sample> this[string name] => _samples[name];

    public static PairedRounds Measure(IReadOnlyList<Contestant> contestants, RunSettings settings, Workload workload)
    {
        var rounds = new PairedRounds();
        foreach (var contestant in contestants)
        {
            rounds._samples[contestant.Name] = [];
            WarmUp(contestant, settings.RoundLength, workload);
        }

        for (var round = MaxWarmUps; round < MaxWarmUps + settings.Rounds; round++)
        {
            foreach (var contestant in Order(contestants, round))
            {
                rounds._samples[contestant.Name].Add(workload(contestant, settings.RoundLength, round));
            }
        }

        return rounds;
    }

    public Spread Figures(string name, Func<Sample, double> figure) => Spread.Of(_samples[name].Select(figure));

    /// <summary>The mean of the ratios within each round, and where it lies with 95 % confidence.</summary>
    public Interval Interval(string name, Func<Sample, double> figure, string other) =>
        Rounds.Interval.OfRatios(_samples[name].Zip(_samples[other], (own, others) => figure(own) / figure(others)));

    /// <summary>The JIT compiler needs seconds for a new load. Meanwhile it would slow its own server, and the next contestant too.</summary>
    private static void WarmUp(Contestant contestant, TimeSpan length, Workload workload)
    {
        var isCompiling = false;
        for (var round = 0; round < MinWarmUps || (isCompiling && round < MaxWarmUps); round++)
        {
            var before = contestant.CompilationTime;
            workload(contestant, length, round);
            isCompiling = contestant.CompilationTime - before > length / 10;
        }
    }

    /// <summary>Every round begins with the next contestant, and every other round runs backwards.</summary>
    private static IEnumerable<Contestant> Order(IReadOnlyList<Contestant> contestants, int round)
    {
        var rotated = contestants.Skip(round % contestants.Count).Concat(contestants.Take(round % contestants.Count));
        return round % 2 == 0 || contestants.Count == 2 ? rotated : rotated.Reverse(); // two alternate by rotation
    }
}

using Holdfast.SideBySide.Contestants;

namespace Holdfast.SideBySide.Rounds;

/// <summary>
/// Rounds in which each contestant is measured once, in an order that changes from round to round. So all of them meet the
/// same minute of the same machine.
/// </summary>
internal sealed class PairedRounds
{
    // The JIT compiles in the background while the others have their turn. The second round runs the code that it has made.
    public const int WarmUps = 2;

    private readonly OrderedDictionary<string, List<Sample>> _samples = [];

    public IEnumerable<string> Names => _samples.Keys;

    public IReadOnlyList<Sample> this[string name] => _samples[name];

    public static PairedRounds Measure(IReadOnlyList<Contestant> contestants, RunSettings settings, Workload workload)
    {
        var rounds = new PairedRounds();
        foreach (var contestant in contestants)
        {
            rounds._samples[contestant.Name] = [];
        }

        for (var round = 0; round < WarmUps + settings.Rounds; round++)
        {
            foreach (var contestant in Order(contestants, round))
            {
                var sample = workload(contestant, settings.RoundLength, round);
                if (round >= WarmUps)
                {
                    rounds._samples[contestant.Name].Add(sample);
                }
            }
        }

        return rounds;
    }

    public Spread Figures(string name, Func<Sample, double> figure) => Spread.Of(_samples[name].Select(figure));

    /// <summary>The mean of the ratios within each round, and where it lies with 95 % confidence.</summary>
    public Interval Interval(string name, Func<Sample, double> figure, string other) =>
        Rounds.Interval.OfRatios(_samples[name].Zip(_samples[other], (own, others) => figure(own) / figure(others)));

    /// <summary>Every round begins with the next contestant, and every other round runs backwards.</summary>
    private static IEnumerable<Contestant> Order(IReadOnlyList<Contestant> contestants, int round)
    {
        var rotated = contestants.Skip(round % contestants.Count).Concat(contestants.Take(round % contestants.Count));
        return round % 2 == 0 ? rotated : rotated.Reverse();
    }
}

namespace Holdfast.Values;

/// <summary>How the scores that a member has in several sets become one.</summary>
public enum Aggregate
{
    Sum,
    Min,
    Max,
}

/// <summary>Unites, intersects and subtracts sorted sets. A result has each member once, in no order.</summary>
/// <param name="sources">At least one.</param>
public sealed class SortedSetAlgebra(ScoreSource[] sources, Aggregate aggregate, IMemoryMeter meter)
{
    /// <summary>A member's place in a dictionary, which doubles when it grows.</summary>
    private const int UnitedMemberBytes = 72;

    /// <summary>Redis adds in this order, and the order decides how a sum is rounded.</summary>
    private ScoreSource[] SmallestFirst => [.. sources.OrderBy(source => source.Count)];

    public IEnumerable<ScoredMember> Combine(Combination combination) =>
        combination switch
        {
            Combination.Union => Unite(),
            Combination.Intersection => Intersect(),
            Combination.Difference => Subtract(),
        };

    public IEnumerable<ScoredMember> Unite()
    {
        Dictionary<ReadOnlyMemory<byte>, double> scores = new(BytesComparer.Instance);
        foreach (var source in SmallestFirst)
        {
            foreach (var (member, score) in source.Members)
            {
                var weighted = ZeroIfNaN(score * source.Weight);
                var isKnown = scores.TryGetValue(member, out var earlier);
                meter.Hold(isKnown ? 0 : UnitedMemberBytes);
                scores[member] = isKnown ? Merge(earlier, weighted) : weighted;
            }
        }

        return scores.Select(pair => new ScoredMember(pair.Key, pair.Value));
    }

    public IEnumerable<ScoredMember> Intersect()
    {
        var ordered = SmallestFirst;
        foreach (var (member, first) in ordered[0].Members)
        {
            double? score = ZeroIfNaN(first * ordered[0].Weight);
            for (var index = 1; index < ordered.Length && score is not null; index++)
            {
                score = ordered[index].ScoreOf(member) is { } next ? Merge(score.Value, next * ordered[index].Weight) : null;
            }

            if (score is not null)
            {
                yield return new(member, score.Value);
            }
        }
    }

    /// <summary>The members of the first source that no other has.</summary>
    public IEnumerable<ScoredMember> Subtract() =>
        sources[0].Members.Where(scored => sources.Skip(1).All(other => other.ScoreOf(scored.Member) is null));

    /// <summary>An infinity times 0, or the sum of both infinities, counts as 0.</summary>
    private static double ZeroIfNaN(double score) => double.IsNaN(score) ? 0 : score;

    /// <param name="next">If it is NaN, it is neither the least nor the greatest.</param>
    private double Merge(double score, double next) =>
        aggregate switch
        {
            Aggregate.Sum => ZeroIfNaN(score + next),
            Aggregate.Min => next < score ? next : score,
            Aggregate.Max => next > score ? next : score,
        };
}

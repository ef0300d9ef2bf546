namespace Holdfast.Values;

/// <summary>An operand of <see cref="SortedSetAlgebra"/>: a sorted set, or a set whose members all have the score 1.</summary>
/// <param name="ScoreOf">Returns null for what is no member.</param>
/// <param name="Weight">The factor for its scores.</param>
internal readonly record struct ScoreSource(
    int Count,
    IEnumerable<ScoredMember> Members,
    Func<ReadOnlyMemory<byte>, double?> ScoreOf,
    double Weight = 1
)
{
    public static ScoreSource Empty { get; } = new(0, [], _ => null);

    public static ScoreSource Of(SortedSetValue set) => new(set.Count, set.Members, set.ScoreOf);

    public static ScoreSource Of(SetValue set) =>
        new(set.Count, set.Items.Select(member => new ScoredMember(member, 1)), member => set.Contains(member) ? 1 : null);
}

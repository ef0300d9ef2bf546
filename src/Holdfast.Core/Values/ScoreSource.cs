namespace Holdfast.Values;

/// <summary>An operand of <see cref="SortedSetAlgebra"/>: a sorted set, or a set whose members all have the score 1.</summary>
/// <param name="ScoreOf">Returns null for what is no member.</param>
/// <param name="Weight">The factor for its scores.</param>
public readonly record struct ScoreSource(
    int Count,
    IEnumerable<ScoredMember> Members,
    Func<ReadOnlyMemory<byte>, double?> ScoreOf,
    double Weight = 1
)
{
    /// <summary>Reads as much of an operand as the result needs. The count stays that of the whole operand.</summary>
    /// <param name="candidates">The members that the result can have; null for any.</param>
    /// <param name="spareBytes">As <see cref="INamedItems{TPart}.SelectAllAsync"/>.</param>
    public static async ValueTask<ScoreSource> ReadAsync(ICollectionValue operand, ScoreSource? candidates, int spareBytes)
    {
        var source = operand is ISetValue set ? Of(await SelectAsync(set)) : Of(await SelectAsync((ISortedSetValue)operand));
        return source with { Count = operand.Count };

        ValueTask<TPart> SelectAsync<TPart>(INamedItems<TPart> items)
            where TPart : CollectionValue =>
            candidates is { } some
                ? items.SelectAsync(some.Members.Select(scored => scored.Member))
                : items.SelectAllAsync(spareBytes);
    }

    public static ScoreSource Of(SortedSetValue set) => new(set.Count, set.Members, set.ScoreOf);

    public static ScoreSource Of(SetValue set) =>
        new(set.Count, set.Items.Select(member => new ScoredMember(member, 1)), member => set.Contains(member) ? 1 : null);
}

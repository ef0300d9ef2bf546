namespace Holdfast.Values;

public interface ISortedSetValue : INamedItems<SortedSetValue>
{
    ValueTask<int?> FindRankAsync(ReadOnlyMemory<byte> member);

    /// <inheritdoc cref="SortedSetValue.CountWhile"/>
    ValueTask<int> CountWhileAsync(Func<ScoredMember, bool> holds);

    /// <summary>The result is valid until the next edit.</summary>
    ValueTask<IEnumerable<ScoredMember>> ReadAsync(Ranks ranks, Side from);

    /// <inheritdoc cref="Ranks.Draw" path="/param"/>
    ValueTask<IEnumerable<ScoredMember>> DrawAsync(long count);

    /// <summary>Adds members, or gives them other scores.</summary>
    ValueTask SetAsync(IEnumerable<ScoredMember> members);

    ValueTask RemoveAsync(Ranks ranks);

    /// <summary>Removes so many members at most from one side, and returns them in the order in which they leave.</summary>
    async ValueTask<ScoredMember[]> PopAsync(Side side, long most)
    {
        var ranks = new Ranks(0, Count).Page(skipped: 0, most, side);
        ScoredMember[] popped = [.. await ReadAsync(ranks, side)];
        await RemoveAsync(ranks);
        return popped;
    }

    /// <param name="byScore">False if the ends are members.</param>
    async ValueTask<Ranks> FindRangeAsync(RangeEnd lower, RangeEnd upper, bool byScore)
    {
        var start = await CountWhileAsync(lower.IsBefore);
        return new(start, Math.Max(0, await CountWhileAsync(upper.IsBefore) - start));
    }
}

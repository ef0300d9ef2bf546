using Holdfast.Move.Old;
using Holdfast.Values;
using Holdfast.Values.Paging;

namespace Holdfast.Move.Remote;

/// <summary>A rank is the stored one, less the removed members before it, plus the added ones. A new score counts as both.</summary>
internal sealed class RemoteSortedSet(RemoteEntry entry)
    : RemoteNames<SortedSetValue>(entry, "ZCARD", "ZSCAN", "ZREM"),
        ISortedSetValue
{
    private readonly SortedSetValue _removed = new(default, entry.Transaction);
    private readonly SortedSetValue _added = new(default, entry.Transaction);

    protected override OldStep ReadOfAll => Entry.Read("ZRANGE", 0, -1, "WITHSCORES");

    public async ValueTask<int?> FindRankAsync(ReadOnlyMemory<byte> member)
    {
        if ((await SelectAsync([member])).ScoreOf(member) is not { } score)
        {
            return null;
        }

        var isBefore = IsBefore(new(member, score));
        if (_added.ScoreOf(member) is not null)
        {
            var (low, high) = await CountStoredAsync(Scores.Format(score), Scores.Format(score), byScore: true);
            return await SearchAsync(isBefore, low, high);
        }

        return (await Entry.AskAsync([Entry.Read("ZRANK", member.ToArray())]))[0].Items is [var rank]
            ? Shift(NumberOf(rank), isBefore)
            : throw Entry.EndInConflict();
    }

    public ValueTask<int> CountWhileAsync(Func<ScoredMember, bool> holds) => SearchAsync(holds, 0, Count - Growth);

    public async ValueTask<Ranks> FindRangeAsync(RangeEnd lower, RangeEnd upper, bool byScore)
    {
        var (low, high) = await CountStoredAsync(lower.Text, upper.Text, byScore);
        var start = Shift(low, lower.IsBefore);
        return new(start, Math.Max(0, Shift(high, upper.IsBefore) - start));
    }

    public async ValueTask<IEnumerable<ScoredMember>> ReadAsync(Ranks ranks, Side from)
    {
        if (ranks.Count == 0)
        {
            return [];
        }

        // This window has the wanted members, wherever the edits lie.
        var start = Math.Max(0, ranks.Start - _added.Count);
        var stored = await ReadStoredAsync(start, ranks.Start + ranks.Count + _removed.Count);
        var isBefore = start == 0 ? _ => false : IsBefore(stored[0]);
        List<ScoredMember> window =
        [
            .. stored.Where(scored => _removed.ScoreOf(scored.Member) is null),
            .. _added.Members.SkipWhile(isBefore),
        ];
        window.Sort(ScoredMember.Compare);
        var members = window.Skip(ranks.Start - Shift(start, isBefore)).Take(ranks.Count);
        return from == Side.Left ? members : members.Reverse();
    }

    public async ValueTask<IEnumerable<ScoredMember>> DrawAsync(long count) =>
        (await SampleAsync("ZRANDMEMBER", count)).Draw(count);

    public async ValueTask SetAsync(IEnumerable<ScoredMember> members) =>
        await PutAsync("ZADD", [.. members.Select(scored => new Row(scored.Member, Scores.Format(scored.Score)))], row =>
            [row.Value, row.Key.ToArray()]
        );

    public async ValueTask RemoveAsync(Ranks ranks) =>
        await RemoveAsync((await ReadAsync(ranks, Side.Left)).Select(scored => scored.Member));

    protected override OldStep ReadOf(byte[] name) => Entry.Read("ZSCORE", name);

    protected override SortedSetValue PartOf(IEnumerable<Row> rows) =>
        SortedSetValue.Of(rows.Select(row => new ScoredMember(row.Key, ScoreOf(row))), Entry.Transaction);

    protected override void NoteEdit(ReadOnlyMemory<byte> name, Row? stored, Row? edited)
    {
        if (stored is { } before)
        {
            _removed.Set(name, ScoreOf(before));
        }

        _added.Remove(name);
        if (edited is { } after)
        {
            _added.Set(name, ScoreOf(after));
        }
    }

    private static double ScoreOf(Row row) => Scores.Parse(row.Value.Span)!.Value;

    private static Func<ScoredMember, bool> IsBefore(ScoredMember place) => other => ScoredMember.Compare(other, place) < 0;

    /// <summary>Turns the lower end of a range into the upper end of all that lies before the range.</summary>
    private static byte[] Invert(ReadOnlySpan<byte> min, bool byScore) =>
        min switch
        {
            [(byte)'(', .. var bound] => byScore ? [.. bound] : [(byte)'[', .. bound],
            [(byte)'[', .. var bound] => [(byte)'(', .. bound],
            _ => byScore ? [(byte)'(', .. min] : [.. min],
        };

    private int Shift(int storedRank, Func<ScoredMember, bool> isBefore) =>
        Math.Max(0, storedRank - _removed.CountWhile(isBefore) + _added.CountWhile(isBefore));

    /// <summary>Returns the stored ranks at which a range starts and ends.</summary>
    private async ValueTask<(int Low, int High)> CountStoredAsync(
        ReadOnlyMemory<byte> min,
        ReadOnlyMemory<byte> max,
        bool byScore
    )
    {
        var (command, least) = byScore ? ("ZCOUNT", "-inf") : ("ZLEXCOUNT", "-");
        var replies = await Entry.AskAsync([
            Entry.Read(command, least, Invert(min.Span, byScore)),
            Entry.Read(command, least, max.ToArray()),
        ]);
        return (NumberOf(replies[0].Items[0]), NumberOf(replies[1].Items[0]));
    }

    /// <summary>Returns the rank of a place that lies between two stored ranks.</summary>
    private async ValueTask<int> SearchAsync(Func<ScoredMember, bool> isBefore, int low, int high)
    {
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = isBefore((await ReadStoredAsync(middle, middle + 1))[0]) ? (middle + 1, high) : (low, middle);
        }

        return Shift(low, isBefore);
    }

    /// <param name="start">A rank that earlier reads have shown to exist.</param>
    private async ValueTask<List<ScoredMember>> ReadStoredAsync(int start, int end)
    {
        var items = (await Entry.AskAsync([Entry.Read("ZRANGE", start, end - 1, "WITHSCORES")], end - start))[0].Items;
        Remember(items);
        return items.Count > 0 ? [.. OldContent.MembersOf(items)] : throw Entry.EndInConflict();
    }
}

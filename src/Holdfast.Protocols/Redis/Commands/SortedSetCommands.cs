using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for single members of sorted sets. None of them waits for a member: Holdfast is no queue.</summary>
internal static class SortedSetCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("ZCARD", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call)).Count)),
        new("ZSCORE", 3, Keys.First, Operation.Read, async call => (await GetScoresAsync(call)).Items[0]),
        new("ZMSCORE", -3, Keys.First, Operation.Read, GetScoresAsync),
        new("ZRANK", 3, Keys.First, Operation.Read, call => GetRankAsync(call, Side.Left)),
        new("ZREVRANK", 3, Keys.First, Operation.Read, call => GetRankAsync(call, Side.Right)),
        new("ZRANDMEMBER", -2, Keys.First, Operation.Read, DrawAsync, Traits.Slow),
        new("ZSCAN", -3, Keys.First, Operation.Read, ScanAsync, Traits.Slow),
        new(
            "ZADD",
            -4,
            Keys.First,
            Operation.Write,
            call => AddAsync(call, AddOptions.Read(call.Arguments)),
            Traits.Unconditional
        )
        {
            OperationOf = arguments => AddOptions.Read(arguments).Increments ? ReadAndWrite : Operation.Write,
            IsUnconditionalWith = call => AddOptions.Read(call.Arguments).IsNone,
        },
        new("ZREM", -3, Keys.First, Operation.Write, RemoveAsync),
        new("ZINCRBY", 4, Keys.First, ReadAndWrite, call =>
            AddAsync(call, AddOptions.Read(call.Arguments) with { Increments = true })
        ),
        new("ZPOPMIN", -2, Keys.First, ReadAndWrite, call => PopAsync(call, Side.Left)),
        new("ZPOPMAX", -2, Keys.First, ReadAndWrite, call => PopAsync(call, Side.Right)),
        new("ZMPOP", -4, Keys.Counted, ReadAndWrite, PopFromFirstAsync),
    ];

    private static ValueTask<ISortedSetValue> ReadAsync(Call call) => call.SortedSetAsync(call.Key);

    private static async ValueTask<Reply> GetScoresAsync(Call call)
    {
        var set = await (await ReadAsync(call)).SelectAsync(call.Arguments.From(2));
        return Reply.Array([.. call.Arguments.From(2).Select(member => ScoreReplies.Score(set.ScoreOf(member)))]);
    }

    private static async ValueTask<Reply> GetRankAsync(Call call, Side from)
    {
        var set = await ReadAsync(call);
        return await set.FindRankAsync(call.Arguments[2]) is { } rank
            ? Reply.Integer(from == Side.Left ? rank : set.Count - 1 - rank)
            : Reply.Null;
    }

    private static async ValueTask<Reply> DrawAsync(Call call)
    {
        var (count, withScores) = RandomPicks.Parse(call, "WITHSCORES"u8);
        var set = await ReadAsync(call);
        var drawn = ScoreReplies.Members(call, await set.DrawAsync(RandomPicks.Admit(call, set, count)), withScores);
        return call.Arguments.Count > 2 ? drawn : drawn.Items.FirstOrDefault();
    }

    private static async ValueTask<Reply> ScanAsync(Call call) =>
        await ScanOptions.ScanAsync(call, ScanOptions.CursorAt(call, 2), await ReadAsync(call), (part, options) =>
            part
                .Members.Where(scored => options.Matches(scored.Member.Span))
                .SelectMany(scored => new[] { scored.Member, Scores.FormatForScan(scored.Score) })
        );

    private static async ValueTask<Reply> AddAsync(Call call, AddOptions options)
    {
        var arguments = call.Arguments;
        options.Check(arguments);
        List<ScoredMember> given = [];
        for (var index = options.FirstScore; index < arguments.Count; index += 2)
        {
            given.Add(new(arguments[index + 1], call.ScoreAt(index)));
        }

        var set = await ReadAsync(call);
        var (added, changed) = (0, 0);
        var stored = await set.SelectAsync(given.Select(scored => scored.Member));
        Dictionary<ReadOnlyMemory<byte>, double> scores = new(BytesComparer.Instance);
        double? result = null;
        foreach (var (member, score) in given)
        {
            var old = scores.TryGetValue(member, out var earlier) ? earlier : stored.ScoreOf(member);
            result = options.Apply(old, score);
            if (result is not null && result != old)
            {
                scores[member] = result.Value;
                changed++;
                added += old is null ? 1 : 0;
            }
        }

        if (changed > 0)
        {
            await set.SetAsync(scores.Select(pair => new ScoredMember(pair.Key, pair.Value)));
            await call.SaveAsync(call.Key, set);
        }

        return options.Increments ? ScoreReplies.Score(result) : Reply.Integer(options.CountsChanged ? changed : added);
    }

    private static async ValueTask<Reply> RemoveAsync(Call call)
    {
        var set = await ReadAsync(call);
        return await call.SaveCountedAsync(set, await set.RemoveAsync(call.Arguments.From(2)), Intent.Remove);
    }

    private static async ValueTask<Reply> PopAsync(Call call, Side side)
    {
        var hasCount = call.Arguments.Count <= 3 ? call.Arguments.Count == 3 : throw Errors.Syntax();
        var popped = await PopAsync(call, 0, side, hasCount ? call.IntegerAt(2, least: 0, ListCommands.NotPositive) : 1);
        return hasCount ? ScoreReplies.Members(call, popped, withScores: true) : ScoreReplies.InTurn(popped);
    }

    private static async ValueTask<Reply> PopFromFirstAsync(Call call)
    {
        var (side, count) = MultiPop.Parse(call, SideAt);
        for (var key = 0; key < call.KeyCount; key++)
        {
            if (await PopAsync(call, key, side, count) is [_, ..] popped)
            {
                return Reply.Array(Reply.String(call.NameOfKey(key)), ScoreReplies.Pairs(popped));
            }
        }

        return Reply.NullArray;
    }

    /// <param name="key">The index among the keys.</param>
    private static async ValueTask<ScoredMember[]> PopAsync(Call call, int key, Side side, long most)
    {
        var set = await call.SortedSetAsync(call.KeyAt(key));
        var popped = await set.PopAsync(side, most);
        if (popped.Length > 0)
        {
            await call.SaveAsync(call.KeyAt(key), set, intent: Intent.Remove);
        }

        return popped;
    }

    private static Side SideAt(Call call, int index) =>
        call.Arguments.WordAt(index) switch
        {
            "MIN" => Side.Left,
            "MAX" => Side.Right,
            _ => throw Errors.Syntax(),
        };
}

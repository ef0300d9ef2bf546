using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for ranges in sorted sets.</summary>
internal static class SortedSetRangeCommands
{
    public static readonly Command[] Rows =
    [
        Show("ZRANGE", by: null, from: null),
        Show("ZREVRANGE", RangeBy.Rank, Side.Right),
        Show("ZRANGEBYSCORE", RangeBy.Score, Side.Left),
        Show("ZREVRANGEBYSCORE", RangeBy.Score, Side.Right),
        Show("ZRANGEBYLEX", RangeBy.Member, Side.Left),
        Show("ZREVRANGEBYLEX", RangeBy.Member, Side.Right),
        new("ZCOUNT", 4, Keys.First, Operation.Read, call => CountAsync(call, RangeBy.Score)),
        new("ZLEXCOUNT", 4, Keys.First, Operation.Read, call => CountAsync(call, RangeBy.Member)),
        new("ZREMRANGEBYRANK", 4, Keys.First, Operation.Write, call => RemoveAsync(call, RangeBy.Rank)),
        new("ZREMRANGEBYSCORE", 4, Keys.First, Operation.Write, call => RemoveAsync(call, RangeBy.Score)),
        new("ZREMRANGEBYLEX", 4, Keys.First, Operation.Write, call => RemoveAsync(call, RangeBy.Member)),
        new("ZRANGESTORE", -5, Keys.FirstTwo, Operation.Read | Operation.Write, StoreAsync) { ReplacedKey = 0 },
    ];

    private static Command Show(string name, RangeBy? by, Side? from) => new(name, -4, Keys.First, Operation.Read, async call =>
        {
            var query = RangeQuery.Parse(call, by, from);
            return ScoreReplies.Members(call, await query.ReadAsync(await call.SortedSetAsync(call.Key)), query.WithScores);
        });

    private static async ValueTask<Reply> CountAsync(Call call, RangeBy by)
    {
        var query = RangeQuery.Parse(call, by, Side.Left);
        return Reply.Integer((await query.FindAsync(await call.SortedSetAsync(call.Key))).Count);
    }

    private static async ValueTask<Reply> RemoveAsync(Call call, RangeBy by)
    {
        var query = RangeQuery.Parse(call, by, Side.Left);
        var set = await call.SortedSetAsync(call.Key);
        var ranks = await query.FindAsync(set);
        await set.RemoveAsync(ranks);
        return await call.SaveCountedAsync(set, ranks.Count, Intent.Remove);
    }

    private static async ValueTask<Reply> StoreAsync(Call call)
    {
        var query = RangeQuery.Parse(call, by: null, from: null, takesWithScores: false);
        var source = await call.SortedSetAsync(call.KeyAt(1));
        return await call.StoreResultAsync(SortedSetValue.Of(await query.ReadAsync(source), call.Transaction));
    }
}

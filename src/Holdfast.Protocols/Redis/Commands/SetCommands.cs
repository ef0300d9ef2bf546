using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Values;
using Members = System.Collections.Generic.IEnumerable<System.ReadOnlyMemory<byte>>;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for sets.</summary>
internal static class SetCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("SMEMBERS", 2, Keys.First, Operation.Read, async call =>
            Reply.Strings((await (await ReadAsync(call, 0)).SelectAllAsync(Reply.OverheadBytes)).Items, ReplyKind.Set)
        ),
        new(
            "SCARD",
            2,
            Keys.First,
            Operation.Read,
            async call => Reply.Integer((await ReadAsync(call, 0)).Count),
            Traits.NamedItems
        ),
        new("SISMEMBER", 3, Keys.First, Operation.Read, async call => (await AreMembersAsync(call)).Items[0], Traits.NamedItems),
        new("SMISMEMBER", -3, Keys.First, Operation.Read, AreMembersAsync, Traits.NamedItems),
        new("SRANDMEMBER", -2, Keys.First, Operation.Read, DrawAsync, Traits.Slow),
        new("SSCAN", -3, Keys.First, Operation.Read, ScanAsync, Traits.Slow),
        new("SINTER", -2, Keys.All, Operation.Read, call => ShowAsync(call, Combination.Intersection)),
        new("SUNION", -2, Keys.All, Operation.Read, call => ShowAsync(call, Combination.Union)),
        new("SDIFF", -2, Keys.All, Operation.Read, call => ShowAsync(call, Combination.Difference)),
        new("SINTERCARD", -3, Keys.Counted, Operation.Read, CountIntersectionAsync),
        new("SADD", -3, Keys.First, Operation.Write, AddAsync, Traits.Unconditional | Traits.NamedItems),
        new("SREM", -3, Keys.First, Operation.Write, RemoveAsync, Traits.NamedItems),
        new("SPOP", -2, Keys.First, ReadAndWrite, PopAsync),
        new("SMOVE", 4, Keys.FirstTwo, ReadAndWrite, MoveAsync),
        new("SINTERSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Combination.Intersection)) { ReplacedKey = 0 },
        new("SUNIONSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Combination.Union)) { ReplacedKey = 0 },
        new("SDIFFSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Combination.Difference)) { ReplacedKey = 0 },
    ];

    /// <param name="key">The index among the keys.</param>
    private static ValueTask<ISetValue> ReadAsync(Call call, int key) => call.SetAsync(call.KeyAt(key));

    private static async ValueTask<Reply> AreMembersAsync(Call call)
    {
        var set = await (await ReadAsync(call, 0)).SelectAsync(call.Arguments.From(2));
        return Reply.Array([.. call.Arguments.From(2).Select(member => Reply.Integer(set.Contains(member)))]);
    }

    private static async ValueTask<Reply> ScanAsync(Call call) =>
        await ScanOptions.ScanAsync(call, ScanOptions.CursorAt(call, 2), await ReadAsync(call, 0), (part, options) =>
            part.Items.Where(member => options.Matches(member.Span))
        );

    private static async ValueTask<Reply> AddAsync(Call call)
    {
        var set = await ReadAsync(call, 0);
        return await call.SaveCountedAsync(set, await set.AddAsync(call.Arguments.From(2)), Intent.Edit);
    }

    private static async ValueTask<Reply> RemoveAsync(Call call)
    {
        var set = await ReadAsync(call, 0);
        return await call.SaveCountedAsync(set, await set.RemoveAsync(call.Arguments.From(2)), Intent.Remove);
    }

    private static async ValueTask<Reply> MoveAsync(Call call)
    {
        var from = await ReadAsync(call, 0);
        if (from.IsEmpty)
        {
            return Reply.Integer(0);
        }

        var (to, member) = (await ReadAsync(call, 1), call.Arguments[3]);
        if (from == to || await from.RemoveAsync([member]) == 0)
        {
            return Reply.Integer((await from.SelectAsync([member])).Contains(member));
        }

        await call.SaveAsync(call.Key, from);
        if (await to.AddAsync([member]) > 0)
        {
            await call.SaveAsync(call.KeyAt(1), to);
        }

        return Reply.Integer(1);
    }

    private static async ValueTask<Reply> DrawAsync(Call call)
    {
        var count = HasCount(call) ? call.IntegerAt(2, least: -long.MaxValue) : 1;
        var set = await ReadAsync(call, 0);
        return DrawnReply(call, await set.DrawAsync(RandomPicks.Admit(call, set, count)), ReplyKind.Array);
    }

    private static async ValueTask<Reply> PopAsync(Call call)
    {
        var count = HasCount(call) ? call.IntegerAt(2, least: 0, ListCommands.NotPositive) : 1;
        var set = await ReadAsync(call, 0);
        var drawn = await set.DrawAsync(count);
        if (await set.RemoveAsync(drawn) > 0)
        {
            await call.SaveAsync(call.Key, set, intent: Intent.Remove);
        }

        return DrawnReply(call, drawn, ReplyKind.Set);
    }

    private static bool HasCount(Call call) => call.Arguments.Count <= 3 ? call.Arguments.Count == 3 : throw Errors.Syntax();

    private static Reply DrawnReply(Call call, ReadOnlyMemory<byte>[] drawn, ReplyKind kind)
    {
        if (HasCount(call))
        {
            return Reply.Strings(drawn, kind);
        }

        return drawn is [var member] ? Reply.String(member) : Reply.Null;
    }

    /// <summary>Returns each member of the result once.</summary>
    private static async ValueTask<Members> CombineAsync(Call call, int firstKey, Combination combination)
    {
        List<ICollectionValue> sets = [];
        for (var key = firstKey; key < call.KeyCount; key++)
        {
            sets.Add(await ReadAsync(call, key));
        }

        SortedSetAlgebra algebra = new(
            await Operands.ReadAsync(sets, combination, call.Transaction),
            Aggregate.Max,
            call.Transaction
        );
        return algebra.Combine(combination).Select(scored => scored.Member);
    }

    private static async ValueTask<Reply> ShowAsync(Call call, Combination combination) =>
        Reply.Strings(await CombineAsync(call, 0, combination), ReplyKind.Set);

    private static async ValueTask<Reply> StoreAsync(Call call, Combination combination) =>
        await call.StoreResultAsync(SetValue.Of(await CombineAsync(call, 1, combination), call.Transaction));

    private static async ValueTask<Reply> CountIntersectionAsync(Call call)
    {
        var arguments = call.Arguments;
        if (call.IntegerAt(1, least: 1, ListCommands.NoKeys) > call.KeyCount)
        {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }

        long limit = 0;
        for (var index = 2 + call.KeyCount; index < arguments.Count; index += 2)
        {
            limit =
                arguments.Is(index, "LIMIT"u8) && index + 1 < arguments.Count
                    ? call.IntegerAt(index + 1, least: 0, "ERR LIMIT can't be negative")
                    : throw Errors.Syntax();
        }

        var count = (await CombineAsync(call, 0, Combination.Intersection))
            .Take(limit == 0 ? int.MaxValue : int.CreateSaturating(limit))
            .Count();
        return Reply.Integer(count);
    }
}

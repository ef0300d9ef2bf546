using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;
using Holdfast.Values;
using Members = System.Collections.Generic.HashSet<System.ReadOnlyMemory<byte>>;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for sets.</summary>
internal static class SetCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("SMEMBERS", 2, Keys.First, Operation.Read, async call =>
            Reply.Strings((await ReadAsync(call, 0)).Items, ReplyKind.Set)
        ),
        new("SCARD", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call, 0)).Items.Count)),
        new("SISMEMBER", 3, Keys.First, Operation.Read, async call => (await AreMembersAsync(call)).Items[0]),
        new("SMISMEMBER", -3, Keys.First, Operation.Read, AreMembersAsync),
        new("SRANDMEMBER", -2, Keys.First, Operation.Read, DrawAsync, Traits.Slow),
        new("SSCAN", -3, Keys.First, Operation.Read, call => ScanOptions.ScanAsync(call, EntryKind.Set, width: 1), Traits.Slow),
        new("SINTER", -2, Keys.All, Operation.Read, call => ShowAsync(call, Intersect)),
        new("SUNION", -2, Keys.All, Operation.Read, call => ShowAsync(call, Unite)),
        new("SDIFF", -2, Keys.All, Operation.Read, call => ShowAsync(call, Subtract)),
        new("SINTERCARD", -3, Keys.Counted, Operation.Read, CountIntersectionAsync),
        new("SADD", -3, Keys.First, Operation.Write, async call => Reply.Integer(await ChangeAsync(call, 0, Unite))),
        new("SREM", -3, Keys.First, Operation.Write, async call => Reply.Integer(await ChangeAsync(call, 0, Subtract))),
        new("SPOP", -2, Keys.First, ReadAndWrite, PopAsync),
        new("SMOVE", 4, Keys.FirstTwo, ReadAndWrite, MoveAsync),
        new("SINTERSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Intersect)),
        new("SUNIONSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Unite)),
        new("SDIFFSTORE", -3, Keys.All, ReadAndWrite, call => StoreAsync(call, Subtract)),
    ];

    private delegate void Combine(Members members, IEnumerable<ReadOnlyMemory<byte>> others);

    private static void Intersect(Members members, IEnumerable<ReadOnlyMemory<byte>> others) => members.IntersectWith(others);

    private static void Unite(Members members, IEnumerable<ReadOnlyMemory<byte>> others) => members.UnionWith(others);

    private static void Subtract(Members members, IEnumerable<ReadOnlyMemory<byte>> others) => members.ExceptWith(others);

    private static ValueTask<Collection> ReadAsync(Call call, int key) =>
        Collection.ReadAsync(call, call.KeyAt(key), EntryKind.Set);

    private static Members MembersOf(Collection set) => new(set.Items, BytesComparer.Instance);

    private static async ValueTask<Reply> AreMembersAsync(Call call)
    {
        var members = MembersOf(await ReadAsync(call, 0));
        return Reply.Array([.. call.Arguments.From(2).Select(member => Reply.Integer(members.Contains(member)))]);
    }

    /// <summary>Adds or removes the arguments after the keys. Returns for how many that changed the set.</summary>
    private static async ValueTask<int> ChangeAsync(Call call, int key, Combine combine)
    {
        var set = await ReadAsync(call, key);
        var members = MembersOf(set);
        combine(members, call.Arguments.From(1 + call.KeyCount));
        if (members.Count != set.Items.Count || set.IsMissing)
        {
            await set.WriteAsync(members);
        }

        return Math.Abs(members.Count - set.Items.Count);
    }

    private static async ValueTask<Reply> MoveAsync(Call call)
    {
        var from = await ReadAsync(call, 0);
        if (from.IsMissing)
        {
            return Reply.Integer(0);
        }

        await ReadAsync(call, 1); // for its error, before anything changes
        var isMember = MembersOf(from).Contains(call.Arguments[3]);
        if (isMember && call.Key != call.KeyAt(1))
        {
            await ChangeAsync(call, 0, Subtract);
            await ChangeAsync(call, 1, Unite);
        }

        return Reply.Integer(isMember);
    }

    private static async ValueTask<Reply> DrawAsync(Call call)
    {
        var count = HasCount(call) ? call.IntegerAt(2, least: -long.MaxValue) : 1;
        return DrawnReply(call, Draw(await ReadAsync(call, 0), count), ReplyKind.Array);
    }

    private static async ValueTask<Reply> PopAsync(Call call)
    {
        var count = HasCount(call) ? call.IntegerAt(2, least: 0, ListCommands.NotPositive) : 1;
        var set = await ReadAsync(call, 0);
        var drawn = Draw(set, count);
        if (drawn.Count > 0)
        {
            await set.WriteAsync([.. set.Items.Except(drawn, BytesComparer.Instance)]);
        }

        return DrawnReply(call, drawn, ReplyKind.Set);
    }

    private static bool HasCount(Call call) => call.Arguments.Count <= 3 ? call.Arguments.Count == 3 : throw Errors.Syntax();

    private static List<ReadOnlyMemory<byte>> Draw(Collection set, long count) =>
        [.. RandomPicks.Draw(set.Call.Transaction, set.Items.Count, count).Select(index => set.Items[index])];

    private static Reply DrawnReply(Call call, List<ReadOnlyMemory<byte>> drawn, ReplyKind kind)
    {
        if (HasCount(call))
        {
            return Reply.Strings(drawn, kind);
        }

        return drawn is [var member] ? Reply.String(member) : Reply.Null;
    }

    private static async ValueTask<Members> CombineAsync(Call call, int firstKey, Combine combine)
    {
        var members = MembersOf(await ReadAsync(call, firstKey));
        for (var key = firstKey + 1; key < call.KeyCount; key++)
        {
            combine(members, (await ReadAsync(call, key)).Items);
        }

        return members;
    }

    private static async ValueTask<Reply> ShowAsync(Call call, Combine combine) =>
        Reply.Strings(await CombineAsync(call, 0, combine), ReplyKind.Set);

    private static async ValueTask<Reply> StoreAsync(Call call, Combine combine)
    {
        var members = await CombineAsync(call, 1, combine);
        await new Collection(call, call.Key, EntryKind.Set, [], EndsAtMs: 0).WriteAsync(members);
        return Reply.Integer(members.Count);
    }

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

        var count = (await CombineAsync(call, 0, Intersect)).Count;
        return Reply.Integer(limit == 0 ? count : Math.Min(count, limit));
    }
}

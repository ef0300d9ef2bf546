using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for lists. None of them waits for an item: Holdfast is no queue.</summary>
internal static class ListCommands
{
    public const string NotPositive = "ERR value is out of range, must be positive";
    public const string NoKeys = "ERR numkeys should be greater than 0";

    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("LLEN", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call)).Count)),
        new("LINDEX", 3, Keys.First, Operation.Read, GetAsync),
        new("LRANGE", 4, Keys.First, Operation.Read, GetRangeAsync),
        new("LPOS", -3, Keys.First, Operation.Read, FindAsync),
        new("LPUSH", -3, Keys.First, Operation.Write, call => PushAsync(call, Side.Left, creates: true)),
        new("RPUSH", -3, Keys.First, Operation.Write, call => PushAsync(call, Side.Right, creates: true)),
        new("LPUSHX", -3, Keys.First, Operation.Write, call => PushAsync(call, Side.Left, creates: false)),
        new("RPUSHX", -3, Keys.First, Operation.Write, call => PushAsync(call, Side.Right, creates: false)),
        new("LSET", 4, Keys.First, Operation.Write, SetAsync),
        new("LINSERT", 5, Keys.First, Operation.Write, InsertAsync),
        new("LREM", 4, Keys.First, Operation.Write, RemoveAsync),
        new("LTRIM", 4, Keys.First, Operation.Write, TrimAsync),
        new("LPOP", -2, Keys.First, ReadAndWrite, call => PopAsync(call, Side.Left)),
        new("RPOP", -2, Keys.First, ReadAndWrite, call => PopAsync(call, Side.Right)),
        new("LMPOP", -4, Keys.Counted, ReadAndWrite, PopFromFirstAsync),
        new("LMOVE", 5, Keys.FirstTwo, ReadAndWrite, call => MoveAsync(call, SideAt(call, 3), SideAt(call, 4))),
        new("RPOPLPUSH", 3, Keys.FirstTwo, ReadAndWrite, call => MoveAsync(call, Side.Right, Side.Left)),
    ];

    /// <param name="key">The index among the keys.</param>
    private static ValueTask<IListValue> ReadAsync(Call call, int key = 0) => call.ListAsync(call.KeyAt(key));

    private static Side SideAt(Call call, int index) =>
        call.Arguments.WordAt(index) switch
        {
            "LEFT" => Side.Left,
            "RIGHT" => Side.Right,
            _ => throw Errors.Syntax(),
        };

    /// <summary>An index below 0 counts from the end. Returns null for one outside the list.</summary>
    private static int? PlaceOf(long index, IListValue list) =>
        (index < 0 ? index + list.Count : index) is >= 0 and var place && place < list.Count ? (int)place : null;

    private static async ValueTask<Reply> GetAsync(Call call)
    {
        var list = await ReadAsync(call);
        return !list.IsEmpty && PlaceOf(call.IntegerAt(2), list) is { } place
            ? Reply.String((await list.ReadAsync(new(place, 1))).Single())
            : Reply.Null;
    }

    private static async ValueTask<Reply> GetRangeAsync(Call call)
    {
        var (first, last) = (call.IntegerAt(2), call.IntegerAt(3));
        var list = await ReadAsync(call);
        return Reply.Strings(await list.ReadAsync(Ranks.Between(first, last, list)));
    }

    private static async ValueTask<Reply> FindAsync(Call call)
    {
        var arguments = call.Arguments;
        long rank = 1;
        long searched = 0;
        long? count = null;
        for (var index = 3; index < arguments.Count; index += 2)
        {
            switch (index + 1 < arguments.Count ? arguments.WordAt(index) : "")
            {
                case "RANK":
                    rank = call.IntegerAt(index + 1, least: -long.MaxValue) is not 0 and var given ? given : throw RankIsZero();
                    break;
                case "COUNT":
                    count = call.IntegerAt(index + 1, least: 0, "ERR COUNT can't be negative");
                    break;
                case "MAXLEN":
                    searched = call.IntegerAt(index + 1, least: 0, "ERR MAXLEN can't be negative");
                    break;
                default:
                    throw Errors.Syntax();
            }
        }

        var places = (await ReadAsync(call))
            .FindAsync(arguments[2], rank > 0 ? Side.Left : Side.Right, searched == 0 ? long.MaxValue : searched)
            .Skip(int.CreateSaturating(Math.Abs(rank) - 1))
            .Select(place => Reply.Integer(place));
        return count is { } most
            ? Reply.Array(await (most == 0 ? places : places.Take(int.CreateSaturating(most))).ToArrayAsync())
            : await places.FirstOrDefaultAsync();

        static CommandException RankIsZero() =>
            new(
                "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
                    + "or use negative to start from the end of the list"
            );
    }

    private static async ValueTask<Reply> PushAsync(Call call, Side side, bool creates)
    {
        var list = await ReadAsync(call);
        if (creates || !list.IsEmpty)
        {
            foreach (var element in call.Arguments.From(2))
            {
                await list.PushAsync(side, element);
            }

            await call.SaveAsync(call.Key, list);
        }

        return Reply.Integer(list.Count);
    }

    private static async ValueTask<Reply> SetAsync(Call call)
    {
        var list = await ReadAsync(call);
        var place = list.IsEmpty ? throw Errors.NoSuchKey() : PlaceOf(call.IntegerAt(2), list);
        await list.ReplaceAsync(place ?? throw new CommandException("ERR index out of range"), call.Arguments[3]);
        await call.SaveAsync(call.Key, list);
        return Reply.Ok;
    }

    private static async ValueTask<Reply> InsertAsync(Call call)
    {
        var offset = call.Arguments.WordAt(2) switch
        {
            "BEFORE" => 0,
            "AFTER" => 1,
            _ => throw Errors.Syntax(),
        };
        var list = await ReadAsync(call);
        var place = await list.FindAsync(call.Arguments[3], Side.Left).FirstOrDefaultAsync(-1);
        if (place < 0)
        {
            return Reply.Integer(list.IsEmpty ? 0 : -1);
        }

        await list.InsertAsync(place + offset, call.Arguments[4]);
        await call.SaveAsync(call.Key, list);
        return Reply.Integer(list.Count);
    }

    private static async ValueTask<Reply> RemoveAsync(Call call)
    {
        var count = call.IntegerAt(2);
        var list = await ReadAsync(call);
        var most = count == 0 ? int.MaxValue : int.CreateSaturating(Int128.Abs(count));
        var removed = await list.RemoveAsync(call.Arguments[3], count < 0 ? Side.Right : Side.Left, most);
        if (removed > 0 || list.IsEmpty)
        {
            await call.SaveAsync(call.Key, list, intent: Intent.Remove);
        }

        return Reply.Integer(removed);
    }

    private static async ValueTask<Reply> TrimAsync(Call call)
    {
        var (first, last) = (call.IntegerAt(2), call.IntegerAt(3));
        var list = await ReadAsync(call);
        await list.TrimAsync(Ranks.Between(first, last, list));
        await call.SaveAsync(call.Key, list, intent: Intent.Remove);
        return Reply.Ok;
    }

    private static async ValueTask<Reply> PopAsync(Call call, Side side)
    {
        var hasCount = call.Arguments.Count <= 3 ? call.Arguments.Count == 3 : throw Errors.WrongArity(call.Command!);
        var count = hasCount ? call.IntegerAt(2, least: 0, NotPositive) : 1;
        var list = await ReadAsync(call);
        if (list.IsEmpty)
        {
            return hasCount ? Reply.NullArray : Reply.Null;
        }

        var popped = await PopAsync(call, 0, list, side, count);
        return hasCount ? Reply.Strings(popped) : Reply.String(popped[0]);
    }

    /// <summary>Returns the elements in the order in which they leave.</summary>
    /// <param name="key">The index of the list's key among the keys.</param>
    private static async ValueTask<ReadOnlyMemory<byte>[]> PopAsync(Call call, int key, IListValue list, Side side, long most)
    {
        var popped = await list.PopAsync(side, most);
        if (popped.Length > 0)
        {
            await call.SaveAsync(call.KeyAt(key), list, intent: Intent.Remove);
        }

        return popped;
    }

    private static async ValueTask<Reply> PopFromFirstAsync(Call call)
    {
        var (side, count) = MultiPop.Parse(call, SideAt);
        for (var key = 0; key < call.KeyCount; key++)
        {
            if (await ReadAsync(call, key) is { IsEmpty: false } list)
            {
                return Reply.Array(
                    Reply.String(call.NameOfKey(key)),
                    Reply.Strings(await PopAsync(call, key, list, side, count))
                );
            }
        }

        return Reply.NullArray;
    }

    private static async ValueTask<Reply> MoveAsync(Call call, Side fromSide, Side toSide)
    {
        var from = await ReadAsync(call);
        if (from.IsEmpty)
        {
            return Reply.Null;
        }

        // For one key, both are the same list.
        var to = await ReadAsync(call, 1);
        var moved = (await from.PopAsync(fromSide, most: 1))[0];
        await to.PushAsync(toSide, moved);
        await call.SaveAsync(call.Key, from);
        await call.SaveAsync(call.KeyAt(1), to);
        return Reply.String(moved);
    }
}

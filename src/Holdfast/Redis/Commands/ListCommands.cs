using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for lists. None of them waits for an item: Holdfast is no queue.</summary>
internal static class ListCommands
{
    public const string NotPositive = "ERR value is out of range, must be positive";
    public const string NoKeys = "ERR numkeys should be greater than 0";

    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("LLEN", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call)).Items.Count)),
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

    private enum Side
    {
        Left,
        Right,
    }

    private static ValueTask<Collection> ReadAsync(Call call, int key = 0) =>
        Collection.ReadAsync(call, call.KeyAt(key), EntryKind.List);

    private static Side SideAt(Call call, int index) =>
        call.Arguments.WordAt(index) switch
        {
            "LEFT" => Side.Left,
            "RIGHT" => Side.Right,
            _ => throw Errors.Syntax(),
        };

    /// <summary>An index below 0 counts from the end. Returns null for one outside the list.</summary>
    private static int? PlaceOf(long index, Collection list) =>
        (index < 0 ? index + list.Items.Count : index) is >= 0 and var place && place < list.Items.Count ? (int)place : null;

    /// <summary>The items from one index to another, as far as the list has them.</summary>
    private static List<ReadOnlyMemory<byte>> Between(Collection list, long first, long last)
    {
        var count = list.Items.Count;
        first = Math.Max(first < 0 ? first + count : first, 0);
        last = Math.Min(last < 0 ? last + count : last, count - 1);
        return first > last ? [] : list.Items[(int)first..((int)last + 1)];
    }

    /// <summary>The places of an item, from one side on.</summary>
    private static IEnumerable<int> PlacesOf(
        ReadOnlyMemory<byte> item,
        Collection list,
        Side from,
        long searched = long.MaxValue
    ) =>
        Enumerable
            .Range(0, (int)Math.Min(list.Items.Count, searched))
            .Select(step => from == Side.Left ? step : list.Items.Count - 1 - step)
            .Where(place => list.Items[place].Span.SequenceEqual(item.Span));

    private static async ValueTask<Reply> GetAsync(Call call)
    {
        var list = await ReadAsync(call);
        return !list.IsMissing && PlaceOf(call.IntegerAt(2), list) is { } place ? Reply.String(list.Items[place]) : Reply.Null;
    }

    private static async ValueTask<Reply> GetRangeAsync(Call call)
    {
        var (first, last) = (call.IntegerAt(2), call.IntegerAt(3));
        return Reply.Strings(Between(await ReadAsync(call), first, last));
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

        var places = PlacesOf(
                arguments[2],
                await ReadAsync(call),
                rank > 0 ? Side.Left : Side.Right,
                searched == 0 ? long.MaxValue : searched
            )
            .Skip(int.CreateSaturating(Math.Abs(rank) - 1))
            .Select(place => Reply.Integer(place));
        return count is { } most
            ? Reply.Array([.. most == 0 ? places : places.Take(int.CreateSaturating(most))])
            : places.FirstOrDefault();

        static CommandException RankIsZero() =>
            new(
                "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
                    + "or use negative to start from the end of the list"
            );
    }

    private static async ValueTask<Reply> PushAsync(Call call, Side side, bool creates)
    {
        var list = await ReadAsync(call);
        if (creates || !list.IsMissing)
        {
            await PushAsync(list, side, call.Arguments.From(2));
        }

        return Reply.Integer(list.Items.Count);
    }

    private static ValueTask PushAsync(Collection list, Side side, IEnumerable<ReadOnlyMemory<byte>> items)
    {
        list.Items.InsertRange(side == Side.Left ? 0 : list.Items.Count, side == Side.Left ? [.. items.Reverse()] : items);
        return list.WriteAsync();
    }

    private static async ValueTask<Reply> SetAsync(Call call)
    {
        var list = await ReadAsync(call);
        var place = list.IsMissing ? throw Errors.NoSuchKey() : PlaceOf(call.IntegerAt(2), list);
        list.Items[place ?? throw new CommandException("ERR index out of range")] = call.Arguments[3];
        await list.WriteAsync();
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
        var place = PlacesOf(call.Arguments[3], list, Side.Left).FirstOrDefault(-1);
        if (place < 0)
        {
            return Reply.Integer(list.IsMissing ? 0 : -1);
        }

        list.Items.Insert(place + offset, call.Arguments[4]);
        await list.WriteAsync();
        return Reply.Integer(list.Items.Count);
    }

    private static async ValueTask<Reply> RemoveAsync(Call call)
    {
        var count = call.IntegerAt(2);
        var list = await ReadAsync(call);
        var places = PlacesOf(call.Arguments[3], list, count < 0 ? Side.Right : Side.Left)
            .Take(count == 0 ? int.MaxValue : int.CreateSaturating(Int128.Abs(count)))
            .ToHashSet();
        if (places.Count > 0 || list.IsMissing)
        {
            await list.WriteAsync([.. list.Items.Where((_, place) => !places.Contains(place))]);
        }

        return Reply.Integer(places.Count);
    }

    private static async ValueTask<Reply> TrimAsync(Call call)
    {
        var (first, last) = (call.IntegerAt(2), call.IntegerAt(3));
        var list = await ReadAsync(call);
        await list.WriteAsync(Between(list, first, last));
        return Reply.Ok;
    }

    private static async ValueTask<Reply> PopAsync(Call call, Side side)
    {
        var hasCount = call.Arguments.Count <= 3 ? call.Arguments.Count == 3 : throw Errors.WrongArity(call.Command!);
        var count = hasCount ? call.IntegerAt(2, least: 0, NotPositive) : 1;
        var list = await ReadAsync(call);
        if (list.IsMissing)
        {
            return hasCount ? Reply.NullArray : Reply.Null;
        }

        var popped = await PopAsync(list, side, count);
        return hasCount ? Reply.Strings(popped) : Reply.String(popped[0]);
    }

    /// <summary>Returns the items in the order in which they leave.</summary>
    private static async ValueTask<List<ReadOnlyMemory<byte>>> PopAsync(Collection list, Side side, long most)
    {
        var count = (int)Math.Min(most, list.Items.Count);
        var start = side == Side.Left ? 0 : list.Items.Count - count;
        var popped = list.Items.Slice(start, count);
        if (side == Side.Right)
        {
            popped.Reverse();
        }

        if (count > 0)
        {
            list.Items.RemoveRange(start, count);
            await list.WriteAsync();
        }

        return popped;
    }

    private static async ValueTask<Reply> PopFromFirstAsync(Call call)
    {
        var arguments = call.Arguments;
        var sideAt = call.IntegerAt(1, least: 1, NoKeys) < arguments.Count - 2 ? 2 + call.KeyCount : throw Errors.Syntax();
        var side = SideAt(call, sideAt);
        var hasCount = arguments.Is(sideAt + 1, "COUNT"u8) && sideAt + 2 < arguments.Count;
        var count = hasCount ? call.IntegerAt(sideAt + 2, least: 1, "ERR count should be greater than 0") : 1;
        if (arguments.Count > sideAt + (hasCount ? 3 : 1))
        {
            throw Errors.Syntax();
        }

        for (var key = 0; key < call.KeyCount; key++)
        {
            if (await ReadAsync(call, key) is { IsMissing: false } list)
            {
                return Reply.Array(Reply.String(call.NameOfKey(key)), Reply.Strings(await PopAsync(list, side, count)));
            }
        }

        return Reply.NullArray;
    }

    private static async ValueTask<Reply> MoveAsync(Call call, Side fromSide, Side toSide)
    {
        var from = await ReadAsync(call);
        if (from.IsMissing)
        {
            return Reply.Null;
        }

        var to = call.Key == call.KeyAt(1) ? from : await ReadAsync(call, 1);
        var moved = await PopAsync(from, fromSide, 1);
        await PushAsync(to, toSide, moved);
        return Reply.String(moved[0]);
    }
}

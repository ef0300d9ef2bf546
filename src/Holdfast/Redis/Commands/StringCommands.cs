using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for strings, which most sessions are.</summary>
internal static class StringCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("GET", 2, Keys.First, Operation.Read, GetAsync),
        new("GETEX", -2, Keys.First, Operation.Read | Operation.Renew, GetExAsync, Traits.Plain)
        {
            OperationOf = arguments => arguments.Count == 2 ? Operation.Read : Operation.Read | Operation.Renew,
        },
        new("GETDEL", 2, Keys.First, Operation.Read | Operation.Delete, GetDelAsync),
        new("GETRANGE", 4, Keys.First, Operation.Read, GetRangeAsync),
        new("SUBSTR", 4, Keys.First, Operation.Read, GetRangeAsync),
        new("STRLEN", 2, Keys.First, Operation.Read, StrLenAsync),
        new("MGET", -2, Keys.All, Operation.Read, MGetAsync),
        new("SET", -3, Keys.First, Operation.Write, SetAsync, Traits.Plain) { OperationOf = OperationOfSet },
        new("SETNX", 3, Keys.First, Operation.Write, SetAllIfAbsentAsync, Traits.Plain),
        new("SETEX", 4, Keys.First, Operation.Write, call => SetEx(call, TimeUnit.Seconds), Traits.Plain),
        new("PSETEX", 4, Keys.First, Operation.Write, call => SetEx(call, TimeUnit.Millis), Traits.Plain),
        new("GETSET", 3, Keys.First, ReadAndWrite, call => SetAsync(call, new StringOptions { ReturnsOld = true })),
        new("MSET", -3, Keys.Pairs, Operation.Write, call => SetAll(call, Intent.None), Traits.Plain | Traits.KeyByKey),
        new("MSETNX", -3, Keys.Pairs, Operation.Write, SetAllIfAbsentAsync),
        new("APPEND", 3, Keys.First, Operation.Write, AppendAsync),
        new("SETRANGE", 4, Keys.First, Operation.Write, SetRangeAsync),
    ];

    private static async ValueTask<Reply> GetAsync(Call call) =>
        Reply.StringOrNull((await call.ReadAsync(call.Key, EntryKind.Bytes))?.Bytes);

    private static async ValueTask<Reply> GetExAsync(Call call)
    {
        var options = StringOptions.Parse(call, isSet: false);
        var item = await call.ReadAsync(call.Key, EntryKind.Bytes);
        if (item is not null && (options.Persists && item.EndsAtMs != 0 ? 0 : options.EndIn(call)) is { } end)
        {
            call.Transaction.Renew(call.Key, end, isOptional: true, isAbsolute: options.Unit is { IsFromNow: false });
        }

        return Reply.StringOrNull(item?.Bytes);
    }

    private static async ValueTask<Reply> GetDelAsync(Call call)
    {
        var value = await GetAsync(call);
        await call.Transaction.LogOutAsync(call.Key);
        return value;
    }

    private static async ValueTask<Reply> GetRangeAsync(Call call)
    {
        var (start, end) = (call.IntegerAt(2), call.IntegerAt(3));
        var bytes = (await call.ReadAsync(call.Key, EntryKind.Bytes))?.Bytes ?? default;

        // Unlike a range of a list, one that ends before the start of the string has the first byte.
        var first = Math.Max(start < 0 ? start + bytes.Length : start, 0);
        var last = Math.Min(Math.Max(end < 0 ? end + bytes.Length : end, 0), bytes.Length - 1);
        return Reply.String(first > last || (start < 0 && start > end) ? default : bytes[(int)first..((int)last + 1)]);
    }

    private static async ValueTask<Reply> StrLenAsync(Call call) =>
        Reply.Integer((await call.ReadAsync(call.Key, EntryKind.Bytes))?.Bytes.Length ?? 0);

    private static async ValueTask<Reply> MGetAsync(Call call)
    {
        var values = new Reply[call.KeyCount];
        for (var key = 0; key < values.Length; key++)
        {
            values[key] = await call.Transaction.ReadAsync(call.KeyAt(key)) is { Kind: EntryKind.Bytes } item
                ? Reply.String(item.Bytes)
                : Reply.Null;
        }

        return Reply.Array(values);
    }

    private static Operation OperationOfSet(Arguments arguments)
    {
        for (var index = 3; index < arguments.Count; index++)
        {
            if (arguments.Is(index, "GET"u8))
            {
                return ReadAndWrite;
            }
        }

        return Operation.Write;
    }

    private static ValueTask<Reply> SetAsync(Call call) => SetAsync(call, StringOptions.Parse(call, isSet: true));

    private static async ValueTask<Reply> SetAsync(Call call, StringOptions options)
    {
        var key = call.Key;
        var end = options.EndIn(call);
        var needsOld = options.IfAbsent || options.IfPresent || options.ReturnsOld || options.KeepsEnd;
        var old = needsOld ? await call.Transaction.ReadAsync(key) : null;
        if (options.ReturnsOld && old is { Kind: not EntryKind.Bytes })
        {
            throw Errors.WrongKind();
        }

        var isWritten = old is null ? !options.IfPresent : !options.IfAbsent;
        if (isWritten)
        {
            call.Transaction.Put(
                key,
                EntryKind.Bytes,
                call.Arguments[2],
                end ?? (options.KeepsEnd ? old?.EndsAtMs : null) ?? Lives.DefaultEnd(call),
                options.IfAbsent ? Intent.Create : Intent.None
            );
        }

        if (options.ReturnsOld)
        {
            return Reply.StringOrNull(old?.Bytes);
        }

        return isWritten ? Reply.Ok : Reply.Null;
    }

    private static Reply SetEx(Call call, TimeUnit unit)
    {
        call.Transaction.Put(call.Key, EntryKind.Bytes, call.Arguments[3], Lives.EndAt(call, 2, unit, mustBePositive: true));
        return Reply.Ok;
    }

    private static Reply SetAll(Call call, Intent intent)
    {
        CheckPairs(call);
        for (var key = 0; key < call.KeyCount; key++)
        {
            call.Transaction.Put(call.KeyAt(key), EntryKind.Bytes, call.Arguments[2 + (2 * key)], Lives.DefaultEnd(call), intent);
        }

        return Reply.Ok;
    }

    private static async ValueTask<Reply> SetAllIfAbsentAsync(Call call)
    {
        CheckPairs(call);
        foreach (var key in call.AllKeys)
        {
            if (await call.Transaction.ExistsAsync(key))
            {
                return Reply.Integer(0);
            }
        }

        SetAll(call, Intent.Create);
        return Reply.Integer(1);
    }

    private static async ValueTask<Reply> AppendAsync(Call call)
    {
        var old = await call.ReadAsync(call.Key, EntryKind.Bytes);
        return Overwrite(call, old, old?.Bytes.Length ?? 0, call.Arguments[2].Span);
    }

    private static async ValueTask<Reply> SetRangeAsync(Call call)
    {
        var offset = call.IntegerAt(2) is >= 0 and var valid ? valid : throw new CommandException("ERR offset is out of range");
        var old = await call.ReadAsync(call.Key, EntryKind.Bytes);
        var part = call.Arguments[3];
        if (part.IsEmpty)
        {
            return Reply.Integer(old?.Bytes.Length ?? 0);
        }

        return offset > RespReader.MaxStringBytes - part.Length
            ? throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)")
            : Overwrite(call, old, (int)offset, part.Span);
    }

    /// <summary>A gap before the part is filled with zeros.</summary>
    private static Reply Overwrite(Call call, Item? old, int offset, ReadOnlySpan<byte> part)
    {
        var length = Math.Max(old?.Bytes.Length ?? 0, offset + part.Length);
        call.Transaction.CheckValueSize(length);
        var bytes = new byte[length];
        old?.Bytes.CopyTo(bytes);
        part.CopyTo(bytes.AsSpan(offset));
        call.Transaction.Put(call.Key, EntryKind.Bytes, bytes, old?.EndsAtMs ?? Lives.DefaultEnd(call));
        return Reply.Integer(length);
    }

    private static void CheckPairs(Call call)
    {
        if (call.Arguments.Count % 2 == 0)
        {
            throw Errors.WrongArity(call.Command!);
        }
    }
}

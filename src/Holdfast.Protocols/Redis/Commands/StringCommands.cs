using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for strings, which most sessions are.</summary>
internal static class StringCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;
    private const Traits Overwrites = Traits.NeedsNoCondition | Traits.Idempotent | Traits.Unconditional;

    public static readonly Command[] Rows =
    [
        new("GET", 2, Keys.First, Operation.Read, GetAsync),
        new("GETEX", -2, Keys.First, Operation.Read | Operation.Renew, GetExAsync, Overwrites)
        {
            OperationOf = arguments => arguments.Count == 2 ? Operation.Read : Operation.Read | Operation.Renew,
            IsUnconditionalWith = call => StringOptions.AreUnconditional(call, isSet: false),
        },
        new("GETDEL", 2, Keys.First, Operation.Read | Operation.Delete, GetDelAsync),
        new("GETRANGE", 4, Keys.First, Operation.Read, GetRangeAsync),
        new("SUBSTR", 4, Keys.First, Operation.Read, GetRangeAsync),
        new("STRLEN", 2, Keys.First, Operation.Read, StrLenAsync),
        new("MGET", -2, Keys.All, Operation.Read, MGetAsync),
        new("SET", -3, Keys.First, Operation.Write, SetAsync, Overwrites)
        {
            OperationOf = arguments => StringOptions.OfSet(arguments).Operation,
            ReadsOf = arguments => StringOptions.OfSet(arguments).Reads,
            IsIdempotentWith = arguments => StringOptions.OfSet(arguments).IsIdempotent,
            IsUnconditionalWith = call => StringOptions.AreUnconditional(call, isSet: true),
        },
        new("SETNX", 3, Keys.First, Operation.Write, SetAllIfAbsentAsync, Traits.NeedsNoCondition) { Reads = Reads.Metadata },
        new("SETEX", 4, Keys.First, Operation.Write, call => SetEx(call, TimeUnit.Seconds), Overwrites) { Reads = Reads.Nothing },
        new("PSETEX", 4, Keys.First, Operation.Write, call => SetEx(call, TimeUnit.Millis), Overwrites) { Reads = Reads.Nothing },
        new("GETSET", 3, Keys.First, ReadAndWrite, call => SetAsync(call, new StringOptions { ReturnsOld = true })),
        new("MSET", -3, Keys.Pairs, Operation.Write, call => SetAll(call, Intent.Save), Overwrites | Traits.KeyByKey)
        {
            Reads = Reads.Nothing,
        },
        new("MSETNX", -3, Keys.Pairs, Operation.Write, SetAllIfAbsentAsync) { Reads = Reads.Metadata },
        new("APPEND", 3, Keys.First, Operation.Write, AppendAsync, Traits.Unconditional),
        new("SETRANGE", 4, Keys.First, Operation.Write, SetRangeAsync, Traits.Unconditional),
    ];

    private static async ValueTask<Reply> GetAsync(Call call)
    {
        var key = call.Key;
        var value = Call.OfType<StringValue>(await call.Transaction.ReadAsync(key));
        call.Transaction.NoteLoaded(key);
        return Reply.StringOrNull(value?.Bytes);
    }

    private static async ValueTask<Reply> GetExAsync(Call call)
    {
        var options = StringOptions.Parse(call, isSet: false);
        var value = await call.StringAsync(call.Key);
        call.Transaction.NoteLoaded(call.Key);
        if (
            value is not null
            && (options.Persists && call.Transaction.ExpiryOf(call.Key) != 0 ? 0 : options.EndIn(call)) is { } end
        )
        {
            call.Transaction.Renew(call.Key, end, isOptional: true, isAbsolute: options.Unit is { IsFromNow: false });
            NoteTtl(call, options);
        }

        return Reply.StringOrNull(value?.Bytes);
    }

    private static async ValueTask<Reply> GetDelAsync(Call call)
    {
        var value = await GetAsync(call);
        await call.Transaction.LogOutAsync(call.Key, returnsString: true);
        return value;
    }

    private static async ValueTask<Reply> GetRangeAsync(Call call)
    {
        var (start, end) = (call.IntegerAt(2), call.IntegerAt(3));
        var value = await call.StringAsync(call.Key) ?? new(default, call.Transaction);

        // Unlike a range of a list, one that ends before the start of the string has the first byte.
        var first = Math.Max(start < 0 ? start + value.Length : start, 0);
        var last = Math.Min(Math.Max(end < 0 ? end + value.Length : end, 0), value.Length - 1);
        return Reply.String(
            first > last || (start < 0 && start > end) ? default : value.Slice((int)first, (int)(last - first) + 1)
        );
    }

    private static async ValueTask<Reply> StrLenAsync(Call call) =>
        Reply.Integer((await call.StringAsync(call.Key))?.Length ?? 0);

    private static async ValueTask<Reply> MGetAsync(Call call)
    {
        var values = new Reply[call.KeyCount];
        for (var key = 0; key < values.Length; key++)
        {
            values[key] = Reply.StringOrNull((await call.Transaction.ReadAsync(call.KeyAt(key)))?.As<StringValue>()?.Bytes);
        }

        return Reply.Array(values);
    }

    private static ValueTask<Reply> SetAsync(Call call) => SetAsync(call, StringOptions.Parse(call, isSet: true));

    private static async ValueTask<Reply> SetAsync(Call call, StringOptions options)
    {
        var key = call.Key;
        var end = options.EndIn(call);
        var old = options.ReturnsOld ? await call.StringAsync(key) : null;
        var exists = options.ReturnsOld
            ? old is not null
            : options.Reads == Reads.Metadata && await call.Transaction.ExistsAsync(key);
        var isWritten = exists ? !options.IfAbsent : !options.IfPresent;
        if (isWritten)
        {
            call.Transaction.Put(
                key,
                call.Arguments[2],
                end ?? (options.KeepsEnd && exists ? call.Transaction.ExpiryOf(key) : Lives.DefaultEnd(call)),
                options.IfAbsent ? Intent.Create : Intent.Save
            );
            NoteTtl(call, options);
        }

        if (options.ReturnsOld)
        {
            return Reply.StringOrNull(old?.Bytes);
        }

        return isWritten ? Reply.Ok : Reply.Null;
    }

    private static void NoteTtl(Call call, StringOptions options)
    {
        if (options.Unit is { IsFromNow: true })
        {
            call.Transaction.NoteTtl(call.Key, mayBeLate: !call.IsInScript);
        }
    }

    private static Reply SetEx(Call call, TimeUnit unit)
    {
        call.Transaction.Put(call.Key, call.Arguments[3], Lives.EndAt(call, 2, unit, mustBePositive: true), Intent.Save);
        call.Transaction.NoteTtl(call.Key, mayBeLate: !call.IsInScript);
        return Reply.Ok;
    }

    private static Reply SetAll(Call call, Intent intent)
    {
        CheckPairs(call);
        for (var key = 0; key < call.KeyCount; key++)
        {
            call.Transaction.Put(call.KeyAt(key), call.Arguments[2 + (2 * key)], Lives.DefaultEnd(call), intent);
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
        var old = await call.StringAsync(call.Key);
        return Overwrite(call, old, old?.Length ?? 0, call.Arguments[2].Span);
    }

    private static async ValueTask<Reply> SetRangeAsync(Call call)
    {
        var offset = call.IntegerAt(2) is >= 0 and var valid ? valid : throw new CommandException("ERR offset is out of range");
        var old = await call.StringAsync(call.Key);
        var part = call.Arguments[3];
        if (part.IsEmpty)
        {
            return Reply.Integer(old?.Length ?? 0);
        }

        return offset > RespReader.MaxStringBytes - part.Length
            ? throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)")
            : Overwrite(call, old, (int)offset, part.Span);
    }

    private static Reply Overwrite(Call call, StringValue? old, int offset, ReadOnlySpan<byte> part)
    {
        var value = old ?? new(default, call.Transaction);
        call.Transaction.CheckValueSize(Math.Max(value.Length, offset + part.Length));
        value.Overwrite(offset, part);
        call.Transaction.Put(call.Key, value, old is null ? Lives.DefaultEnd(call) : call.Transaction.ExpiryOf(call.Key));
        return Reply.Integer(value.Length);
    }

    private static void CheckPairs(Call call)
    {
        if (call.Arguments.Count % 2 == 0)
        {
            throw Errors.WrongArity(call.Command!);
        }
    }
}

using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands that read or change when an entry ends.</summary>
internal static class LifeCommands
{
    public static readonly Command[] Rows =
    [
        new("TTL", 2, Keys.First, Operation.Read, call => ReadAsync(call, TimeUnit.Seconds), Traits.ShowsTtl),
        new("PTTL", 2, Keys.First, Operation.Read, call => ReadAsync(call, TimeUnit.Millis), Traits.ShowsTtl),
        new("EXPIRETIME", 2, Keys.First, Operation.Read, call => ReadAsync(call, TimeUnit.UnixSeconds), Traits.ShowsTtl),
        new("PEXPIRETIME", 2, Keys.First, Operation.Read, call => ReadAsync(call, TimeUnit.UnixMillis), Traits.ShowsTtl),
        Expire("EXPIRE", TimeUnit.Seconds),
        Expire("PEXPIRE", TimeUnit.Millis),
        Expire("EXPIREAT", TimeUnit.UnixSeconds),
        Expire("PEXPIREAT", TimeUnit.UnixMillis),
        new("PERSIST", 2, Keys.First, Operation.Renew, PersistAsync, Traits.NeedsNoCondition | Traits.Unconditional),
    ];

    private static Command Expire(string name, TimeUnit unit) =>
        new(
            name,
            -3,
            Keys.First,
            Operation.Renew,
            call => ExpireAsync(call, unit),
            Traits.NeedsNoCondition | Traits.Idempotent | Traits.Unconditional
        )
        {
            IsIdempotentWith = arguments => arguments.Count == 3,
            IsUnconditionalWith = call => call.Arguments.Count == 3 && Lives.IsAhead(call, 2, unit),
            OperationOf = arguments => Integers.Parse(arguments[2].Span) <= 0 ? Operation.Delete : Operation.Renew,
        };

    private static async ValueTask<Reply> ReadAsync(Call call, TimeUnit unit)
    {
        var exists = await call.Transaction.ReadAsync(call.Key) is not null;
        var end = call.Transaction.ExpiryToReport(call.Key);
        if (end == 0)
        {
            return Reply.Integer(exists ? -1 : -2);
        }

        var (whole, rest) = Math.DivRem(end - (unit.IsFromNow ? call.Transaction.NowMs : 0), unit.Milliseconds);
        return Reply.Integer(rest * 2 >= unit.Milliseconds ? whole + 1 : whole);
    }

    private static async ValueTask<Reply> ExpireAsync(Call call, TimeUnit unit)
    {
        var options = ParseOptions(call);
        var end = Lives.EndAt(call, 2, unit, mustBePositive: false);
        var transaction = call.Transaction;
        if (end <= transaction.NowMs && (options is null || !await transaction.ExistsAsync(call.Key)))
        {
            return Reply.Integer(await transaction.ExpireNowAsync(call.Key));
        }

        if (
            await transaction.ReadAsync(call.Key) is null
            || options?.TrueForAll(option => Allows(option, transaction.ExpiryOf(call.Key), end)) is false
        )
        {
            return Reply.Integer(0);
        }

        transaction.Renew(call.Key, end, isAbsolute: !unit.IsFromNow);
        if (unit.IsFromNow)
        {
            transaction.NoteTtl(call.Key, mayBeLate: options is null && !call.IsInScript);
        }
        else if (options is null && !call.IsInScript)
        {
            transaction.NoteTime(call.Key);
        }

        return Reply.Integer(1);
    }

    /// <param name="old">0 for no end, which is later than every other.</param>
    private static bool Allows(string option, long old, long end) =>
        option switch
        {
            "NX" => old == 0,
            "XX" => old != 0,
            "GT" => old != 0 && end > old,
            _ => old == 0 || end < old,
        };

    /// <summary>Returns null without options.</summary>
    private static List<string>? ParseOptions(Call call)
    {
        var arguments = call.Arguments;
        if (arguments.Count == 3)
        {
            return null;
        }

        List<string> options = [];
        for (var index = 3; index < arguments.Count; index++)
        {
            options.Add(
                arguments.WordAt(index) is ("NX" or "XX" or "GT" or "LT") and var option
                    ? option
                    : throw new CommandException($"ERR Unsupported option {UnknownCommands.Printable(arguments[index].Span)}")
            );
        }

        if (options.Contains("NX") && options.Exists(option => option != "NX"))
        {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }

        if (options.Contains("GT") && options.Contains("LT"))
        {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }

        call.Require(call.Key, Need.Conditions, "the options of EXPIRE");
        return options;
    }

    private static async ValueTask<Reply> PersistAsync(Call call)
    {
        var hasEnd = await call.Transaction.ReadAsync(call.Key) is not null && call.Transaction.ExpiryOf(call.Key) != 0;
        if (hasEnd)
        {
            call.Transaction.Renew(call.Key, 0);
        }

        return Reply.Integer(hasEnd);
    }
}

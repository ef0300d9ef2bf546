using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The options of SET and GETEX.</summary>
internal record struct StringOptions(
    bool IfAbsent,
    bool IfPresent,
    bool ReturnsOld,
    bool KeepsEnd,
    bool Persists,
    TimeUnit? Unit,
    int TimeAt
)
{
    public readonly Operation Operation => ReturnsOld ? Operation.Read | Operation.Write : Operation.Write;

    public readonly Reads Reads =>
        ReturnsOld ? Reads.Values
        : IfAbsent || IfPresent || KeepsEnd ? Reads.Metadata
        : Reads.Nothing;

    /// <summary>Whether a second run would give the same reply.</summary>
    public readonly bool IsIdempotent => !IfAbsent && !ReturnsOld;

    /// <summary>For the row of SET. Invalid options count as none, because the command then only answers with an error.</summary>
    public static StringOptions OfSet(Arguments arguments) => TryParse(arguments, isSet: true) ?? default;

    public static StringOptions Parse(Call call, bool isSet)
    {
        var options = TryParse(call.Arguments, isSet) ?? throw Errors.Syntax();
        if (options.IfPresent || options.ReturnsOld || options.KeepsEnd)
        {
            call.Require(call.Key, Need.Conditions, "the options XX, GET and KEEPTTL");
        }

        return options;
    }

    /// <summary>Whether the options only give the key a future expiry, keep its expiry, or remove it.</summary>
    public static bool AreUnconditional(Call call, bool isSet) =>
        TryParse(call.Arguments, isSet) is { IfAbsent: false, IfPresent: false, ReturnsOld: false } options
        && (options.Unit is not { } unit || Lives.IsAhead(call, options.TimeAt, unit));

    /// <summary>Returns null if no option has a time.</summary>
    public readonly long? EndIn(Call call) => Unit is { } unit ? Lives.EndAt(call, TimeAt, unit, mustBePositive: true) : null;

    /// <summary>Returns null for a syntax error. An option may come twice, but not with one that contradicts it.</summary>
    private static StringOptions? TryParse(Arguments arguments, bool isSet)
    {
        StringOptions options = default;
        for (var index = isSet ? 3 : 2; index < arguments.Count; index++)
        {
            if (UnitAt(arguments, index) is { } unit && (options.Unit ?? unit) == unit && index + 1 < arguments.Count)
            {
                (options.Unit, options.TimeAt) = (unit, ++index);
                continue;
            }

            StringOptions? next = isSet switch
            {
                true when arguments.Is(index, "NX"u8) => options with { IfAbsent = true },
                true when arguments.Is(index, "XX"u8) => options with { IfPresent = true },
                true when arguments.Is(index, "GET"u8) => options with { ReturnsOld = true },
                true when arguments.Is(index, "KEEPTTL"u8) => options with { KeepsEnd = true },
                false when arguments.Is(index, "PERSIST"u8) => options with { Persists = true },
                _ => null,
            };
            if (next is null)
            {
                return null;
            }

            options = next.Value;
        }

        var contradict =
            (options.IfAbsent && options.IfPresent) || (options.Unit is not null && (options.KeepsEnd || options.Persists));
        return contradict ? null : options;
    }

    private static TimeUnit? UnitAt(Arguments arguments, int index) =>
        arguments[index].Length switch
        {
            2 when arguments.Is(index, "EX"u8) => TimeUnit.Seconds,
            2 when arguments.Is(index, "PX"u8) => TimeUnit.Millis,
            4 when arguments.Is(index, "EXAT"u8) => TimeUnit.UnixSeconds,
            4 when arguments.Is(index, "PXAT"u8) => TimeUnit.UnixMillis,
            _ => null,
        };
}

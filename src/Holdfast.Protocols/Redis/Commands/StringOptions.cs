using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;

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
    /// <summary>An option may come twice, but not with one that contradicts it.</summary>
    public static StringOptions Parse(Call call, bool isSet)
    {
        var arguments = call.Arguments;
        StringOptions options = default;
        for (var index = isSet ? 3 : 2; index < arguments.Count; index++)
        {
            if (UnitAt(arguments, index) is { } unit && (options.Unit ?? unit) == unit && index + 1 < arguments.Count)
            {
                (options.Unit, options.TimeAt) = (unit, ++index);
                continue;
            }

            options = (arguments.WordAt(index), isSet) switch
            {
                ("NX", true) => options with { IfAbsent = true },
                ("XX", true) => options with { IfPresent = true },
                ("GET", true) => options with { ReturnsOld = true },
                ("KEEPTTL", true) => options with { KeepsEnd = true },
                ("PERSIST", false) => options with { Persists = true },
                _ => throw Errors.Syntax(),
            };
        }

        if ((options.IfAbsent && options.IfPresent) || (options.Unit is not null && (options.KeepsEnd || options.Persists)))
        {
            throw Errors.Syntax();
        }

        if (options.IfPresent || options.ReturnsOld || options.KeepsEnd)
        {
            call.Require(call.Key, Need.Conditions, "the options XX, GET and KEEPTTL");
        }

        return options;
    }

    /// <summary>Whether the options from an index on only give the key a future expiry, keep its expiry, or remove it.</summary>
    public static bool AreUnconditional(Call call, int first) =>
        (call.Arguments.Count - first) switch
        {
            0 => true,
            1 => call.Arguments.WordAt(first) is "KEEPTTL" or "PERSIST",
            2 => UnitAt(call.Arguments, first) is { } unit && Lives.IsAhead(call, first + 1, unit),
            _ => false,
        };

    /// <summary>Returns null if no option has a time.</summary>
    public readonly long? EndIn(Call call) => Unit is { } unit ? Lives.EndAt(call, TimeAt, unit, mustBePositive: true) : null;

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

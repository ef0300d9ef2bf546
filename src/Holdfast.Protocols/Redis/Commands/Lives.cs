using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Turns arguments into the ends of lives.</summary>
internal static class Lives
{
    /// <summary>Returns the end in milliseconds since the Unix epoch. It is never 0, which would stand for no end.</summary>
    /// <param name="mustBePositive">True for the commands that write or read a value. For the others, a time of 0 or less is in the past.</param>
    public static long EndAt(Call call, int index, TimeUnit unit, bool mustBePositive)
    {
        var time = call.IntegerAt(index);
        var nowMs = call.Transaction.NowMs;
        var span = (Int128)time * unit.Milliseconds;
        if (
            (mustBePositive && time <= 0)
            || span != (long)span
            || Integers.Add((long)span, unit.IsFromNow ? nowMs : 0) is not { } end
        )
        {
            throw new CommandException($"ERR invalid expire time in '{call.Command!.Name.ToLowerInvariant()}' command");
        }

        var seconds = end > nowMs ? ((end - nowMs - 1) / 1000) + 1 : 0;
        var limit = call.Server.Sessions.Limits.CommandLifeSeconds;
        if (limit.Refuses(seconds))
        {
            throw new OperationException(
                $"the expire time is longer than {limit.Setting} ({limit.Most} seconds): raise that setting of Holdfast",
                Outcome.Invalid,
                limit.Refusal
            );
        }

        if (seconds > SessionTtl.MaxSeconds)
        {
            call.Require(call.Key, Need.LongTtl, "a TTL of more than twenty years");
        }

        return Math.Max(end, 1);
    }

    /// <summary>Whether an argument is a time in the future. Any other expiry deletes the key, or is an error.</summary>
    public static bool IsAhead(Call call, int index, TimeUnit unit) =>
        Integers.Parse(call.Arguments[index].Span) > (unit.IsFromNow ? 0 : call.Server.Sessions.Store.NowMs / unit.Milliseconds);

    /// <summary>The end of a string that is written without a time; 0 for never.</summary>
    public static long DefaultEnd(Call call) => call.Server.Sessions.DefaultLife.EndFrom(call.Transaction.NowMs);
}

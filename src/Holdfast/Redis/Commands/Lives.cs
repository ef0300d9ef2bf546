using System.Globalization;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>Reads the arguments that give a life.</summary>
internal static class Lives
{
    public static long? NumberOf(ReadOnlyMemory<byte> argument) =>
        long.TryParse(argument.Span, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Milliseconds are rounded up to whole seconds.</summary>
    public static SessionTtl Parse(Call call, int index, bool isMilliseconds)
    {
        if (NumberOf(call.Arguments[index]) is not (> 0 and var time))
        {
            throw new CommandException("ERR invalid expire time: it must be a whole number above 0");
        }

        var seconds = isMilliseconds ? ((time - 1) / 1000) + 1 : time;
        var limits = call.Sessions.Limits;
        if (limits.RefusesLife(seconds))
        {
            var limit = limits.LifeSeconds;
            throw new CommandException(
                $"ERR the expire time is longer than {limit.Setting} ({limit.Most} seconds): raise that setting of Holdfast"
            );
        }

        return new SessionTtl((int)seconds);
    }
}

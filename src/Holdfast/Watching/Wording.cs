using Holdfast.Observing;
using Holdfast.Storage;
using static System.FormattableString;

namespace Holdfast.Watching;

/// <summary>The phrases that the alarm, the status and the story of a session share.</summary>
internal static class Wording
{
    /// <summary>A client can set an expiry beyond the year 9999.</summary>
    public static DateTimeOffset DateOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(ms, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    public static string Time(long ms, long nowMs) => ShortTime.Format(DateOf(ms), DateOf(nowMs));

    public static string Duration(long seconds) =>
        seconds switch
        {
            < 120 => Invariant($"{seconds} s"),
            < 3_600 => Invariant($"{seconds / 60.0:0.#} min"),
            < 2 * 86_400 => Invariant($"{seconds / 3_600.0:0.#} h"),
            _ => Invariant($"{seconds / 86_400.0:0.#} days"),
        };

    public static string Keys(long? count) =>
        count switch
        {
            null => "an unknown number of keys",
            1 => "1 key",
            > KeyCount.ExactUpTo => Invariant($"about {count:N0} keys"),
            _ => Invariant($"{count:N0} keys"),
        };

    public static string Flush(int database, KeyRecord flush, long nowMs) =>
        $"Database {database} was flushed at {Time(flush.AtMs, nowMs)} by {flush.By}, which ended {Keys(flush.Keys)}.";
}

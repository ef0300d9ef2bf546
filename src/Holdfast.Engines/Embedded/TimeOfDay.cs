using System.Globalization;

namespace Holdfast.Engines.Embedded;

/// <summary>A time on the wall clock, such as <c>02:30</c> or <c>02:30 Europe/Berlin</c>.</summary>
/// <param name="Zone">Null for that of the machine.</param>
public sealed record TimeOfDay(TimeOnly Time, TimeZoneInfo? Zone)
{
    /// <summary>Returns null for an invalid time, and for a zone that this machine does not know.</summary>
    public static TimeOfDay? Parse(string text)
    {
        var words = text.Split(' ', 2, StringSplitOptions.TrimEntries);
        TimeZoneInfo? zone = null;
        return
            TimeOnly.TryParseExact(words[0], "H:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            && (words.Length == 1 || TimeZoneInfo.TryFindSystemTimeZoneById(words[1], out zone))
            ? new(time, zone)
            : null;
    }

    /// <summary>Each day has it once. Standard time decides if a change of the clocks skips or repeats it.</summary>
    public DateTimeOffset On(DateOnly day) => new(day, Time, (Zone ?? TimeZoneInfo.Local).GetUtcOffset(day.ToDateTime(Time)));

    /// <summary>The last day on which it has come by a moment.</summary>
    public DateOnly LastDayUpTo(DateTimeOffset moment)
    {
        var day = DateOnly.FromDateTime(moment.UtcDateTime).AddDays(1);
        while (On(day) > moment)
        {
            day = day.AddDays(-1);
        }

        return day;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Time:HH:mm} {Zone?.Id}").TrimEnd();
}

using System.Globalization;

namespace Holdfast;

/// <summary>Times in the answers for operators.</summary>
public static class ShortTime
{
    /// <summary>The time of today, or the date and time of another day.</summary>
    public static string Format(DateTimeOffset time, DateTimeOffset now) =>
        time.UtcDateTime.ToString(
            time.UtcDateTime.Date == now.UtcDateTime.Date ? "HH:mm:ss'Z'" : "yyyy-MM-dd HH:mm'Z'",
            CultureInfo.InvariantCulture
        );
}

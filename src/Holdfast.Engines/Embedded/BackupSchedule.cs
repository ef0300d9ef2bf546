namespace Holdfast.Engines.Embedded;

/// <summary>When the next backup is due, and which old ones go. The time of a backup is when it began.</summary>
internal sealed record BackupSchedule(TimeSpan Interval, int Keep, TimeOfDay? At = null)
{
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMinutes(10);

    /// <summary>A clock that is corrected by less than this causes no extra backup.</summary>
    private static readonly TimeSpan s_clockTolerance = TimeSpan.FromMinutes(1);

    /// <summary>The least time between two attempts, so that failing or slow backups do not keep the disk busy.</summary>
    public TimeSpan Pause => Interval / 2 < s_longestPause ? Interval / 2 : s_longestPause;

    /// <summary>The latest of these times. One in the future is of a wrong clock, and must not hold backups up.</summary>
    public static DateTimeOffset? Newest(IEnumerable<DateTimeOffset> times, DateTimeOffset now)
    {
        var past = times.Where(time => !IsAhead(time, now)).ToList();
        return past.Count == 0 ? null : past.Max();
    }

    /// <summary>The time until the next backup; zero if it is due. Any number of missed backups is made up for by one.</summary>
    /// <param name="newest">The newest complete backup.</param>
    /// <param name="lastAttempt">When the last attempt ended, with or without success.</param>
    public TimeSpan Wait(DateTimeOffset? newest, DateTimeOffset? lastAttempt, DateTimeOffset now)
    {
        var interval = At is not null && newest is { } last ? NextAfter(last, At) - last : Interval;
        var (untilDue, untilRested) = (Remaining(newest, interval, now), Remaining(lastAttempt, Pause, now));
        return untilDue > untilRested ? untilDue : untilRested;
    }

    /// <summary>The backups to delete, the oldest first. Those of the future count as older than all others.</summary>
    /// <param name="made">The backup that has just become complete. It always stays.</param>
    public IReadOnlyList<DateTimeOffset> Surplus(IEnumerable<DateTimeOffset> complete, DateTimeOffset made)
    {
        var others = complete.Where(time => time != made).ToList();
        others.Sort();
        var past = others.FindAll(time => time < made);
        List<DateTimeOffset> byAge = [.. others.FindAll(time => time > made), .. past];
        return byAge[..Math.Max(0, byAge.Count - (Keep - 1))];
    }

    /// <summary>Whole days are those of the calendar. A shorter interval counts from the time of day, and begins anew each day.</summary>
    private DateTimeOffset NextAfter(DateTimeOffset last, TimeOfDay at)
    {
        var day = at.LastDayUpTo(last);
        if (Interval.Days > 0)
        {
            return at.On(day.AddDays(Interval.Days));
        }

        var (first, tomorrow) = (at.On(day), at.On(day.AddDays(1)));
        var next = first + (Interval * (Math.Floor((last - first) / Interval) + 1));
        return next < tomorrow ? next : tomorrow;
    }

    private static TimeSpan Remaining(DateTimeOffset? since, TimeSpan span, DateTimeOffset now) =>
        since is { } time && !IsAhead(time, now) && time + span > now ? time + span - now : TimeSpan.Zero;

    private static bool IsAhead(DateTimeOffset time, DateTimeOffset now) => time > now + s_clockTolerance;
}

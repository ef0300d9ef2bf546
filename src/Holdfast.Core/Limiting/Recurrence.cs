namespace Holdfast.Limiting;

/// <summary>Tells a failure that happens again and again from a single mistake or burst. It has no clock and no lock.</summary>
/// <param name="Count">The failures of the present series. Those within a second count as one.</param>
/// <param name="Gap">The time between the last two.</param>
internal readonly record struct Recurrence(int Count, TimeSpan Last, TimeSpan Gap)
{
    private const int Threshold = 5;

    private static readonly TimeSpan s_burst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_shortestQuiet = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_longestGap = TimeSpan.FromMinutes(1);

    /// <summary>A series ends after three of its gaps, so that a client that backs off stays in it.</summary>
    public bool IsActive(TimeSpan now) =>
        Count >= Threshold && (now - Last).Ticks <= Math.Clamp(3 * Gap.Ticks, s_shortestQuiet.Ticks, s_longestGap.Ticks);

    /// <summary>Returns the series with one more failure.</summary>
    public Recurrence Add(TimeSpan now)
    {
        var gap = now - Last;
        var continues = Count >= Threshold ? IsActive(now) : Count > 0 && gap <= s_longestGap;
        return !continues ? new(1, now, TimeSpan.Zero)
            : gap < s_burst ? this
            : new(Math.Min(Count + 1, Threshold), now, gap);
    }
}

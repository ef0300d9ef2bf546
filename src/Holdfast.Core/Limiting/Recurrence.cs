namespace Holdfast.Limiting;

/// <summary>Tells a failure that happens again and again from a single mistake or burst. It has no clock and no lock.</summary>
/// <param name="Count">The failures of the present series. Those within a second count as one.</param>
/// <param name="Gap">The longest pause in the series, or between it and the series just before.</param>
public readonly record struct Recurrence(int Count, TimeSpan Last, TimeSpan Gap)
{
    private const int Threshold = 5;

    private static readonly TimeSpan s_burst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_shortestQuiet = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_longestGap = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(30);

    /// <summary>A series outlasts its longest pause by a margin, so that a client that backs off stays in it.</summary>
    public bool IsActive(TimeSpan now) =>
        Count >= Threshold
        && (now - Last).Ticks
            <= Math.Clamp(Math.Min(3 * Gap.Ticks, (Gap + s_margin).Ticks), s_shortestQuiet.Ticks, s_longestGap.Ticks);

    /// <summary>Returns the series with one more failure.</summary>
    public Recurrence Add(TimeSpan now)
    {
        var gap = now - Last;
        if (Count == 0 || gap > s_longestGap)
        {
            return new(1, now, TimeSpan.Zero);
        }

        // A worker that fails in bursts will pause again, so the next series remembers the pause that ended this one.
        return Count >= Threshold && !IsActive(now) ? new(1, now, gap)
            : gap < s_burst ? this
            : new(Math.Min(Count + 1, Threshold), now, gap > Gap ? gap : Gap);
    }
}

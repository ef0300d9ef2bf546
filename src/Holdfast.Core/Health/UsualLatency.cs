namespace Holdfast.Health;

/// <summary>How long a repeated call usually takes: the median of the last three. One call that spans an outage does not change it.</summary>
public sealed class UsualLatency
{
    /// <summary>A call hangs only if it takes this many times as long as usual.</summary>
    private const int HangFactor = 4;

    private (TimeSpan Older, TimeSpan Newer) _earlier;

    public TimeSpan Value { get; private set; }

    /// <summary>Whether a call that takes this long hangs, and is not only as slow as usual.</summary>
    /// <param name="least">No shorter time counts as a hang.</param>
    public static bool IsHang(TimeSpan? time, TimeSpan usual, TimeSpan least) => time >= least && time >= HangFactor * usual;

    public void Add(TimeSpan latency)
    {
        Span<TimeSpan> last = [_earlier.Older, _earlier.Newer, latency];
        last.Sort();
        (Value, _earlier) = (last[1], (_earlier.Newer, latency));
    }
}

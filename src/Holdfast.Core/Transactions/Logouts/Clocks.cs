using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>One reading of this process's monotonic clock and of the store's clock. It turns timestamps into the store's time.</summary>
/// <remarks>The thread can stand still between two clocks. So the monotonic clock is read both before and after the store's.</remarks>
public readonly struct Clocks(TimeProvider time, IEntryStore store)
{
    private readonly TimeProvider _time = time;
    private readonly long _before = time.GetTimestamp();
    private readonly long _nowMs = store.NowMs;
    private readonly long _errorMs = store.State.ClockErrorMs();
    private readonly long _after = time.GetTimestamp();

    /// <summary>The time from a timestamp until this reading.</summary>
    public TimeSpan Since(long timestamp) => _time.GetElapsedTime(timestamp, _after);

    public Arrival ArrivalOf(long timestamp)
    {
        var leastAgeMs = (long)_time.GetElapsedTime(timestamp, _before).TotalMilliseconds;
        var mostAgeMs = (long)Math.Ceiling(Since(timestamp).TotalMilliseconds);
        return new(_nowMs - mostAgeMs - _errorMs, _nowMs - leastAgeMs + _errorMs, leastAgeMs);
    }
}

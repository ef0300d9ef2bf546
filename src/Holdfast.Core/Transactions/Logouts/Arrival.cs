using Holdfast.Sessions;

namespace Holdfast.Transactions.Logouts;

/// <summary>When a request reached Holdfast, by the store's clock. The true time lies between the two bounds.</summary>
/// <remarks>
/// A logout takes the earlier bound, and a write the later one. So an error can spare an earlier write, but cannot drop a later
/// one.
/// </remarks>
/// <param name="AgeMs">How long ago that was.</param>
internal readonly record struct Arrival(long EarliestMs, long LatestMs, long AgeMs)
{
    /// <summary>The latest that the store's clock can have shown when the age was measured.</summary>
    public long NowMs => LatestMs + AgeMs;

    /// <param name="timestamp">The arrival by this process's monotonic clock.</param>
    public static Arrival Of(long timestamp, TimeProvider time, IEntryStore store)
    {
        // The thread can stand still between two clocks. So the age is measured both before and after.
        var leastAgeMs = (long)time.GetElapsedTime(timestamp).TotalMilliseconds;
        var (nowMs, errorMs) = (store.NowMs, store.State.ClockErrorMs());
        var mostAgeMs = (long)Math.Ceiling(time.GetElapsedTime(timestamp).TotalMilliseconds);
        return new(nowMs - mostAgeMs - errorMs, nowMs - leastAgeMs + errorMs, leastAgeMs);
    }
}

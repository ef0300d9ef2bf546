using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>Tells an application that reuses its session ids from slow pages: those follow few final logouts, and new logins follow many. Thread-safe.</summary>
/// <remarks>It compares two counts of keys, and pairs none, because a logout and the next write often go to different instances.</remarks>
public sealed class ReusedIds
{
    private const int MaxKeys = 200;
    private const int MinReused = 5;
    private const long WindowMs = 15 * TimeSpan.MillisecondsPerMinute;

    private readonly Lock _lock = new();
    private readonly List<Event> _logouts = [];
    private readonly List<Event> _dropped = [];

    public void NoteLogout(in SessionKey key, long nowMs) => Note(_logouts, new(key.GetHashCode(), nowMs));

    public void NoteDropped(in SessionKey key, long nowMs) => Note(_dropped, new(key.GetHashCode(), nowMs));

    /// <summary>Divides the keys with a dropped write by the keys with a logout. Returns 0 if too few writes were dropped.</summary>
    public double ReadShare(long nowMs)
    {
        lock (_lock)
        {
            var fromMs = Math.Max(nowMs - WindowMs, Math.Max(CompleteFromMs(_logouts), CompleteFromMs(_dropped)));
            var (logouts, reused) = (_logouts.Count(one => one.AtMs >= fromMs), _dropped.Count(one => one.AtMs >= fromMs));
            return reused < MinReused ? 0 : (double)reused / Math.Max(logouts, reused);
        }

        static long CompleteFromMs(List<Event> events) => events.Count == MaxKeys ? events[0].AtMs : long.MinValue;
    }

    private void Note(List<Event> events, Event next)
    {
        lock (_lock)
        {
            events.RemoveAll(earlier => earlier.KeyHash == next.KeyHash);
            events.Add(next);
            events.RemoveRange(0, Math.Max(0, events.Count - MaxKeys));
        }
    }

    private readonly record struct Event(int KeyHash, long AtMs);
}

using Holdfast.Sessions;

namespace Holdfast.Transactions.Logouts;

/// <summary>Detects an application that reuses its session ids. Slow pages write after few final logouts, and new logins write after many. Thread-safe.</summary>
internal sealed class ReusedIds
{
    private const int MaxLogouts = 200;
    private const int MinReused = 5;
    private const long WindowMs = 15 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The latest final logouts of this instance's clients, by a hash of their keys.</summary>
    private readonly List<(int Key, long AtMs, bool IsReused)> _logouts = [];

    public void NoteLogout(in SessionKey key, long nowMs)
    {
        var hash = key.GetHashCode();
        lock (_logouts)
        {
            if (!_logouts.Exists(logout => logout.Key == hash))
            {
                _logouts.Add((hash, nowMs, IsReused: false));
                _logouts.RemoveRange(0, Math.Max(0, _logouts.Count - MaxLogouts));
            }
        }
    }

    public void NoteDropped(in SessionKey key)
    {
        var hash = key.GetHashCode();
        lock (_logouts)
        {
            if (_logouts.FindIndex(logout => logout.Key == hash) is >= 0 and var index)
            {
                _logouts[index] = _logouts[index] with { IsReused = true };
            }
        }
    }

    /// <summary>The share of recent logouts after which this instance has dropped a write; 0 for too few such logouts.</summary>
    public double ReadShare(long nowMs)
    {
        lock (_logouts)
        {
            _logouts.RemoveAll(logout => nowMs - logout.AtMs > WindowMs);
            var reused = _logouts.Count(logout => logout.IsReused);
            return reused < MinReused ? 0 : (double)reused / _logouts.Count;
        }
    }
}

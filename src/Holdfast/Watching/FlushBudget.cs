using Holdfast.Observing;

namespace Holdfast.Watching;

/// <summary>Bounds the misses that the flushes of one database explain, because a flush keeps no list of its keys. Not thread-safe.</summary>
internal sealed class FlushBudget(long retentionMs)
{
    /// <summary>A client can ask for a flushed key many times.</summary>
    private const int MissesPerKey = 100;

    private long _lastFlushMs;
    private long _expiresMs;
    private long _left;

    /// <summary>Returns how many of the misses count as flushed.</summary>
    public long Take(KeyRecord lastFlush, long misses)
    {
        if (lastFlush.AtMs != _lastFlushMs)
        {
            // A small flush must not cut the budget of a large one before it.
            var budget = (lastFlush.Keys * MissesPerKey) ?? long.MaxValue;
            if (budget >= _left || lastFlush.AtMs >= _expiresMs)
            {
                (_left, _expiresMs) = (budget, lastFlush.AtMs + retentionMs);
            }

            _lastFlushMs = lastFlush.AtMs;
        }

        var taken = Math.Min(misses, _left);
        _left -= taken;
        return taken;
    }
}

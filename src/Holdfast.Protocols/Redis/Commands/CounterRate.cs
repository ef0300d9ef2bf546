namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The growth of a counter per second, between two readings that are at least a second apart. Thread-safe.</summary>
public sealed class CounterRate
{
    private readonly Lock _lock = new();
    private (TimeSpan Uptime, long Total, long Rate) _last;

    /// <param name="total">Since the start.</param>
    public long Read(long total, TimeSpan uptime)
    {
        lock (_lock)
        {
            if ((uptime - _last.Uptime).TotalSeconds is >= 1 and var seconds)
            {
                _last = (uptime, total, (long)Math.Round((total - _last.Total) / seconds));
            }

            return _last.Rate;
        }
    }
}

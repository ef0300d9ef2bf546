namespace Holdfast.Redis.Commands;

/// <summary>Commands per second between two readings, which are at least a second apart. Thread-safe.</summary>
internal sealed class CommandRate
{
    private readonly Lock _lock = new();
    private (TimeSpan Uptime, long Commands, long Rate) _last;

    /// <param name="commands">Since the start.</param>
    public long Read(long commands, TimeSpan uptime)
    {
        lock (_lock)
        {
            if ((uptime - _last.Uptime).TotalSeconds is >= 1 and var seconds)
            {
                _last = (uptime, commands, (long)Math.Round((commands - _last.Commands) / seconds));
            }

            return _last.Rate;
        }
    }
}

namespace Holdfast.Telemetry;

/// <summary>Lets one line into the log at once, and then one a minute. Thread-safe.</summary>
public sealed class OnceAMinute(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long? _taken;

    /// <summary>Returns true if the line is due.</summary>
    public bool TryTake()
    {
        lock (_lock)
        {
            if (_taken is { } taken && time.GetElapsedTime(taken) < TimeSpan.FromMinutes(1))
            {
                return false;
            }

            _taken = time.GetTimestamp();
            return true;
        }
    }
}

using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>The life of a string that a command writes without a time. Without a setting it has no end, as on Redis.</summary>
public sealed class DefaultLife(SessionTtl? configured, ILogger logger)
{
    private bool _isLogged;

    public SessionTtl Life { get; } = configured ?? SessionTtl.Never;

    /// <summary>Returns the end for such a write; 0 for never. The log tells of the first one that ends.</summary>
    public long EndFrom(long nowMs)
    {
        if (!Life.IsNever && !_isLogged && !Interlocked.Exchange(ref _isLogged, true))
        {
            logger.DefaultLifeGiven(Life.Seconds);
        }

        return Life.EndFrom(nowMs);
    }
}

using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>The life of a string that a command writes without a time. On Redis, and on a new store, it has no end.</summary>
public sealed class DefaultLife
{
    private readonly string _reason;
    private readonly ILogger _logger;
    private bool _isLogged;

    /// <param name="configured">Null to let the store decide.</param>
    public DefaultLife(SessionTtl? configured, SessionTtl ofHttp, IEntryStore store, ILogger logger)
    {
        _logger = logger;
        Life = configured ?? (store.Traits.KeepsDefaultTtl ? ofHttp : SessionTtl.Never);
        _reason = configured is null
            ? "this store has always given default_ttl to such writes"
            : "redis.default_ttl or default_ttl is set";
    }

    public SessionTtl Life { get; }

    /// <summary>Returns the end for such a write; 0 for never. The log tells of the first one that ends.</summary>
    public long EndFrom(long nowMs)
    {
        if (!Life.IsNever && !_isLogged && !Interlocked.Exchange(ref _isLogged, true))
        {
            _logger.DefaultLifeGiven(Life.Seconds, _reason);
        }

        return Life.EndFrom(nowMs);
    }
}

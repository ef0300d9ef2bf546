namespace Holdfast.Telemetry;

/// <summary>The log lines of an instance that leaves the pool by itself.</summary>
internal static partial class PoolLog
{
    [LoggerMessage(
        1150,
        LogLevel.Error,
        "This instance has left the pool, because {Reason}. Check its network, and its route to the storage. It returns by itself"
    )]
    public static partial void LeftPool(this ILogger logger, string reason);

    [LoggerMessage(1151, LogLevel.Information, "This instance is back in the pool, because {Reason}")]
    public static partial void BackInPool(this ILogger logger, string reason);
}

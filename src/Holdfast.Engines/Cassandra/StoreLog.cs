namespace Holdfast.Engines.Cassandra;

/// <summary>All log messages of the store. Event ids are stable. Keys and values are never in a message.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(400, LogLevel.Warning, "{Check}: {Finding}")]
    public static partial void Found(this ILogger logger, Check check, string finding);

    [LoggerMessage(401, LogLevel.Information, "Nothing was found in the cluster that would lose sessions")]
    public static partial void FoundNothing(this ILogger logger);

    [LoggerMessage(402, LogLevel.Information, "cassandra.query_timeout_ms of {Asked} is longer than clients wait: a request ends after {Used} ms")]
    public static partial void DeadlineShortened(this ILogger logger, double asked, double used);

    [LoggerMessage(410, LogLevel.Error, "The checks of the cluster failed because of a bug. They run again in ten minutes")]
    public static partial void ChecksFailed(this ILogger logger, Exception fault);

    [LoggerMessage(420, LogLevel.Warning, "Deletes reach only the local data centre ({Reason}): Cassandra sends them to the others later")]
    public static partial void DeletesLocalOnly(this ILogger logger, string? reason);

    [LoggerMessage(430, LogLevel.Information, "All instances have '{Pattern}' in cassandra.atomic_keys. Its keys are atomic in {Seconds} s")]
    public static partial void PatternAdded(this ILogger logger, string pattern, long seconds);

    [LoggerMessage(431, LogLevel.Information, "No instance has '{Pattern}' in cassandra.atomic_keys. Its keys are in Kask's table again")]
    public static partial void PatternRemoved(this ILogger logger, string pattern);

    [LoggerMessage(432, LogLevel.Warning, "cassandra.atomic_keys: {Finding}")]
    public static partial void PatternsDiffer(this ILogger logger, string finding);

    [LoggerMessage(433, LogLevel.Warning, "A pattern of cassandra.atomic_keys stays for now, because the search for its entries failed: {Reason}")]
    public static partial void PatternNotRemoved(this ILogger logger, string reason);

    [LoggerMessage(
        712,
        LogLevel.Warning,
        "The other instances cannot be told that an operator ended all sessions ({Reason}): expect a false alarm SessionLoss"
    )]
    public static partial void TruncationNotMarked(this ILogger logger, string? reason);
}

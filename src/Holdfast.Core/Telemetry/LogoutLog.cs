namespace Holdfast.Telemetry;

/// <summary>The log lines about the tombstones of logouts.</summary>
internal static partial class LogoutLog
{
    [LoggerMessage(
        700,
        LogLevel.Information,
        "A logout has held: Holdfast dropped a late save of the session. 'holdfast status' counts these for each application"
    )]
    public static partial void WriteAfterLogoutDropped(this ILogger logger);

    [LoggerMessage(
        702,
        LogLevel.Warning,
        "The keys that 'sessions end-all' removes could not be listed: {Reason}. A page that is under way can save its session again, "
            + "so run the command once more when those pages have ended"
    )]
    public static partial void EndAllIsNotFinal(this ILogger logger, string? reason);

    [LoggerMessage(
        701,
        LogLevel.Warning,
        "A session was deleted, but its tombstone could not be stored: {Reason}. Until the storage takes writes again, "
            + "a slow request can bring back a session that was logged out"
    )]
    public static partial void LogoutWithoutTombstone(this ILogger logger, string? reason);
}

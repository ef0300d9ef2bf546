namespace Holdfast.Telemetry;

/// <summary>The log lines about the tombstones of logouts.</summary>
internal static partial class LogoutLog
{
    [LoggerMessage(
        700,
        LogLevel.Information,
        "A write was dropped, because its key was deleted less than {Seconds} s ago. If users cannot log in after a logout, "
            + "the application uses ids again: remove it from sessions.final_logout_prefixes or sessions.frameworks"
    )]
    public static partial void WriteAfterLogoutDropped(this ILogger logger, double seconds);

    [LoggerMessage(
        701,
        LogLevel.Warning,
        "A session was deleted, but its tombstone could not be stored: {Reason}. Until the storage takes writes again, "
            + "a slow request can bring back a session that was logged out"
    )]
    public static partial void LogoutWithoutTombstone(this ILogger logger, string? reason);
}

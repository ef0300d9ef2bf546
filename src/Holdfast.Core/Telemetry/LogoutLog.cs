namespace Holdfast.Telemetry;

/// <summary>The log lines of <c>sessions.final_logout</c>.</summary>
internal static partial class LogoutLog
{
    [LoggerMessage(
        700,
        LogLevel.Information,
        "A write was dropped, because its key was deleted less than {Seconds} s ago. If users cannot log in after a logout, "
            + "the application uses ids again: remove its prefix from sessions.final_logout_prefixes"
    )]
    public static partial void WriteAfterLogoutDropped(this ILogger logger, double seconds);

    [LoggerMessage(
        701,
        LogLevel.Warning,
        "A session was deleted, but the storage has no room for the mark of sessions.final_logout. "
            + "A slow request can bring the session back once there is room. Free some space"
    )]
    public static partial void LogoutUnmarked(this ILogger logger);
}

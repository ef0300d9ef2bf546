namespace Holdfast.Move;

/// <summary>The log lines of a move. Their ids never change.</summary>
internal static partial class MoveLog
{
    [LoggerMessage(730, LogLevel.Information, "{Summary}")]
    public static partial void MoveChanged(this ILogger logger, string summary);

    [LoggerMessage(731, LogLevel.Warning, "The copy of the move waits, and goes on by itself: {Reason}")]
    public static partial void CopyWaits(this ILogger logger, string reason);

    [LoggerMessage(
        732,
        LogLevel.Warning,
        "Something else still writes to the old store {Source}. Point it at Holdfast: its changes may be lost"
    )]
    public static partial void OldStoreIsWritten(this ILogger logger, string source);
}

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

    [LoggerMessage(
        733,
        LogLevel.Warning,
        "The old store {Source} has restarted or has a new primary. If it has lost its last writes, so have its clients: logins may be "
            + "gone, and logouts undone"
    )]
    public static partial void OldPrimaryChanged(this ILogger logger, string source);

    [LoggerMessage(
        734,
        LogLevel.Warning,
        "The old store {Source} has evicted the move's own key, and has got it again. Sessions that it evicts before they are copied are "
            + "lost: raise its maxmemory"
    )]
    public static partial void FenceRestored(this ILogger logger, string source);

    [LoggerMessage(735, LogLevel.Warning, "{Warning}")]
    public static partial void FieldTtlsFound(this ILogger logger, string warning);

    [LoggerMessage(
        736,
        LogLevel.Warning,
        "The copy of the move needs about {Size}. Holdfast cannot see the disks of its storage: watch them"
    )]
    public static partial void SpaceUnknown(this ILogger logger, string size);

    [LoggerMessage(737, LogLevel.Warning, "A failover of the old store would go unnoticed, because {Problem}")]
    public static partial void SentinelsSilent(this ILogger logger, string problem);

    [LoggerMessage(
        739,
        LogLevel.Warning,
        "The new store {Target} has restarted or has a new primary. If it has lost its last writes, logins are gone and logouts undone"
    )]
    public static partial void TargetChanged(this ILogger logger, string target);

    [LoggerMessage(738, LogLevel.Error, "The move cannot begin, and all requests fail: {Reason}")]
    public static partial void CannotBegin(this ILogger logger, string reason);

    [LoggerMessage(885, LogLevel.Warning, "{Warning}")]
    public static partial void CutoverWillWait(this ILogger logger, string warning);
}

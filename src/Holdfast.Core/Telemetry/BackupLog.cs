namespace Holdfast.Telemetry;

/// <summary>Log lines about the data folder and its backups. Ids 720–729.</summary>
public static partial class BackupLog
{
    [LoggerMessage(
        720,
        LogLevel.Warning,
        "Commands cannot find this server by --data, because {File} cannot be written ({Reason}): use --port or --config"
    )]
    public static partial void SocketNotNoted(this ILogger logger, string file, string reason);

    [LoggerMessage(721, LogLevel.Information, "The scheduled backup is complete: {Path}")]
    public static partial void ScheduledBackupMade(this ILogger logger, string path);

    [LoggerMessage(722, LogLevel.Error, "{Problem}")]
    public static partial void ScheduledBackupProblem(this ILogger logger, string problem);

    [LoggerMessage(723, LogLevel.Warning, "The backup to {Path} failed: {Reason}")]
    public static partial void BackupFailed(this ILogger logger, string path, string reason);
}

namespace Holdfast.Telemetry;

/// <summary>Log lines about the data folder and its backups. Ids 720–729.</summary>
internal static partial class BackupLog
{
    [LoggerMessage(
        720,
        LogLevel.Warning,
        "Commands cannot find this server by --data, because {File} cannot be written ({Reason}): use --port or --config"
    )]
    public static partial void SocketNotNoted(this ILogger logger, string file, string reason);
}

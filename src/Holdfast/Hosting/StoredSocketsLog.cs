namespace Holdfast.Hosting;

/// <summary>The log lines of <see cref="StoredSockets"/>. Their ids never change.</summary>
internal static partial class StoredSocketsLog
{
    [LoggerMessage(1160, LogLevel.Information, "Closed the port {Address} of the previous process, because no setting names it")]
    public static partial void StoredSocketClosed(this ILogger logger, string address);

    [LoggerMessage(
        1161,
        LogLevel.Warning,
        "systemd did not get the port {Address}, so a restart will refuse connections: {Reason}"
    )]
    public static partial void SocketNotStored(this ILogger logger, string address, string reason);
}

using System.Net;

namespace Holdfast.Hosting;

/// <summary>The log lines of a <see cref="ClientPort"/>.</summary>
internal static partial class ClientPortLog
{
    [LoggerMessage(
        821,
        LogLevel.Warning,
        "Another program listens on {Address}, so clients of 'localhost' may reach it instead. Stop it and restart Holdfast, or give the clients 127.0.0.1"
    )]
    public static partial void LoopbackTaken(this ILogger logger, IPEndPoint address);

    [LoggerMessage(822, LogLevel.Information, "Not listening on {Address}, because IPv6 is not available: {Reason}")]
    public static partial void LoopbackMissing(this ILogger logger, IPEndPoint address, string reason);
}

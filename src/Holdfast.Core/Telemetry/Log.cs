namespace Holdfast.Telemetry;

#pragma warning disable SYSLIB1015 // Parameters that are not in the text become separate fields.

/// <summary>
/// All log lines of the program. Their ids never change. Texts that Kask also has are the same as in Kask. The request's id is a separate
/// parameter and becomes the field <c>request_id</c>.
/// </summary>
public static partial class Log
{
    /// <summary>Kask's id for a request that has none.</summary>
    public const string NoRequestId = "00000000-0000-0000-0000-000000000000";

    private const int RefusedId = 1140;

    /// <summary>Refusals, and the ids from 1000 to 1099, are for lines about a single request.</summary>
    public static bool IsAboutOneRequest(int id) => id is (>= 1000 and < 1100) or RefusedId;

    [LoggerMessage(500, LogLevel.Warning, "The canary through {Coordinator} fails at its step '{Step}': {Reason}")]
    public static partial void CanaryFails(this ILogger logger, string coordinator, string step, string reason);

    [LoggerMessage(501, LogLevel.Information, "The canary through {Coordinator} succeeds again, after {Failures} failures")]
    public static partial void CanarySucceeds(this ILogger logger, string coordinator, long failures);

    [LoggerMessage(510, LogLevel.Error, "Sessions are being lost: a sentinel session that was acknowledged {AgeSeconds:0} s ago, to live for {LifeSeconds} s, is gone")]
    public static partial void SessionLost(this ILogger logger, double ageSeconds, double lifeSeconds);

    public static void StorageFailed(this ILogger logger, StoreOperation operation, string reason, string requestId) => logger.StorageFailed(
        operation switch { StoreOperation.Read => "reading from", StoreOperation.Write => "writing to", _ => "deleting in" }, reason, requestId);

    [LoggerMessage(1001, LogLevel.Error, "Error {Action} storage ({Reason})")]
    private static partial void StorageFailed(this ILogger logger, string action, string reason, string requestId);

    [LoggerMessage(1004, LogLevel.Error, "The store failed in an operation ({Operation}): a fault of this program")]
    public static partial void StoreFault(this ILogger logger, Exception exception, StoreOperation operation, string requestId);

    [LoggerMessage(1010, LogLevel.Information, "Request body is empty")]
    public static partial void EmptyBody(this ILogger logger, string requestId);

    [LoggerMessage(1011, LogLevel.Information, "Unsupported HTTP method ({Method})")]
    public static partial void UnsupportedMethod(this ILogger logger, string method, string requestId);

    [LoggerMessage(1012, LogLevel.Debug, "Error reading body of POST request: ({StatusCode})")]
    public static partial void BodyUnreadable(this ILogger logger, int statusCode, string requestId);

    [LoggerMessage(1101, LogLevel.Information, "Serving sessions at {Address}")]
    public static partial void Serving(this ILogger logger, string address, string addresses);

    [LoggerMessage(1126, LogLevel.Information, "Answering as the Sentinel of '{Name}' at {Address}")]
    public static partial void SentinelServing(this ILogger logger, string name, System.Net.IPEndPoint address);

    [LoggerMessage(1102, LogLevel.Information, "Draining for {DrainSeconds} s: requests are still served, and /readyz returns 503")]
    public static partial void Draining(this ILogger logger, double drainSeconds);

    [LoggerMessage(1103, LogLevel.Information, "Stopping: finishing what is in flight, at most {TimeoutSeconds} s")]
    public static partial void Stopping(this ILogger logger, double timeoutSeconds);

    [LoggerMessage(1104, LogLevel.Information, "Stopped")]
    public static partial void Stopped(this ILogger logger);

    [LoggerMessage(1105, LogLevel.Information, "The storage has answered, and sessions can be served")]
    public static partial void Ready(this ILogger logger);

    [LoggerMessage(1106, LogLevel.Warning, "The storage cannot serve ({Reason})")]
    public static partial void StorageNotReady(this ILogger logger, string reason);

    [LoggerMessage(1107, LogLevel.Information, "The storage can serve again")]
    public static partial void StorageReadyAgain(this ILogger logger);

    [LoggerMessage(1109, LogLevel.Warning, "At most {Connections} client connections instead of {Wanted}: this process may open {OpenFiles} files, and not all are for clients. For more clients, raise ulimit -n or LimitNOFILE=")]
    public static partial void ConnectionsLowered(this ILogger logger, int connections, int wanted, int openFiles);

    [LoggerMessage(1161, LogLevel.Error, "A link of a proxy was closed because of a fault of this program")]
    public static partial void LinkFailed(this ILogger logger, Exception exception);

    [LoggerMessage(1108, LogLevel.Error, "The background loop '{Loop}' failed and starts again in {DelaySeconds} s")]
    public static partial void BackgroundLoopFailed(this ILogger logger, Exception? exception, string loop, double delaySeconds);

    [LoggerMessage(1112, LogLevel.Information, "The certificate was read again: new connections get it")]
    public static partial void CertificateReloaded(this ILogger logger);

    [LoggerMessage(1113, LogLevel.Error, "The certificates cannot be reloaded ({Reason}): those in use stay")]
    public static partial void CertificateNotReloaded(this ILogger logger, string reason);

    [LoggerMessage(1110, LogLevel.Warning, "The collector at {Collector} does not take {Signal} ({Reason}): they are dropped until it does")]
    public static partial void CollectorFails(this ILogger logger, string signal, string collector, string reason);

    [LoggerMessage(1111, LogLevel.Information, "The collector at {Collector} takes {Signal} again")]
    public static partial void CollectorReached(this ILogger logger, string signal, string collector);

    [LoggerMessage(RefusedId, LogLevel.Warning, "Refused a request from {Client} (the application may hide this error): {Cause}. {Remedy}")]
    public static partial void Refused(this ILogger logger, string client, string cause, string remedy);

    [LoggerMessage(1141, LogLevel.Information, "A Redis client wrote a string without a TTL. It expires after {Seconds} s, because redis.default_ttl or default_ttl is set. With redis.default_ttl: 0 it would stay, as on Redis")]
    public static partial void DefaultLifeGiven(this ILogger logger, int seconds);

    [LoggerMessage(1142, LogLevel.Warning, "A list of keys leaves out entries that were written without listing.key_file, or with another file. Each is listed from its next read or write on")]
    public static partial void KeysUnlisted(this ILogger logger);

    [LoggerMessage(1116, LogLevel.Warning, "Serving without an admin listener ({Problem}). If another server has it, set admin.listen_port or admin.socket. The status page needs the port, and commands such as 'holdfast backup' need the socket")]
    public static partial void NoAdminListener(this ILogger logger, string problem);

    [LoggerMessage(1117, LogLevel.Warning, "An operator took this instance out of use ({Reason}): 'holdfast pool' takes it back")]
    public static partial void Depooled(this ILogger logger, string reason);

    [LoggerMessage(1123, LogLevel.Information, "An operator took this instance back into use")]
    public static partial void Pooled(this ILogger logger);

    [LoggerMessage(EventId = 1118, Message = "Anybody who reaches {Listeners} can read and change every session")]
    public static partial void AccessOpen(this ILogger logger, LogLevel level, string listeners);

    [LoggerMessage(1119, LogLevel.Information, "The callers in {File} can use sessions (lines: {Callers})")]
    public static partial void AccessGiven(this ILogger logger, string file, int callers);

    [LoggerMessage(1120, LogLevel.Error, "The access file has errors ({Reason}): the callers stay as they were")]
    public static partial void AccessNotReloaded(this ILogger logger, string reason);

    [LoggerMessage(1125, LogLevel.Information, "SIGHUP: reading the certificates, the access file and redis.password again. Other settings need a restart")]
    public static partial void Reloading(this ILogger logger);

    [LoggerMessage(1124, LogLevel.Warning, "systemd holds the port {Address}, but no setting names it: requests to it get no answer")]
    public static partial void UnusedSocket(this ILogger logger, string address);

    [LoggerMessage(1114, LogLevel.Information, "An operator sent {Method} {Path} through {Listener}, and got the status {StatusCode}")]
    public static partial void AdminAction(this ILogger logger, string method, string path, string listener, int statusCode);
}

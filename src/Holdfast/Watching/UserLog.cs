using Holdfast.Telemetry;

namespace Holdfast.Watching;

/// <summary>The log lines about lost users, flushes and the history of keys.</summary>
internal static partial class UserLog
{
    [LoggerMessage(EventId = 770, Message = "{Summary}")]
    public static partial void UsersLost(this ILogger logger, LogLevel level, string summary);

    [LoggerMessage(771, LogLevel.Information, "The alarm for lost users is over")]
    public static partial void UsersNoLongerLost(this ILogger logger);

    [LoggerMessage(
        RecentEvents.FlushId,
        LogLevel.Warning,
        "{Command} from {By} flushed {Databases}, and ended {Keys}. If these were sessions, their users are logged out. "
            + "Without 'redis.allow_flush: true', Holdfast refuses to flush the sessions that it recognizes"
    )]
    public static partial void Flushed(this ILogger logger, string command, string by, string databases, string keys);

    [LoggerMessage(
        773,
        LogLevel.Warning,
        "{Count} records of the history of keys wait for the storage, and further ones are dropped. No session is affected, but "
            + "'holdfast sessions why' will know less about this time. Check the storage with 'holdfast status'"
    )]
    public static partial void RecordsDropped(this ILogger logger, int count);

    [LoggerMessage(
        775,
        LogLevel.Warning,
        "A record of the history of keys is damaged, and is skipped. The alarm for lost users may name a wrong cause for that session. "
            + "Check the storage with 'holdfast status'"
    )]
    public static partial void RecordDamaged(this ILogger logger);
}

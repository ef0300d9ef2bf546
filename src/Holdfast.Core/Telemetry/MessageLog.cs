namespace Holdfast.Telemetry;

/// <summary>The log lines of publish and subscribe, and of key events. None has a channel or a payload.</summary>
public static partial class MessageLog
{
    [LoggerMessage(800, LogLevel.Warning, "Messages or key events may not have reached their subscribers: {Reason}")]
    public static partial void MessagesLost(this ILogger logger, string reason);

    [LoggerMessage(
        801,
        LogLevel.Warning,
        "This instance has missed messages, because it could not read them for two minutes. Its subscribers are disconnected, "
            + "so that they subscribe again"
    )]
    public static partial void MessagesMissed(this ILogger logger);

    [LoggerMessage(
        802,
        LogLevel.Error,
        "An instance with another listing.key_file has subscribers, and no message passes between it and this one. "
            + "Give all instances the same file"
    )]
    public static partial void OtherListingKey(this ILogger logger);

    [LoggerMessage(
        740,
        LogLevel.Warning,
        "Set notify-keyspace-events to {Letters} in Redis yourself, or subscribers miss key events: {Reason}"
    )]
    public static partial void KeyEventsNotPassedOn(this ILogger logger, string letters, string reason);

    [LoggerMessage(803, LogLevel.Warning, "A subscriber is disconnected, because it would miss messages: {Reason}")]
    public static partial void SubscriberCutOff(this ILogger logger, string reason);

    [LoggerMessage(804, LogLevel.Information, "Key events are now '{Letters}', as {Source} says")]
    public static partial void KeyEventsChanged(this ILogger logger, string letters, string source);

    [LoggerMessage(
        805,
        LogLevel.Warning,
        "The key events '{Letters}' name more than Holdfast sends. It sends only 'del' and 'expired'. "
            + "Check that the application needs no others"
    )]
    public static partial void KeyEventsIncomplete(this ILogger logger, string letters);

    [LoggerMessage(806, LogLevel.Warning, "Key events 'expired' may be late or missing: {Reason}")]
    public static partial void ExpiredEventsLate(this ILogger logger, string reason);

    [LoggerMessage(807, LogLevel.Warning, "redis.notify_keyspace_events has no effect: {Reason}")]
    public static partial void KeyEventsUnsupported(this ILogger logger, string reason);

    [LoggerMessage(
        808,
        LogLevel.Warning,
        "The key event 'expired' comes only when a command touches the expired key, because Holdfast cannot search for such keys. "
            + "Set listing.key_file, unless the application touches its keys itself, as Spring Session does"
    )]
    public static partial void ExpiredEventsNeedListing(this ILogger logger);
}

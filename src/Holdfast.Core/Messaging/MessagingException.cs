using Holdfast.Sessions;

namespace Holdfast.Messaging;

/// <summary>The storage or the old store of a move has failed to pass messages. The reason has no channel and no payload.</summary>
internal sealed class MessagingException(WriteResult result) : Exception(result.Reason)
{
    /// <summary>An outage only if another attempt cannot send a message twice.</summary>
    public WriteResult Result => result;

    /// <summary>Returns true for success, and false for a missing entry or a condition that does not hold.</summary>
    /// <exception cref="MessagingException">The result is a failure.</exception>
    public static bool IsOk(WriteResult result) =>
        result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace
            ? throw new MessagingException(result)
            : result.Status == StoreStatus.Ok;
}

using Holdfast.Sessions;

namespace Holdfast.Move.Old;

/// <summary>The old or the new store could not serve a step of a move. The message is for an operator, and has no key and no value.</summary>
internal sealed class StoreFailedException(string reason, StoreStatus status = StoreStatus.Unavailable) : Exception(reason)
{
    /// <inheritdoc cref="WriteResult.IsPermanent"/>
    public bool IsPermanent { get; init; }

    /// <inheritdoc cref="WriteResult.IsDamaged"/>
    public bool IsDamaged { get; init; }

    public WriteResult Result => IsDamaged ? WriteResult.Damaged(Message) : new(status, Message) { IsPermanent = IsPermanent };

    /// <summary>Keeps whether waiting can help.</summary>
    public static StoreFailedException Of(WriteResult failure) =>
        new(failure.Reason ?? failure.Status.ToString(), failure.Status)
        {
            IsPermanent = failure.IsPermanent,
            IsDamaged = failure.IsDamaged,
        };

    /// <summary>Returns true for success, and false for a missing entry or a condition that does not hold.</summary>
    /// <exception cref="StoreFailedException">The status is a failure.</exception>
    public static bool IsOk(WriteResult result) =>
        result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace ? throw Of(result) : result.Status == StoreStatus.Ok;
}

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

    /// <summary>Returns true for success, and false for a missing entry or a condition that does not hold.</summary>
    /// <exception cref="StoreFailedException">The status is a failure.</exception>
    public static bool IsOk(StoreStatus status, string? reason) =>
        status is StoreStatus.Unavailable or StoreStatus.OutOfSpace
            ? throw new StoreFailedException(reason ?? status.ToString(), status)
            : status == StoreStatus.Ok;

    /// <inheritdoc cref="IsOk(StoreStatus, string?)"/>
    public static bool IsOk(WriteResult result) =>
        result.IsDamaged
            ? throw new StoreFailedException(result.Reason!) { IsDamaged = true }
            : IsOk(result.Status, result.Reason);
}

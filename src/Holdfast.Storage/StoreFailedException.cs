namespace Holdfast.Storage;

/// <summary>A call of a store has failed, or a step of a move. The message is for an operator, and has no key and no value.</summary>
public sealed class StoreFailedException(string reason, StoreStatus status = StoreStatus.Unavailable) : Exception(reason)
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
}

using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Committing;

/// <summary>What a <see cref="CommitPlan"/> depends on, besides the transaction and the settings. All of it is from one moment.</summary>
public readonly record struct CommitFacts(Clocks Clocks)
{
    /// <inheritdoc cref="Request.ArrivedAt"/>
    public long ArrivedAt { get; init; }

    public bool IsBatch { get; init; }

    /// <inheritdoc cref="ConnectionPast.Id"/>
    public long Connection { get; init; }

    /// <inheritdoc cref="Request.HasWaited"/>
    public bool HasWaited { get; init; }

    /// <inheritdoc cref="ConnectionPast.RepeatedUpTo"/>
    public long RepeatedUpTo { get; init; }

    /// <summary>Whether a standby may have answered a read of the attempt.</summary>
    public bool HasReadStandby { get; init; }

    /// <summary>Whether a proxy must be able to learn from the store that the commit has taken effect.</summary>
    public bool NeedsReceipts { get; init; }

    /// <summary>Whether the store has reported a conflict for the commit of an earlier attempt.</summary>
    public bool WasCommitRefused { get; init; }

    /// <summary>Whether the attempt has encoded the pages of its large collections. It does that only once.</summary>
    public bool HasSavedPages { get; init; }

    /// <param name="beganAtMs">When the attempt began, by the store's clock; null if the caller does not need <see cref="HasReadStandby"/>.</param>
    public static CommitFacts Read(Request request, long? beganAtMs = null) =>
        new(new(request.Gate.Time, request.Gate.Store))
        {
            ArrivedAt = request.ArrivedAt,
            IsBatch = request.IsBatch,
            Connection = request.Client.Past.Id,
            HasWaited = request.HasWaited,
            RepeatedUpTo = request.Client.Past.RepeatedUpTo,
            HasReadStandby = beganAtMs is { } sinceMs && request.Gate.Store.State.HasReadStandbySince(sinceMs),
        };

    /// <summary>Whether a logout may have overtaken a save, because the save has waited, or a proxy has sent it a second time.</summary>
    public bool IsHeldUp(KeySlot save) =>
        save.Order.Arrival is var (arrivedAt, uncertainty)
        && (HasWaited || arrivedAt <= RepeatedUpTo || LogoutRule.IsLate(Clocks.Since(arrivedAt) + uncertainty));
}

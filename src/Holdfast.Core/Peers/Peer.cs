namespace Holdfast.Peers;

/// <summary>An instance as this one sees it.</summary>
/// <param name="Url">Where it has last answered; null if it has not.</param>
public sealed record Peer(InstanceRow Row, PeerState State, Uri? Url = null)
{
    /// <inheritdoc cref="PeerAnswer.ClientsFail"/>
    public bool ClientsFail { get; init; }

    /// <summary>Since when it has not answered, by the store's clock; null while it answers.</summary>
    public long? SilentSinceMs { get; init; }

    /// <summary>Whether it is silent, but still writes to the storage. It then runs, as behind a firewall.</summary>
    public bool RenewsRow { get; init; }

    /// <summary>Whether it is silent, and was out of use at its last answer.</summary>
    public bool WasDepooled { get; init; }

    /// <summary>Whether it is silent, and was stopping at its last answer. Its row remains if its sign-off has failed.</summary>
    public bool IsRetired { get; init; }

    /// <summary>Describes a peer that has not answered.</summary>
    /// <param name="before">The result of the last question; null for the first one.</param>
    /// <param name="listedMs">When the row was read.</param>
    public static Peer Silent(InstanceRow row, Peer? before, long listedMs, long nowMs)
    {
        var since = before?.SilentSinceMs ?? nowMs;
        return new(row, InstanceList.IsOutdated(row, listedMs) ? PeerState.Gone : PeerState.Unreachable)
        {
            SilentSinceMs = since,
            RenewsRow = row.NotedMs > since && !InstanceList.HasMissedRenewal(row, listedMs),
            WasDepooled = before is { State: PeerState.Depooled } or { WasDepooled: true },
            IsRetired = before is { State: PeerState.Stopping } or { IsRetired: true },
        };
    }
}

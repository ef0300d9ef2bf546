using Holdfast.Observing;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Stories;

/// <summary>All that is known of one key.</summary>
internal sealed record KeyFacts(int Database)
{
    /// <summary>Null if the key has no live entry, and 0 if that never expires.</summary>
    public long? LiveUntilMs { get; init; }

    /// <summary>Of the live entry; 0 if it is unknown.</summary>
    public int TtlSeconds { get; init; }

    public KeyRecord? Delete { get; init; }

    public KeyRecord? Expiry { get; init; }

    /// <summary>The later of the two.</summary>
    public KeyRecord? End => Delete is null || Expiry?.AtMs > Delete.AtMs ? Expiry : Delete;

    /// <summary>Null unless a page holds its lock, and 0 if that lock never expires.</summary>
    public long? LockedUntilMs { get; init; }

    /// <summary>Its last failed or slow request.</summary>
    public KeyRecord? Trouble { get; init; }

    /// <summary>The last flush of its database.</summary>
    public KeyRecord? Flush { get; init; }

    /// <summary>True if the site has its sessions in other databases, so that the flush has probably cleared a cache.</summary>
    public bool IsFlushOfCache { get; init; }

    /// <summary>What the sample of this instance has seen.</summary>
    public Loss? Loss { get; init; }

    /// <summary>When the sample of this instance last saw a client find it.</summary>
    public long? LastHitMs { get; init; }
}

using Holdfast.Move.Old;

namespace Holdfast.Move.Checks;

/// <summary>What a check has learnt of how a site uses its old store.</summary>
internal sealed record OldHabits
{
    public bool IsHoldfast { get; init; }

    /// <summary>Whether any client has sent AUTH.</summary>
    public bool HasLogins { get; init; }

    /// <summary>The policy by which the store also evicts keys without a TTL; null if it keeps them.</summary>
    public string? Eviction { get; init; }

    public long KeysWithoutTtl { get; init; }

    /// <summary>Whether clients have listed keys or sent messages, and the new store needs <c>listing.key_file</c> for that.</summary>
    public bool NeedsListing { get; init; }

    /// <summary>Whether any client has subscribed.</summary>
    public bool HasSubscribers { get; init; }

    /// <summary>Whether the store has run a flush for any client.</summary>
    public bool HasFlushes { get; init; }

    public OldClientRules Clients { get; init; } = new();

    public OldSetup Setup { get; init; } = new();

    /// <summary>The highest database that has keys.</summary>
    public int LastDatabase { get; init; }
}

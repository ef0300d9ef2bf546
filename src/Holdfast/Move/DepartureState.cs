using System.Text.Json.Serialization;
using Holdfast.Move.Old;

namespace Holdfast.Move;

/// <summary>A move out, as a part of the <see cref="MoveState"/>.</summary>
/// <param name="Number">Counts the attempts of this store.</param>
/// <param name="Id">Keeps the fence and the ledgers apart from those of other attempts and stores.</param>
/// <param name="Target">The URL of the Redis, without a password.</param>
internal sealed record DepartureState(int Number, string Id, string Target, DeparturePhase Phase)
{
    /// <summary>The URL as the operator gave it, perhaps with a password; null after <c>move abandon</c>.</summary>
    [JsonInclude]
    internal string? SecretUrl { get; init; } // internal, so that the record's ToString leaves it out

    /// <summary>The primary of the Redis as it was last seen.</summary>
    public OldServer? Server { get; init; }

    /// <summary>The instances that look for the fence, and have reached the Redis.</summary>
    public IReadOnlyList<string> ArmedInstances { get; init; } = [];

    /// <summary>The process that sweeps.</summary>
    public string? Sweeper { get; init; }

    /// <summary>When that process last saved its progress.</summary>
    public long SavedAtMs { get; init; }

    /// <summary>Null between two sweeps.</summary>
    public SweepProgress? Sweep { get; init; }

    /// <summary>The last complete sweep; null before the first.</summary>
    public SweepProgress? LastSweep { get; init; }

    /// <summary>0 if the copy is known to be outdated.</summary>
    public long NextSweepMs { get; init; }

    /// <summary>True if sessions were given up that Redis does not have.</summary>
    public bool IsCutShort { get; init; }

    /// <summary>True once a key could not be handed over, because it is damaged.</summary>
    public bool HasDroppedDamage { get; init; }

    /// <summary>True if a ledger was opened among other keys after the switch. Outdated copies then pass for keys of clients.</summary>
    public bool HasUncheckedKeys { get; init; }

    /// <summary>True if a Redis that is no replica has taken over after the switch. Nothing tells how old its data is.</summary>
    public bool HasReplacedRedis { get; init; }

    /// <summary>Null before the first look.</summary>
    public Evictions? Evictions { get; init; }

    /// <summary>See <see cref="Evictions"/>.</summary>
    [JsonIgnore]
    public long Epoch => Evictions?.Epoch ?? 0;

    /// <summary>True if a sweep has ended, and Redis has evicted nothing since its start.</summary>
    [JsonIgnore]
    public bool IsSwept => LastSweep?.Epoch == Epoch;

    /// <summary>Whether Redis is the source of truth.</summary>
    [JsonIgnore]
    public bool IsForwarding => Phase is >= DeparturePhase.HandingOver and <= DeparturePhase.Done;

    public bool IsLaterThan(DepartureState? other) => other is null || (Number, Phase).CompareTo((other.Number, other.Phase)) > 0;

    /// <summary>A sweep belongs to one phase.</summary>
    public DepartureState Enter(DeparturePhase phase) => this with { Phase = phase, Sweep = null, NextSweepMs = 0 };
}

/// <summary>A move out only goes forward.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<DeparturePhase>))]
internal enum DeparturePhase
{
    /// <summary>The store is the source of truth, and Redis gets a copy in the background.</summary>
    Mirroring,

    /// <summary>The same, but each request looks for the fence.</summary>
    Armed,

    /// <summary>Given up before the fence.</summary>
    Abandoned,

    /// <summary>Redis is the source of truth. The copy of a key is corrected before its first use, or by a sweep.</summary>
    HandingOver,

    /// <summary>All keys in Redis are correct. An unlisted key is copied at the next request for that key.</summary>
    Leftover,

    /// <summary>The ledgers are being removed.</summary>
    Closing,
    Done,
}

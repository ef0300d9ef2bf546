using System.Text.Json.Serialization;
using Holdfast.Move.Old;

namespace Holdfast.Move;

/// <summary>A move as the new store keeps it, for all its instances. It is stored as JSON.</summary>
/// <param name="Id">Keeps the fence and the marks apart from those of another move, such as a rehearsal.</param>
/// <param name="Source">The URL of the old store, without a password.</param>
internal sealed record MoveState(string Id, string Source, MovePhase Phase, long BeganMs)
{
    /// <summary>The state of a store that has had no move in. Version 0.4 takes it for one that is done.</summary>
    public static MoveState None { get; } = new("", "", MovePhase.Done, 0);

    /// <summary>The last move out; null if there was none.</summary>
    public DepartureState? Out { get; init; }

    /// <summary>Whether the other members describe a move in.</summary>
    [JsonIgnore]
    public bool HasSource => Source.Length > 0;

    [JsonIgnore]
    public bool IsMovingOut => Out is { Phase: not DeparturePhase.Abandoned };

    /// <summary>The primary of the old store as it was last seen; null before the first look.</summary>
    public OldServer? Server { get; init; }

    /// <summary>Other URLs under which the move has found its old store; null if there are none.</summary>
    public IReadOnlyList<string>? EarlierSources { get; init; }

    /// <summary>The old store's count of evicted keys at the change-over.</summary>
    public long EvictedBefore { get; init; }

    /// <summary>True if the old store has evicted the fence.</summary>
    public bool HasLostFence { get; init; }

    /// <summary>True if a hash was met whose fields have TTLs.</summary>
    public bool HasFieldTtls { get; init; }

    /// <summary>When the new store became the truth.</summary>
    public long ChangedOverMs { get; init; }

    /// <summary>Null before the change-over.</summary>
    public ForeignWrites? ForeignWrites { get; init; }

    /// <summary>The process that copies.</summary>
    public string? Copier { get; init; }

    /// <summary>When that process last saved its progress.</summary>
    public long SavedAtMs { get; init; }

    public WalkProgress? Progress { get; init; }

    /// <summary>True if an operator has ended the move before the copy did.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>The key in the old store that stops all instances from using it as the truth.</summary>
    [JsonIgnore]
    public string Fence => $"holdfast:moved:{Id}";

    public bool IsFrom(string url) => url == Source || EarlierSources?.Contains(url) == true;
}

/// <summary>A move only goes forward.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MovePhase>))]
internal enum MovePhase
{
    /// <summary>The old store is the truth, and gets all requests.</summary>
    [JsonStringEnumMemberName("forwarding")]
    Forwarding,

    /// <summary>The new store is the truth. What it lacks comes from the old store, which no longer changes.</summary>
    [JsonStringEnumMemberName("copying")]
    Copying,

    /// <summary>The old store is not asked any more.</summary>
    [JsonStringEnumMemberName("done")]
    Done,
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MoveState))]
internal sealed partial class MoveStateJson : JsonSerializerContext;

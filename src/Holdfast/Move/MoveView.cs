using System.Text.Json.Serialization;

namespace Holdfast.Move;

/// <summary>A move for <c>holdfast move status</c> and the status page.</summary>
/// <param name="Phase">Null if none has begun.</param>
/// <param name="Summary">The state and the next step, in sentences.</param>
internal sealed record MoveView(MovePhase? Phase, string Summary)
{
    /// <summary>The URL of the old store, without a password.</summary>
    public string? Source { get; init; }

    /// <summary>The URL of the Redis of a move out, without a password.</summary>
    public string? Target { get; init; }

    /// <summary>True while the other store is the source of truth.</summary>
    public bool IsForwarding { get; init; }

    /// <summary>The keys that a move out copies only when they are used; null until they are counted.</summary>
    public long? Left { get; init; }

    public long? LeftWithoutTtl { get; init; }

    /// <summary>When the last of those with a TTL expires.</summary>
    public DateTimeOffset? LeftUntil { get; init; }

    /// <summary>The keys that the copy has passed; null unless it runs.</summary>
    public long? Done { get; init; }

    /// <summary>The keys of the old store; null unless the copy runs.</summary>
    public long? Total { get; init; }

    /// <summary>True if the copy has ended, but unlisted sessions are left. Each of them comes over at its next request.</summary>
    public bool WaitsForUse { get; init; }

    /// <summary>True if something else has written to the old store since the change-over.</summary>
    public bool IsWrittenByOthers { get; init; }

    /// <summary>Why requests fail, or why the copy waits.</summary>
    public string? Problem { get; init; }

    public IReadOnlyList<NotTaken> NotTaken { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>False without a move, and after one once <c>move.from</c> is gone.</summary>
    [JsonIgnore]
    public bool IsShown { get; init; }

    /// <summary>The problem, the warnings and what was not taken, in sentences.</summary>
    public IEnumerable<string> ListFindings() =>
        [
            .. Problem is null ? Array.Empty<string>() : [$"The move is held up: {Problem}."],
            .. Warnings,
            .. NotTaken.Select(keys => $"The move could not take {keys}."),
        ];
}

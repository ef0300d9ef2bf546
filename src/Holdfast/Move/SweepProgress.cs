using System.Text.Json.Serialization;

namespace Holdfast.Move;

/// <summary>How far a move out is with one comparison of both stores, and what it has found.</summary>
/// <param name="Run">The process of Redis. Another one may have other keys.</param>
/// <param name="Steps">Those that remain. The cursor belongs to the first.</param>
/// <param name="Total">About how many keys the store has; 0 if it cannot count.</param>
internal sealed record SweepProgress(string Run, IReadOnlyList<SweepStep> Steps, long Total)
{
    /// <summary>The <see cref="Evictions.Epoch"/> at the start.</summary>
    public long Epoch { get; init; }

    /// <summary>The identity of the ledgers at the start. A flush of Redis changes it.</summary>
    public string? Ledgers { get; init; }

    /// <summary>True if the sweep hands keys over, and false if it mirrors them.</summary>
    public bool IsAfterSwitch { get; init; }

    public long Cursor { get; init; }

    /// <summary>The time that the pages have taken.</summary>
    public long WorkMs { get; init; }

    /// <summary>The keys of the store that the sweep has passed.</summary>
    public long Seen { get; init; }

    /// <summary>Those of them that Redis has not got yet.</summary>
    public long Left { get; init; }

    /// <summary>Those of <see cref="Left"/> that never expire.</summary>
    public long LeftWithoutTtl { get; init; }

    /// <summary>When the last of the others expires.</summary>
    public long LeftUntilMs { get; init; }

    /// <summary>Keys of the store that Redis has lost since the switch.</summary>
    public long Lost { get; init; }

    /// <summary>Keys that another program has written among the copies.</summary>
    public long Foreign { get; init; }

    /// <summary>True if keys are left that can no longer be handed over, because their ledger is gone.</summary>
    public bool HasLostLedger { get; init; }

    /// <summary>True if the mirror could not read a key or one of its pages.</summary>
    public bool HasDamage { get; init; }

    /// <param name="cursor">0 after the last page of the step.</param>
    public SweepProgress After(long cursor) => this with { Cursor = cursor, Steps = cursor == 0 ? [.. Steps.Skip(1)] : Steps };
}

/// <param name="Part">A database, or for <see cref="SweepKind.Scan"/> a table.</param>
internal sealed record SweepStep(SweepKind Kind, int Part);

[JsonConverter(typeof(JsonStringEnumConverter<SweepKind>))]
internal enum SweepKind
{
    /// <summary>Corrects the keys that Redis has.</summary>
    Correct,

    /// <summary>Copies the keys that the store can list.</summary>
    List,

    /// <summary>The same for a store that must scan its tables.</summary>
    Scan,

    /// <summary>Counts the keys that Redis lacks.</summary>
    Count,
}

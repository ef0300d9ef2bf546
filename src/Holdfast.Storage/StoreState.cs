namespace Holdfast.Storage;

/// <summary>The findings of a store at its start, and its running measurements.</summary>
public sealed record StoreState
{
    public static StoreState Default { get; } = new();

    /// <summary>True at the first start after the restore of a backup.</summary>
    public bool IsJustRestored { get; init; }

    /// <summary>The ids of the collections that had <see cref="PageOwner.NeedsCheck"/> at the start; null for none.</summary>
    public IReadOnlySet<long>? RepairedCollections { get; init; }

    /// <summary>How far <see cref="IEntryStore.NowMs"/> can be from the clock that all instances share.</summary>
    public Func<long> ClockErrorMs { get; init; } = static () => 0;

    /// <summary>True while this instance reaches no server that takes writes. Standbys may still answer its reads.</summary>
    public Func<bool> LacksPrimary { get; init; } = static () => false;

    /// <summary>True if the loss of one machine would explain why the storage does not answer.</summary>
    public Func<bool> MayLackOneMachine { get; init; } = static () => false;

    /// <summary>True while the store has so little room that it prefers the changes with <see cref="Change.IsNeededByUser"/>.</summary>
    public Func<bool> IsShortOfSpace { get; init; } = static () => false;

    /// <summary>Whether a standby may have answered a read since a time. A failover can lose what such a read has seen.</summary>
    public Func<long, bool> HasReadStandbySince { get; init; } = static _ => false;

    /// <summary>How many keys of clients this instance has seen expire since its start. Null if the storage does not tell.</summary>
    public Func<long>? ExpiredKeys { get; init; }

    /// <summary>True if <see cref="ExpiredKeys"/> grows only when the databases are counted.</summary>
    public bool FindsExpiredByCounting { get; init; }

    /// <inheritdoc cref="Storage.ReportedSlack" path="/summary"/>
    public ReportedSlack ReportedSlack { get; init; } = new();
}

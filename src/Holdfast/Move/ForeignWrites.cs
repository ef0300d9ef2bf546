namespace Holdfast.Move;

/// <summary>The writes that the old store has taken since the change-over. Holdfast's own do not count.</summary>
/// <param name="LastCount">The old store's own count as last read; null if it has none.</param>
internal sealed record ForeignWrites(long? LastCount, long Writes = 0, DateTimeOffset? Last = null)
{
    /// <summary>A count that has fallen has begun anew, after a snapshot or a restart.</summary>
    public ForeignWrites Observe(long? count, DateTimeOffset now) =>
        count - LastCount is > 0 and var more ? new(count, Writes + more, now) : this with { LastCount = count };

    /// <summary>Takes back writes that were counted, but were Holdfast's.</summary>
    public ForeignWrites Without(long own) => Writes > own ? this with { Writes = Writes - own } : new(LastCount);
}

using Holdfast.Observing;
using Holdfast.Storage;

namespace Holdfast.Watching.Sampling;

/// <summary>A read has missed a session in use, whose logout this instance has not seen.</summary>
/// <param name="Expired">What the read has found.</param>
/// <param name="Expected">The last expiry that this instance has seen, for stores that keep no expired entries.</param>
internal sealed record UnexpectedMiss(long AtMs, long LastHitMs, ExpiredEntry? Expired, ExpiredEntry? Expected)
{
    /// <summary>Another instance may write its record in the background.</summary>
    public const long RecordDelayMs = 3_000;

    /// <summary>A record has the time at which its command began, and a read can find the key until that command ends.</summary>
    private const long LongestDeleteMs = 30_000;

    /// <summary>Returns null for a logout, for the operator's command, and if the history cannot tell.</summary>
    /// <param name="end">The last delete or expiry of the key.</param>
    /// <param name="flush">The last flush of its database.</param>
    /// <param name="lastOtherWriterMs">Until then, a logout could leave no record.</param>
    public Loss? Explain(KeyRecord? end, KeyRecord? flush, long lastOtherWriterMs)
    {
        // An application may delete a session that it has missed. That is no logout.
        var ownEnd = end?.AtMs >= LastHitMs - LongestDeleteMs && end.AtMs <= AtMs ? end : null;
        var record = Expired is null ? ownEnd ?? (flush?.SeenAtMs >= LastHitMs ? flush : null) : KeyRecord.Of(Expired);
        return record switch
        {
            { Kind: RecordKind.Expired } => new(LossCause.ShortTtl, AtMs, record),
            { Kind: RecordKind.Flushed, By: not Origins.Operator } => new(LossCause.Flush, AtMs, record),
            { Kind: RecordKind.Deleted, Keys: >= KeyRecord.BulkKeys } => new(LossCause.BulkDelete, AtMs, record),
            not null => null,

            // Some stores have TTLs of whole seconds.
            null when Expected?.AtMs <= AtMs + TimeSpan.MillisecondsPerSecond => new(
                LossCause.ShortTtl,
                AtMs,
                KeyRecord.Of(Expected)
            ),

            // A key has one record of a delete. A delete after the miss, as at Laravel's next login, may have replaced an earlier one.
            null when end?.AtMs > AtMs => null,
            null => new(LossCause.LostWrites, AtMs) { IsDoubtful = LastHitMs <= lastOtherWriterMs },
        };
    }
}

namespace Holdfast.Storage;

/// <summary>Gives clients the expiries of keys with slack, and remembers until when they can write one back. Thread-safe.</summary>
/// <remarks>
/// The embedded store shows slack only after a crash. Until a client has seen some, a save need not look up the entry that it replaces.
/// </remarks>
public sealed class ReportedSlack
{
    private long _untilMs;

    /// <summary>Whether a key may still exist whose slack this instance has reported.</summary>
    public bool MayBeWrittenBack(long nowMs) => Volatile.Read(ref _untilMs) > nowMs;

    /// <summary>Returns the expiry for the client.</summary>
    /// <param name="entry">Its expiry may include slack.</param>
    /// <param name="isJustNamed">True if the running transaction has given the key its TTL. The client then gets that TTL back.</param>
    public long Report(in Entry entry, long nowMs, bool isJustNamed = false)
    {
        var reportedMs = isJustNamed ? entry.EndsAtMs : SlackRule.ReportedExpiry(entry, nowMs);
        var untilMs = Volatile.Read(ref _untilMs);
        while (untilMs < reportedMs)
        {
            untilMs = Interlocked.CompareExchange(ref _untilMs, reportedMs, untilMs);
        }

        return reportedMs;
    }
}

using Holdfast.Sessions;

namespace Holdfast.Embedded.Renewals;

/// <summary>
/// The exact end of a renewed entry. The disk has an end that is up to a tenth of the life later, so the next renewals change only this
/// object. After a crash the entry lives until the end on the disk, which is never too early. An absolute time gets no such margin.
/// Thread-safe.
/// </summary>
/// <param name="key">Its bytes belong to this object.</param>
/// <param name="writeId">Of the entry on the disk that this is about.</param>
/// <param name="version">The entry's version before it was written again for the renewal.</param>
internal sealed class Renewal(SessionKey key, long writeId, long version, long storedEndMs, long endsAtMs)
{
    private const int OverheadBytes = 256; // this object, its lock, and its nodes in a list and a dictionary

    private readonly Lock _lock = new();
    private long _endsAtMs = endsAtMs;
    private bool _isFrozen;

    public SessionKey Key => key;

    public long WriteId => writeId;

    public long Version => version;

    public long StoredEndMs => storedEndMs;

    /// <summary>Whether even <see cref="EndsAtMs"/> may include slack, from an earlier crash.</summary>
    public SlackState Slack { get; init; }

    public long EndsAtMs => Volatile.Read(ref _endsAtMs);

    public int CostBytes => key.Utf8.Length + OverheadBytes;

    /// <summary>Applies a commit in memory, whole or not at all. False if it needs the disk, or if a condition does not hold.</summary>
    /// <remarks>A write that has replaced a basis since it was read either froze the renewal, or did not depend on it.</remarks>
    public static bool TryApply(ReadOnlySpan<Change> changes, long nowMs)
    {
        int locked = 0;
        try
        {
            foreach (ref readonly Change change in changes)
            {
                // Only the first lock is waited for, so two commits cannot wait for each other.
                if (Of(change) is not { } renewal || !renewal._lock.TryEnter(locked == 0 ? Timeout.Infinite : 0))
                {
                    return false;
                }

                locked++;
                if (renewal._isFrozen || !renewal.Covers(change, nowMs))
                {
                    return false;
                }
            }

            foreach (ref readonly Change change in changes)
            {
                Of(change)!.Apply(change);
            }

            return locked > 0;
        }
        finally
        {
            foreach (ref readonly Change change in changes[..locked])
            {
                Of(change)!._lock.Exit();
            }
        }
    }

    /// <summary>A commit freezes the end that it relies on. Renewals then queue up behind that commit, and are not lost in it.</summary>
    public void SetFrozen(bool isFrozen)
    {
        lock (_lock)
        {
            _isFrozen = isFrozen;
        }
    }

    /// <summary>For a renewal that this object <see cref="Covers"/>.</summary>
    public void Apply(in Change change) => Volatile.Write(ref _endsAtMs, change.EndsAtMs);

    private static Renewal? Of(in Change change) =>
        change is { Kind: ChangeKind.Renew, Basis.Value: StoredSessionValue basis } ? basis.State.Renewal : null;

    /// <summary>Whether the end on the disk serves for a renewal too. The caller has the lock, or has frozen this object.</summary>
    public bool Covers(in Change change, long nowMs)
    {
        long end = change.EndsAtMs;
        bool isNear =
            change.Leeway == Leeway.None
                ? end == storedEndMs
                : end >= _endsAtMs || RenewalSlack.TenthOfTtl.Covers(storedEndMs, end, nowMs);
        return _endsAtMs > nowMs
            && end > nowMs
            && end <= storedEndMs
            && isNear
            && change.Slack == Slack
            && change.Accepts(version, _endsAtMs);
    }
}

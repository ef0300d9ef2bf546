using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Renewals;

/// <summary>
/// The exact end of a renewed entry. The disk has an end that is up to a tenth of the life later, so the next renewals change only this
/// object and its <see cref="RenewalNote"/>. If a crash loses both, the entry lives until the end on the disk, which is never too early.
/// An absolute time gets no such margin. Thread-safe.
/// </summary>
/// <param name="key">Its bytes belong to this object.</param>
/// <param name="writeId">Of the entry on the disk that this is about.</param>
/// <param name="version">The entry's version before it was written again for the renewal.</param>
internal sealed class Renewal(SessionKey key, long writeId, long version, long storedEndMs, long endsAtMs)
{
    private const int OverheadBytes = 256; // this object, its lock, and its nodes in a list and a dictionary

    /// <summary>The note of a key that is renewed many times a second is this much ahead, so that most renewals need no system call.</summary>
    private const long NoteLeadMs = 1000;

    private readonly Lock _lock = new();
    private long _endsAtMs = endsAtMs;
    private long _notedEndMs = endsAtMs;
    private RenewalNotes? _notes;
    private bool _isFrozen;

    public SessionKey Key => key;

    public long WriteId => writeId;

    public long Version => version;

    public long StoredEndMs => storedEndMs;

    /// <summary>Whether even <see cref="EndsAtMs"/> may include slack, from an earlier crash.</summary>
    public SlackState Slack { get; init; }

    public long EndsAtMs => Volatile.Read(ref _endsAtMs);

    /// <summary>After this time, the end can no longer change in memory. It is 0 for the renewal of an earlier process, which has no key.</summary>
    public long ChangesUntilMs { get; init; }

    /// <summary>Its place in the <see cref="RenewalNotes"/>.</summary>
    public int Slot { get; set; }

    public int CostBytes => key.Utf8.Length + OverheadBytes;

    public static Renewal Of(RenewalNote note) =>
        new(default, note.WriteId, version: note.WriteId, note.StoredEndMs, note.EndsAtMs) { Slack = note.Slack };

    public RenewalNote ToNote() => new(writeId, EndsAtMs, storedEndMs, ChangesUntilMs, Slack);

    /// <summary>Call this once, before another thread can see this object.</summary>
    public void NoteIn(RenewalNotes notes)
    {
        (_notes, Slot) = (notes, notes.TakeSlot(ChangesUntilMs));
        notes.Write(Slot, ToNote());
    }

    /// <summary>Applies renewals in memory, all or none. False if one needs the disk, or if a condition does not hold.</summary>
    /// <remarks>A write that has replaced an entry since it was read either froze the renewal, or did not depend on it.</remarks>
    /// <param name="renewals">That of each change's entry.</param>
    public static bool TryApply(ReadOnlySpan<Change> changes, ReadOnlySpan<Renewal?> renewals, long nowMs)
    {
        int locked = 0;
        try
        {
            foreach (ref readonly Change change in changes)
            {
                // Only the first lock is waited for, so two commits cannot wait for each other.
                if (renewals[locked] is not { } renewal || !renewal._lock.TryEnter(locked == 0 ? Timeout.Infinite : 0))
                {
                    return false;
                }

                locked++;
                if (renewal._isFrozen || !renewal.Covers(change, nowMs))
                {
                    return false;
                }
            }

            for (int index = 0; index < changes.Length; index++)
            {
                renewals[index]!.Apply(changes[index]);
            }

            return true;
        }
        finally
        {
            foreach (Renewal? renewal in renewals[..locked])
            {
                renewal!._lock.Exit();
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
    public void Apply(in Change change)
    {
        long end = change.EndsAtMs;
        if (end > _notedEndMs || end < _notedEndMs - NoteLeadMs)
        {
            bool isFrequent = end > _notedEndMs && end - _notedEndMs < NoteLeadMs;
            _notedEndMs = isFrequent ? Math.Min(end + NoteLeadMs, storedEndMs) : end;
            _notes!.Write(Slot, ToNote() with { EndsAtMs = _notedEndMs });
        }

        Volatile.Write(ref _endsAtMs, end);
    }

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
            && (nowMs <= ChangesUntilMs || end == _endsAtMs)
            && change.Slack == Slack
            && (change.Owners is null || change.Kind == ChangeKind.Put)
            && change.Accepts(version, _endsAtMs);
    }
}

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

    public long EndsAtMs => Volatile.Read(ref _endsAtMs);

    public int CostBytes => key.Utf8.Length + OverheadBytes;

    /// <summary>The latest end that the disk may have for an exact end.</summary>
    public static long WithMargin(long endsAtMs, long nowMs) =>
        endsAtMs + Math.Min((endsAtMs - nowMs) / 10, long.MaxValue - endsAtMs);

    /// <summary>Applies a renewal in memory. False if it needs the disk, or if its condition does not hold.</summary>
    public bool TryApply(in Change change, long nowMs)
    {
        long end = change.EndsAtMs;
        lock (_lock)
        {
            bool isNear = change.IsAbsolute ? end == storedEndMs : end >= _endsAtMs || WithMargin(end, nowMs) >= storedEndMs;
            bool isCovered = end > nowMs && end <= storedEndMs && isNear;
            if (_isFrozen || _endsAtMs <= nowMs || !isCovered || !change.Accepts(version, _endsAtMs))
            {
                return false;
            }

            Volatile.Write(ref _endsAtMs, end);
            return true;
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
}

namespace Holdfast.Embedded;

/// <summary>Which writes a store refuses for lack of space. Deletes always go on.</summary>
internal enum Shortage
{
    None,

    /// <summary>Existing keys can still be saved and renewed. Otherwise active users would expire, while bots keep their sessions.</summary>
    NewKeys,
    AllValues,
}

/// <summary>
/// Refuses writes before the disk is full, so that deletes, compaction and the log always have space. The caller measures the free
/// space.
/// </summary>
/// <remarks>
/// New keys stop at <c>min_free_bytes</c> and at the bound. Existing keys may use half of that free space, and a quarter more than the bound.
/// </remarks>
/// <param name="bound">Null for none.</param>
internal sealed class DiskSpaceMonitor(long minFreeBytes, StoreBound? bound = null)
{
    /// <summary>Time between two checks of the filesystem.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private TimeSpan _nextLook;
    private Shortage _ofDisk;
    private Shortage _ofBound;

    public Shortage Shortage { get; private set; }

    public bool IsShort => Shortage != Shortage.None;

    public bool RefusesValues => Shortage == Shortage.AllValues;

    /// <summary>Whether the free space is below <c>storage.embedded.min_free_bytes</c>.</summary>
    public bool IsDiskShort => _ofDisk != Shortage.None;

    /// <summary>Whether <c>storage.embedded.max_bytes</c> is the cause of the shortage.</summary>
    public bool IsAtBound => _ofBound > _ofDisk;

    public bool IsDue(TimeSpan now) => now >= _nextLook;

    /// <summary>Takes the current free space. Returns true if <see cref="Shortage"/> has changed.</summary>
    public bool Update(long freeBytes, TimeSpan now)
    {
        _nextLook = now + Interval;
        _ofDisk = Judge(_ofDisk, freeBytes, forNewKeys: minFreeBytes, forValues: minFreeBytes / 2, scale: minFreeBytes);
        if (bound is { MaxBytes: not StoreBound.None and var maxBytes })
        {
            _ofBound = Judge(_ofBound, bound.FreeBytes, forNewKeys: 0, forValues: -maxBytes / 4, scale: maxBytes);
        }

        var before = Shortage;
        Shortage = IsAtBound ? _ofBound : _ofDisk;
        return Shortage != before;
    }

    /// <summary>A shortage ends only a sixteenth of the scale above its limit. Otherwise a single compaction could switch it on and off.</summary>
    private static Shortage Judge(Shortage before, long freeBytes, long forNewKeys, long forValues, long scale)
    {
        return IsBelow(forValues, Shortage.AllValues) ? Shortage.AllValues
            : IsBelow(forNewKeys, Shortage.NewKeys) ? Shortage.NewKeys
            : Shortage.None;

        bool IsBelow(long limit, Shortage step) => freeBytes < limit + (before >= step ? scale / 16 : 0);
    }
}

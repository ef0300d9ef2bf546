namespace Holdfast.Engines.Embedded;

/// <summary>Which writes a store refuses for lack of space. Each stage also refuses those of the stages before it. Deletes always go on.</summary>
internal enum Shortage
{
    None,

    /// <summary>Existing keys can still be saved and renewed. Otherwise active users would expire, while bots keep their sessions.</summary>
    NewKeys,

    /// <summary>New counters and tombstones, which the first stage spares. Locks are still taken.</summary>
    ShortLivedKeys,

    /// <summary>Writes that make a key larger, unless the key is the session of a user.</summary>
    Growth,

    /// <summary>Only the disk can cause this stage. A save of the same size takes no room below <c>max_bytes</c> once it is compacted.</summary>
    AllValues,
}

/// <summary>
/// Refuses writes before the disk is full, so that deletes, compaction and the log always have space. The caller measures the free
/// space.
/// </summary>
/// <remarks>
/// New keys stop at <c>min_free_bytes</c> and at the bound. The later stages use half of that free space, and a quarter more than the bound.
/// </remarks>
/// <param name="bound">Null for none.</param>
internal sealed class DiskSpaceMonitor(long minFreeBytes, StoreBound? bound = null)
{
    /// <summary>Time between two checks of the filesystem.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly long _maxBytes = bound?.MaxBytes ?? StoreBound.None;
    private TimeSpan _nextLook;
    private Shortage _ofDisk;
    private Shortage _ofBound;

    /// <summary>How much the sessions of users have grown since the bound began to refuse the growth of other keys.</summary>
    private long _growthOfUsers;

    public Shortage Shortage { get; private set; }

    public bool IsShort => Shortage != Shortage.None;

    public bool RefusesValues => Shortage == Shortage.AllValues;

    /// <summary>Whether the free space is below <c>storage.embedded.min_free_bytes</c>.</summary>
    public bool IsDiskShort => _ofDisk != Shortage.None;

    /// <summary>Whether <c>storage.embedded.max_bytes</c> is the cause of the shortage.</summary>
    public bool IsAtBound => _ofBound > _ofDisk;

    /// <summary>For the operator: what is refused besides new sessions, while existing ones are still saved. Null for nothing.</summary>
    public string? FurtherRefusals =>
        Shortage switch
        {
            Shortage.ShortLivedKeys => "new counters, such as those of rate limits",
            Shortage.Growth => "new counters, and writes that make a key larger, unless it is a session with a known user",
            _ => null,
        };

    public bool IsDue(TimeSpan now) => now >= _nextLook;

    /// <summary>Takes the current free space. Returns true if <see cref="Shortage"/> has changed.</summary>
    public bool Update(long freeBytes, TimeSpan now)
    {
        _nextLook = now + Interval;
        long eighth = minFreeBytes / 8;
        _ofDisk = Judge(_ofDisk, freeBytes, [minFreeBytes, 7 * eighth, 6 * eighth, minFreeBytes / 2], scale: minFreeBytes);
        if (_maxBytes != StoreBound.None)
        {
            _ofBound = Judge(_ofBound, bound!.FreeBytes, [0, -_maxBytes / 16, -_maxBytes / 4], scale: _maxBytes);
        }

        var before = Shortage;
        Shortage = IsAtBound ? _ofBound : _ofDisk;
        _growthOfUsers = _ofBound == Shortage.Growth ? _growthOfUsers : 0;
        return Shortage != before;
    }

    /// <summary>Counts the growth of users' sessions in the last stage of the bound. Returns false if it exceeds an eighth of the bound.</summary>
    /// <remarks>The size of the files cannot decide this, because strangers can raise it with old versions of their own keys.</remarks>
    /// <param name="bytes">Negative if the sessions shrink.</param>
    public bool TryGrowUsers(long bytes)
    {
        bool fits = bytes <= 0 || _growthOfUsers + bytes <= _maxBytes / 8;
        _growthOfUsers += fits && _ofBound == Shortage.Growth ? bytes : 0;
        return fits || _ofBound != Shortage.Growth;
    }

    /// <summary>A stage ends only a sixteenth of the scale above its limit. Otherwise a single compaction could switch it on and off.</summary>
    /// <param name="limits">The free space below which each stage begins, from the first stage on.</param>
    private static Shortage Judge(Shortage before, long freeBytes, ReadOnlySpan<long> limits, long scale)
    {
        var stage = (Shortage)limits.Length;
        while (stage > Shortage.None && freeBytes >= limits[(int)stage - 1] + (before >= stage ? scale / 16 : 0))
        {
            stage--;
        }

        return stage;
    }
}

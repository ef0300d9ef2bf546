namespace Holdfast.Storage;

/// <summary>
/// The time that has certainly come, even if the wall clock is ahead. It advances with the steady clock. A step of the wall clock
/// counts only after it has held for <see cref="Hold"/> (docs/internals/design/entries.md).
/// </summary>
/// <remarks>A fixed wait after each start would not cover later jumps, and would keep a full disk full.</remarks>
/// <param name="Confirmed">Null if nothing is known about the store's past.</param>
/// <param name="Candidate">An earlier reading of the wall clock, plus the steady time since then.</param>
/// <param name="Held">For how long the wall clock has not been behind the candidate.</param>
public sealed record ConfirmedTime(DateTimeOffset? Confirmed, DateTimeOffset Candidate, TimeSpan Held)
{
    public static readonly TimeSpan Hold = TimeSpan.FromDays(1);

    /// <summary>The hold if there is no confirmed time yet. After a boot, NTP needs some minutes to correct the clock.</summary>
    public static readonly TimeSpan FirstHold = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    /// <summary>For a new store, which has no entry that a wrong clock could harm.</summary>
    public static ConfirmedTime Trusting(DateTimeOffset wall) => new(wall, wall, TimeSpan.Zero);

    public static ConfirmedTime Unknown(DateTimeOffset wall) => new(null, wall, TimeSpan.Zero);

    /// <param name="elapsed">Steady time since this state.</param>
    public ConfirmedTime Advance(TimeSpan elapsed, DateTimeOffset wall)
    {
        ConfirmedTime next = new(Confirmed + elapsed, Candidate + elapsed, Held + elapsed);
        bool isRefuted = wall < next.Candidate - Tolerance;

        // A candidate that would gain time is kept. Otherwise a machine that is switched off every night would never catch up.
        bool gainsTime = next.Candidate > next.Confirmed + Tolerance;
        if (isRefuted || (wall > next.Candidate + Tolerance && !gainsTime))
        {
            return new ConfirmedTime(next.Confirmed, wall, TimeSpan.Zero);
        }

        TimeSpan hold = Confirmed is null ? FirstHold : Hold;
        return next.Held >= hold ? new ConfirmedTime(next.Candidate, wall, TimeSpan.Zero) : next;
    }

    /// <summary>Entries that expired up to this time may be removed. Milliseconds since the Unix epoch.</summary>
    /// <param name="elapsed">Steady time since this state.</param>
    public long CertainMs(TimeSpan elapsed, DateTimeOffset wall) =>
        (Confirms(elapsed, wall) ? wall : Confirmed + elapsed)?.ToUnixTimeMilliseconds() ?? 0;

    /// <summary>False while the wall clock may be ahead. Two clocks never agree exactly, so a second does not count.</summary>
    /// <param name="elapsed">Steady time since this state.</param>
    public bool Confirms(TimeSpan elapsed, DateTimeOffset wall) => wall <= Confirmed + elapsed + Tolerance;
}

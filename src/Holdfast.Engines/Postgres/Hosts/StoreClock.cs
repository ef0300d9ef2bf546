namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>The time by which entries expire. It is the primary's time, unless the other clocks outvote the primary.</summary>
/// <remarks>
/// All instances must agree on the time to a few milliseconds, because it orders writes and logouts. So they follow one clock, and
/// average nothing. The voters are the hosts, this machine, and the time so far, which the steady clock carries forward.
/// <see cref="Vote"/> needs a lock, and reading the time needs none.
/// </remarks>
/// <param name="guessMs">The time at the zero of the steady clock, until the first vote.</param>
internal sealed class StoreClock(double guessMs)
{
    /// <summary>
    /// If all clocks are one, and that steps ahead, the time so far holds for so long. The step may be an error, but it may also be a
    /// correction, or this machine was suspended.
    /// </summary>
    public static readonly TimeSpan LongestUnconfirmed = TimeSpan.FromMinutes(10);

    private double _offsetMs = guessMs;
    private double _primaryOffsetMs = guessMs;
    private double _errorMs;
    private TimeSpan _votedAt;

    /// <summary>True after a vote in which all hosts could take part.</summary>
    private bool _isSettled;

    /// <summary>Null while a clock agrees with the time.</summary>
    private TimeSpan? _unconfirmedSince;

    /// <summary>The time before a step back that no other clock could judge, and when that happened.</summary>
    private (ClockReading Time, TimeSpan At)? _beforeStepBack;

    /// <summary>How far <see cref="NowMs"/> can be from the time of other instances; 0 until the first vote.</summary>
    public long ErrorMs => (long)Math.Ceiling(Volatile.Read(ref _errorMs));

    /// <summary>How far the primary's clock is ahead. It is 0 unless the primary is outvoted.</summary>
    public long PrimaryAheadMs { get; private set; }

    /// <summary>False while no clock agrees with the time, or just after the only clock has stepped back.</summary>
    public bool IsConfirmed => _unconfirmedSince is null && _beforeStepBack is null;

    /// <summary>The voters of the last vote, and how far each is ahead. That is 0 for a clock that agrees with the time.</summary>
    public IReadOnlyList<(string Name, long AheadMs)> Deviations { get; private set; } = [];

    public long NowMs(TimeSpan now) => (long)(Volatile.Read(ref _offsetMs) + now.TotalMilliseconds);

    /// <summary>What the primary's own clock shows, right or wrong. The server compares deadlines with that.</summary>
    public long PrimaryNowMs(TimeSpan now) => (long)(Volatile.Read(ref _primaryOffsetMs) + now.TotalMilliseconds);

    /// <param name="hosts">The clocks of the hosts that answer, the primary's first.</param>
    /// <param name="own">The wall clock of this machine.</param>
    /// <param name="notedAheadMs">How far another instance has found the primary's clock to be ahead; null if none has.</param>
    /// <param name="isComplete">False while a host has neither answered nor failed.</param>
    public void Vote(IReadOnlyList<ClockReading> hosts, ClockReading own, long? notedAheadMs, bool isComplete, TimeSpan now)
    {
        ClockReading primary = hosts[0];

        // A host on this machine reads the same clock, which has only one vote.
        List<ClockReading> clocks = hosts.Any(host => host.IsLocal && host.AgreesWith(own)) ? [.. hosts] : [.. hosts, own];
        (ClockReading? carried, double carriedErrorMs) = JoinNote(clocks, notedAheadMs) ?? Carry(clocks, now);
        List<ClockReading> voters = carried is null ? clocks : [.. clocks, carried];

        // Between two clocks that drift apart, the carried time would agree with both. So it stands only if no clock speaks for it.
        ClockReading winner = (carried is not null && clocks.Exists(carried.AgreesWith) ? clocks : voters).MaxBy(Rank)!;
        (double offsetMs, double errorMs) =
            winner.AgreesWith(primary) ? (primary.OffsetMs, primary.ErrorMs)
            : carried?.AgreesWith(winner) is true ? (carried.OffsetMs, Math.Min(carriedErrorMs, ClockReading.ToleranceMs))
            : (winner.OffsetMs, ClockReading.ToleranceMs);

        Volatile.Write(ref _offsetMs, offsetMs);
        Volatile.Write(ref _primaryOffsetMs, primary.OffsetMs);
        Volatile.Write(ref _errorMs, errorMs);
        (PrimaryAheadMs, _votedAt) = ((long)(primary.OffsetMs - offsetMs), now);
        ClockReading result = new("", offsetMs);
        ClockReading expected = _beforeStepBack?.Time ?? result;
        Deviations =
        [
            .. hosts
                .Append(own)
                .Select(one => (one.Name, one.AgreesWith(expected) ? 0 : (long)(one.OffsetMs - expected.OffsetMs))),
        ];
        _isSettled |= isComplete;
        _unconfirmedSince = clocks.Exists(result.AgreesWith) ? null : _unconfirmedSince ?? now;

        // Hosts that agree go first, because all instances see the same hosts. In a tie, the time does not jump, or the primary wins.
        (int, int, bool) Rank(ClockReading clock) =>
            (Math.Max(hosts.Count(clock.AgreesWith), 1), voters.Count(clock.AgreesWith), carried?.AgreesWith(clock) is true);
    }

    /// <summary>
    /// Instances on different machines see different clocks, so one can have a tie where another has a majority. So the other
    /// instance's note takes the place of the time so far, if a clock that this instance sees confirms the note.
    /// </summary>
    private (ClockReading?, double ErrorMs)? JoinNote(List<ClockReading> clocks, long? notedAheadMs)
    {
        ClockReading primary = clocks[0];
        ClockReading? noted = notedAheadMs is { } aheadMs ? new("", primary.OffsetMs - aheadMs) : null;
        bool wouldFollowPrimary = !_isSettled || primary.AgreesWith(new("", _offsetMs));
        return wouldFollowPrimary && noted is not null && clocks.Exists(noted.AgreesWith) ? (noted, 2.0 * primary.ErrorMs) : null;
    }

    /// <summary>Returns the time so far, or null if it has no vote.</summary>
    private (ClockReading?, double ErrorMs) Carry(List<ClockReading> clocks, TimeSpan now)
    {
        ClockReading carried = new("", _offsetMs);
        bool hasReturned = _beforeStepBack?.Time.AgreesWith(clocks[0]) is true;
        _beforeStepBack = hasReturned || now - _beforeStepBack?.At >= LongestUnconfirmed ? null : _beforeStepBack;

        // A time that is ahead of all clocks would end each key whose client names an absolute expiry.
        bool hasSteppedBack = clocks.TrueForAll(clock => !clock.AgreesWith(carried) && clock.OffsetMs < carried.OffsetMs);
        if (_isSettled && hasSteppedBack && clocks.Count == 1)
        {
            _beforeStepBack ??= (carried, now);
        }

        bool hasVote = _isSettled && !hasReturned && !hasSteppedBack && !(now - _unconfirmedSince >= LongestUnconfirmed);
        return (hasVote ? carried : null, _errorMs + ((now - _votedAt).TotalMilliseconds * DatabaseClock.Drift));
    }
}

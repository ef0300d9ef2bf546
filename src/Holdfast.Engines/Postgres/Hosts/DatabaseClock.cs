namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>The time of one host, carried forward between its answers by this machine's steady clock.</summary>
/// <param name="guessMs">The time at the zero of the steady clock, until the first answer.</param>
internal sealed class DatabaseClock(double guessMs)
{
    /// <summary>Two clocks drift apart by at most this fraction of the time.</summary>
    public const double Drift = 0.0002;

    private double _offsetMs = guessMs;

    /// <summary>The offsets that fit all answers since the last step of the host's clock.</summary>
    private (double Least, double Most, TimeSpan At) _bounds = (double.MinValue, double.MaxValue, default);

    /// <summary>How far the estimate can be from the host's time; 0 until the first answer.</summary>
    private long ErrorMs { get; set; }

    public ClockReading Read(string name) => new(name, _offsetMs, ErrorMs);

    /// <summary>
    /// The host has read its clock between the question and the answer. The estimate moves only as far as that demands, so
    /// a late answer does not disturb it.
    /// </summary>
    public void Note(double databaseMs, TimeSpan askedAt, TimeSpan now)
    {
        (double least, double most) = (databaseMs - now.TotalMilliseconds, databaseMs - askedAt.TotalMilliseconds);
        double driftMs = (now - _bounds.At).Duration().TotalMilliseconds * Drift;
        _bounds = (Math.Max(least, _bounds.Least - driftMs), Math.Min(most, _bounds.Most + driftMs), now);
        _bounds = _bounds.Least <= _bounds.Most ? _bounds : (least, most, now);
        double offsetMs = Math.Clamp(_offsetMs, least, most);
        ErrorMs = (long)Math.Ceiling(Math.Max(offsetMs - _bounds.Least, _bounds.Most - offsetMs));
        _offsetMs = offsetMs;
    }
}

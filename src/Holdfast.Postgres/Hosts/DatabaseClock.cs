namespace Holdfast.Postgres.Hosts;

/// <summary>The time of the primary, carried forward between its answers by this machine's steady clock.</summary>
/// <param name="guessMs">The time at the zero of the steady clock, until the first answer.</param>
internal sealed class DatabaseClock(double guessMs)
{
    private double _offsetMs = guessMs;

    public long NowMs(TimeSpan now) => (long)(Volatile.Read(ref _offsetMs) + now.TotalMilliseconds);

    /// <summary>
    /// The primary has read its clock between the question and the answer. The estimate moves only as far as that demands, so
    /// a late answer does not disturb it.
    /// </summary>
    public void Note(double databaseMs, TimeSpan askedAt, TimeSpan now) =>
        Volatile.Write(
            ref _offsetMs,
            Math.Clamp(_offsetMs, databaseMs - now.TotalMilliseconds, databaseMs - askedAt.TotalMilliseconds)
        );
}

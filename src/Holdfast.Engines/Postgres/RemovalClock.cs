using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <summary>
/// The clock for removing expired rows: the store's time, as far as it is <see cref="ConfirmedTime">confirmed</see>. An instance has
/// no record of the past, so it begins with the time of its own machine. Thread-safe.
/// </summary>
/// <remarks>Rows are lost if an instance starts while both its own clock and the store's are ahead.</remarks>
/// <param name="primaryMs">The time by which entries end.</param>
internal sealed class RemovalClock(Func<long> primaryMs, TimeProvider machine)
{
    private readonly Lock _lock = new();
    private long _timestamp = machine.GetTimestamp();
    private ConfirmedTime _time = ConfirmedTime.Trusting(machine.GetUtcNow());

    /// <summary>Returns the store's time, and the time up to which expired rows may be removed.</summary>
    public (long NowMs, long CertainMs) Read()
    {
        lock (_lock)
        {
            (long nowMs, long timestamp) = (primaryMs(), machine.GetTimestamp());
            DateTimeOffset wall = DateTimeOffset.FromUnixTimeMilliseconds(nowMs);
            (_time, _timestamp) = (_time.Advance(machine.GetElapsedTime(_timestamp, timestamp), wall), timestamp);
            return (nowMs, _time.CertainMs(TimeSpan.Zero, wall));
        }
    }
}

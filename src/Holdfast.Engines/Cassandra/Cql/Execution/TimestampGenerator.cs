namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>
/// The write timestamps of this process, in microseconds since the Unix epoch: one per request, reused by all its
/// attempts, and never going back.
/// </summary>
/// <remarks>
/// Cassandra keeps the value with the highest timestamp. Several instances with different clocks write the same keys, so a new
/// timestamp is also 1,000 µs higher than every write time that this process has read. Write times more than 10 s ahead of the
/// clock are ignored: one instance with a broken clock would otherwise push the timestamps of all others ahead. Thread-safe.
/// <para>
/// The gap must not be much less than 1 ms: each renewal adds 1 µs, so fewer renewals would be enough to undo a delete.
/// </para>
/// </remarks>
internal sealed class TimestampGenerator
{
    /// <summary>How far ahead of the clock a write time that was read may be to count.</summary>
    public static readonly TimeSpan TrustAhead = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Microseconds between a write time that was read and the next write. An instance that renews a session writes its old value 1 µs later
    /// than before. That write must lose to a new value and to a delete.
    /// </summary>
    public const long AfterRead = 1_000;

    private readonly TimeProvider _time;
    private long _floor;
    private long _ignored;

    /// <summary>Takes the wall clock that timestamps follow.</summary>
    public TimestampGenerator(TimeProvider time) => _time = time;

    /// <summary>How many write times were ignored because they were too far ahead of the clock.</summary>
    public long Ignored => Volatile.Read(ref _ignored);

    /// <summary>A timestamp for a new request: max(clock, last issued + 1, highest seen + 1,000).</summary>
    public long Next()
    {
        long clock = Clock();
        while (true)
        {
            long floor = Volatile.Read(ref _floor);
            long next = Math.Max(clock, floor + 1);
            if (Interlocked.CompareExchange(ref _floor, next, floor) == floor)
            {
                return next;
            }
        }
    }

    /// <summary>
    /// A read returned a value with this timestamp. When the task has ended, new timestamps are at least <see cref="AfterRead"/> later.
    /// A timestamp that is more than <see cref="TrustAhead"/> ahead of the clock is ignored.
    /// </summary>
    /// <remarks>
    /// Before it moves the timestamps ahead of the clock, the task waits for at least 1 ms. Without the wait, a fast loop of writes and reads
    /// would advance the timestamps faster than the clock. Writes of this process would then hide later writes of other instances.
    /// </remarks>
    public async ValueTask ObserveAsync(long timestamp)
    {
        long clock = Clock();
        if (timestamp > clock + (TrustAhead.Ticks / TimeSpan.TicksPerMicrosecond))
        {
            Interlocked.Increment(ref _ignored);
            return;
        }

        long least = timestamp + AfterRead - 1;
        if (least >= clock && least > Volatile.Read(ref _floor))
        {
            TimeSpan wait = TimeSpan.FromMicroseconds(AfterRead);
            long began = _time.GetTimestamp();
            while (_time.GetElapsedTime(began) < wait) // a timer can fire early
            {
                await Task.Delay(wait, _time).ConfigureAwait(false);
            }
        }

        long floor = Volatile.Read(ref _floor);
        while (least > floor)
        {
            long found = Interlocked.CompareExchange(ref _floor, least, floor);
            if (found == floor)
            {
                return;
            }

            floor = found;
        }
    }

    private long Clock() => (_time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}

using Holdfast.Sessions;

namespace Holdfast.Operations;

/// <summary>The sizes of the databases for <c>INFO</c>, the metrics and the status. Thread-safe.</summary>
/// <remarks>Tools ask every second, and some clients on each connection. So a count that was costly is reused for a while.</remarks>
internal sealed class KeyspaceCounts(IKeyListing listing, TimeProvider time)
{
    private const int CostlyKeys = 1000;

    /// <summary>A count is reused so many times as long as it took.</summary>
    private const int RestFactor = 100;

    /// <summary>A count of few keys is slow if it passes many deleted ones.</summary>
    private static readonly TimeSpan s_costlyTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_shortestReuse = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestReuse = TimeSpan.FromMinutes(1);

    private readonly Task<KeyCount>?[] _latest = new Task<KeyCount>?[Databases.Count];

    /// <summary>For each database, the timestamp from which its latest count is too old.</summary>
    private readonly long[] _staleFrom = new long[Databases.Count];

    /// <summary>Callers that come during a count share it.</summary>
    public Task<KeyCount> ReadAsync(int database)
    {
        lock (_latest)
        {
            var latest = _latest[database];
            if (latest is null || (latest.IsCompleted && time.GetTimestamp() >= _staleFrom[database]))
            {
                _latest[database] = latest = CountAsync(database);
            }

            return latest;
        }
    }

    /// <summary>The next caller gets a new count, whatever it costs.</summary>
    public void Forget()
    {
        lock (_latest)
        {
            Array.Clear(_latest);
        }
    }

    private static TimeSpan ReuseFor(KeyCount count, TimeSpan took) =>
        count.Result.Status == StoreStatus.Ok && (count.Keys >= CostlyKeys || took >= s_costlyTime)
            ? TimeSpan.FromTicks(Math.Clamp(took.Ticks * RestFactor, s_shortestReuse.Ticks, s_longestReuse.Ticks))
            : TimeSpan.Zero;

    private async Task<KeyCount> CountAsync(int database)
    {
        var started = time.GetTimestamp();
        var count = await listing.CountAsync(database, CancellationToken.None);
        var reuse = ReuseFor(count, time.GetElapsedTime(started));
        _staleFrom[database] = time.GetTimestamp() + (long)(reuse.TotalSeconds * time.TimestampFrequency);
        return count;
    }
}

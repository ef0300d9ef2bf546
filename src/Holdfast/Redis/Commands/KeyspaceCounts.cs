using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>The sizes of the databases for <c>INFO</c>. Thread-safe.</summary>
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

    private readonly Task<Counted>?[] _latest = new Task<Counted>?[Databases.Count];

    /// <summary>Callers that come during a count share it.</summary>
    public async Task<KeyCount> ReadAsync(int database)
    {
        Task<Counted>? counting;
        lock (_latest)
        {
            counting = _latest[database];
            if (counting is null || (counting.IsCompleted && !IsReusable(counting)))
            {
                _latest[database] = counting = CountAsync(database);
            }
        }

        return (await counting).Count;
    }

    private static TimeSpan ReuseFor(KeyCount count, TimeSpan took) =>
        count.Result.Status == StoreStatus.Ok && (count.Keys >= CostlyKeys || took >= s_costlyTime)
            ? TimeSpan.FromTicks(Math.Clamp(took.Ticks * RestFactor, s_shortestReuse.Ticks, s_longestReuse.Ticks))
            : TimeSpan.Zero;

    private bool IsReusable(Task<Counted> counted) =>
        counted.IsCompletedSuccessfully && time.GetElapsedTime(counted.Result.At) < counted.Result.Reuse;

    private async Task<Counted> CountAsync(int database)
    {
        var started = time.GetTimestamp();
        var count = await listing.CountAsync(database, CancellationToken.None);
        return new Counted(count, time.GetTimestamp(), ReuseFor(count, time.GetElapsedTime(started)));
    }

    private sealed record Counted(KeyCount Count, long At, TimeSpan Reuse);
}

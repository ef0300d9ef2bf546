using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Holdfast.Storage;

namespace Holdfast.Operations;

/// <summary>The sizes of the databases for <c>INFO</c>, the metrics and the status. Thread-safe.</summary>
/// <remarks>Tools ask every second, and some clients on each connection. So a count that was costly is reused for a while.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "A SemaphoreSlim without a wait handle owns nothing.")]
public sealed class KeyspaceCounts(IKeyListing listing, TimeProvider time)
{
    private const int CostlyKeys = 1000;

    /// <summary>A count is reused so many times as long as it took.</summary>
    private const int RestFactor = 100;

    /// <summary>A count of few keys is slow if it passes many deleted ones.</summary>
    private static readonly TimeSpan s_costlyTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_shortestReuse = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestReuse = TimeSpan.FromMinutes(1);

    /// <summary>The latest count of each of the first 16 databases, and then one for all high databases together.</summary>
    private readonly Task<Counted>?[] _latest = new Task<Counted>?[Databases.Count + 1];

    /// <summary>For each of those counts, the timestamp from which it is too old.</summary>
    private readonly long[] _staleFrom = new long[Databases.Count + 1];

    /// <summary>Lets one <c>DBSIZE</c> count at a time, and guards <see cref="_numbered"/>.</summary>
    private readonly SemaphoreSlim _counting = new(1);

    /// <summary>The last count of <see cref="CountOrEstimateAsync"/> for each database, with its place among the counts that have begun.</summary>
    private readonly Dictionary<int, (KeyCount Count, long Number)> _numbered = [];
    private long _begunCounts;

    /// <summary>The last estimate of <see cref="CountOrEstimateAsync"/> for each database. A flush replaces the whole dictionary.</summary>
    private ConcurrentDictionary<int, (KeyCount Count, long StaleFrom)> _estimates = [];

    /// <summary><c>redis.databases</c>.</summary>
    public int DatabaseCount { get; init; } = Databases.Count;

    /// <summary>As <see cref="Capabilities.HighDatabases"/>, which changes with a move.</summary>
    public Func<IHighDatabases?> High { get; init; } = () => null;

    /// <summary>Returns the databases that have keys, or else the first failure.</summary>
    /// <param name="withHidden">True to look for keys beyond <c>redis.databases</c> too.</param>
    public async Task<(WriteResult Result, List<(int Database, KeyCount Count)> Counts)> ReadAllAsync(bool withHidden)
    {
        List<(int Database, KeyCount Count)> counts = [];
        var parts = withHidden || DatabaseCount > Databases.Count ? _latest.Length : Databases.Count;
        for (var part = 0; part < parts; part++)
        {
            counts.AddRange((await ReadAsync(part)).Counts);
            if (counts[^1].Count.Result is { Status: not StoreStatus.Ok } failure)
            {
                return (failure, []);
            }
        }

        return (WriteResult.Ok, counts.FindAll(one => one.Count.Keys > 0 && (withHidden || one.Database < DatabaseCount)));
    }

    /// <summary>For <c>DBSIZE</c>. An exact count must show the caller's own writes, so only an estimate is reused.</summary>
    public async ValueTask<KeyCount> CountOrEstimateAsync(int database, CancellationToken cancellationToken)
    {
        var (estimates, started) = (Volatile.Read(ref _estimates), time.GetTimestamp());
        if (estimates.TryGetValue(database, out var last) && started < last.StaleFrom)
        {
            return last.Count;
        }

        var count = await CountFromNowAsync(database, cancellationToken);
        if (count is { Keys: > KeyCount.ExactUpTo, IsMoving: false })
        {
            estimates[database] = (count, StaleFrom([(database, count)], started));
        }

        return count;
    }

    /// <summary>The next caller gets a new count, whatever it costs.</summary>
    public void Forget()
    {
        lock (_latest)
        {
            Array.Clear(_latest);
            _estimates = [];
        }
    }

    /// <summary>Returns a count that has begun after this call. All callers that come during a count share the next one.</summary>
    private async ValueTask<KeyCount> CountFromNowAsync(int database, CancellationToken cancellationToken)
    {
        var begunBefore = Volatile.Read(ref _begunCounts);
        await _counting.WaitAsync(cancellationToken);
        try
        {
            if (
                !_numbered.TryGetValue(database, out var last)
                || last.Number <= begunBefore
                || last.Count.Result.Status != StoreStatus.Ok
            )
            {
                var number = Interlocked.Increment(ref _begunCounts);
                _numbered[database] = last = (await listing.CountAsync(database, cancellationToken), number);
            }

            return last.Count;
        }
        finally
        {
            _counting.Release();
        }
    }

    private static TimeSpan ReuseFor(List<(int Database, KeyCount Count)> counts, TimeSpan took) =>
        counts is [.., { Count.Result.Status: StoreStatus.Ok }]
        && (counts.Sum(one => one.Count.Keys) >= CostlyKeys || took >= s_costlyTime)
            ? TimeSpan.FromTicks(Math.Clamp(took.Ticks * RestFactor, s_shortestReuse.Ticks, s_longestReuse.Ticks))
            : TimeSpan.Zero;

    /// <summary>Callers that come during a count share it.</summary>
    /// <param name="part">One of the first 16 databases, or 16 for all others.</param>
    internal Task<Counted> ReadAsync(int part)
    {
        lock (_latest)
        {
            var latest = _latest[part];
            if (latest is null || (latest.IsCompleted && time.GetTimestamp() >= _staleFrom[part]))
            {
                _latest[part] = latest = CountAsync(part);
            }

            return latest;
        }
    }

    private async Task<Counted> CountAsync(int part)
    {
        var started = time.GetTimestamp();
        var counts =
            part < Databases.Count ? [(part, await listing.CountAsync(part, CancellationToken.None))] : await CountHighAsync();
        _staleFrom[part] = StaleFrom(counts, started);
        return new(counts);
    }

    private long StaleFrom(List<(int Database, KeyCount Count)> counts, long started) =>
        time.GetTimestamp() + (long)(ReuseFor(counts, time.GetElapsedTime(started)).TotalSeconds * time.TimestampFrequency);

    private async Task<List<(int Database, KeyCount Count)>> CountHighAsync()
    {
        var (found, databases) = High() is { } high
            ? await high.FindHighAsync(CancellationToken.None)
            : (WriteResult.Ok, Enumerable.Range(Databases.Count, DatabaseCount - Databases.Count).ToList());
        List<(int Database, KeyCount Count)> counts = found.Status == StoreStatus.Ok ? [] : [(Databases.Count, new(found))];
        foreach (var database in databases.TakeWhile(_ => counts is [] or [.., { Count.Result.Status: StoreStatus.Ok }]))
        {
            counts.Add((database, await listing.CountAsync(database, CancellationToken.None)));
        }

        return counts;
    }

    /// <param name="Counts">A failure is the last of them.</param>
    internal sealed record Counted(List<(int Database, KeyCount Count)> Counts);
}

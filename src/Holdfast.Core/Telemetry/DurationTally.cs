using Holdfast.Storage.Counting;

namespace Holdfast.Telemetry;

/// <summary>Counts durations for a fixed number of series. A histogram gets the sums once a second and before a scrape.</summary>
/// <remarks>
/// A histogram of the OpenTelemetry SDK is slow when processors contend for it, so each processor counts in its own memory. The
/// minimum and maximum that a collector gets are therefore averages. Sampling would miss the slowest 0.1 % of the requests.
/// </remarks>
/// <param name="series">How many series.</param>
/// <param name="bounds">Upper bounds of the buckets, ascending and inclusive, as in Prometheus. One more bucket counts longer durations.</param>
internal sealed class DurationTally(int series, IReadOnlyList<double> bounds)
{
    private readonly long[] _bounds = [.. bounds.Select(seconds => TimeSpan.FromSeconds(seconds).Ticks)];
    private readonly StripedCounters _counts = new(series * (bounds.Count + 1)); // a cell for each bucket of each series
    private readonly StripedCounters _ticks = new(series * (bounds.Count + 1));
    private readonly (long Count, long Ticks)[] _flushed = new (long, long)[series * (bounds.Count + 1)];
    private readonly Lock _flushing = new();

    private int Buckets => _bounds.Length + 1;

    /// <summary>Counts a duration. Thread-safe, without a lock or an allocation.</summary>
    public void Add(int series, TimeSpan duration)
    {
        var bucket = 0;
        while (bucket < _bounds.Length && duration.Ticks > _bounds[bucket])
        {
            bucket++;
        }

        // The count is increased last. A reader that reads the count first then finds all counted durations in the sum.
        _ticks.Add((series * Buckets) + bucket, duration.Ticks);
        _counts.Add((series * Buckets) + bucket, 1);
    }

    public long Count(int series) => Enumerable.Range(0, Buckets).Sum(bucket => Count(series, bucket));

    /// <summary>The durations in one bucket. This number never decreases.</summary>
    public long Count(int series, int bucket) => _counts.Read((series * Buckets) + bucket);

    /// <summary>
    /// Reports the durations since the last flush: for each bucket, the number and the mean. A histogram that records the mean that many
    /// times has the right counts, buckets and sums.
    /// </summary>
    public void Flush(Action<int, TimeSpan, long> record)
    {
        lock (_flushing)
        {
            for (var cell = 0; cell < _flushed.Length; cell++)
            {
                ref var flushed = ref _flushed[cell];
                var count = _counts.Read(cell) - flushed.Count;
                if (count == 0)
                {
                    continue;
                }

                // The sum may include a duration that is not counted yet. The next flush corrects the difference.
                var bucket = cell % Buckets;
                var mean = Math.Max((_ticks.Read(cell) - flushed.Ticks) / count, bucket == 0 ? 0 : _bounds[bucket - 1] + 1);
                mean = bucket < _bounds.Length ? Math.Min(mean, _bounds[bucket]) : mean;
                record(cell / Buckets, TimeSpan.FromTicks(mean), count);
                flushed = (flushed.Count + count, flushed.Ticks + (mean * count));
            }
        }
    }
}

using System.Diagnostics.Metrics;
using System.Globalization;
using Holdfast.Sessions;
using Holdfast.Sessions.Counting;

namespace Holdfast.Telemetry;

/// <summary>Kask's request metrics with Kask's names, and metrics of storage failures and limits.</summary>
/// <remarks>
/// Each request is counted once, by method and status code (<see cref="DurationTally"/>). All request metrics are computed from these
/// counts when they are read. The labels have a fixed set of values.
/// </remarks>
internal sealed class RequestMetrics
{
    public const string MeterName = "Holdfast";

    /// <summary>The status code for requests whose client disconnected before the answer.</summary>
    public const int ClientGone = 499;

    public const string OtherMethod = "_OTHER";

    private static readonly string[] s_methods =
        ["GET", "POST", "DELETE", "HEAD", "PUT", "OPTIONS", "PATCH", "TRACE", "CONNECT", OtherMethod];

    private static readonly int[] s_codes = [200, 201, 204, 400, 401, 403, 404, 408, 412, 413, ClientGone, 500, 503, 507];

    private static readonly double[] s_bounds = [.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1];

    /// <summary>The last bucket of answers that are not slow.</summary>
    private static readonly int s_slowest = Array.IndexOf(s_bounds, .25);

    private readonly Series[] _series;
    private readonly DurationTally _tally;
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _storageFailures;
    private readonly Counter<long> _limitHits;

    public RequestMetrics(IMeterFactory meters)
    {
        _series = [.. from method in s_methods from code in s_codes select new Series(method, code)];
        _tally = new DurationTally(_series.Length, s_bounds);
        var meter = meters.Create(MeterName);
        _duration = meter.CreateHistogram(
            "http_request_duration_seconds", "s", "A histogram of latencies for requests, partitioned by status code and HTTP method.", tags: null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = s_bounds });
        _storageFailures = meter.CreateCounter<long>(
            "holdfast_storage_failures_total", null, "Requests that the storage failed, by operation and reason.");
        _limitHits = meter.CreateCounter<long>(
            "holdfast_limit_hits_total", null, "Requests and connections refused because of a configured limit.");
        _ = meter.CreateObservableCounter(
            "http_requests_total", Observe, null, "Count of HTTP requests processed, partitioned by status code and HTTP method.");
        _ = meter.CreateObservableCounter(
            "holdfast_slo_requests_total",
            () => Judge().Select(verdict => new Measurement<long>(verdict.Count, new KeyValuePair<string, object?>("result", verdict.Result))),
            null,
            "Requests on sessions as the objective judges them: error is 5xx, slow took over 250 ms, good is all else, 404 too.");
    }

    /// <summary>The method, if it is one of the few that have a name here.</summary>
    public static string MethodLabel(string method) => s_methods[MethodIndex(method)];

    public void Record(string method, int code, TimeSpan duration)
    {
        // Any other code is Kestrel's own, for a request that it gave up.
        var known = s_codes.Contains(code) ? code : StatusCodes.Status400BadRequest;
        _tally.Add((MethodIndex(method) * s_codes.Length) + Array.IndexOf(s_codes, known), duration);
    }

    /// <summary>The requests since the start, by method and status code.</summary>
    public IReadOnlyList<RequestCount> ReadCounts() =>
        [.. _series.Select((series, at) => new RequestCount(series.Method, series.Code, _tally.Count(at))).Where(one => one.Count > 0)];

    public RequestTotals ReadTotals() => new(
        [.. s_bounds.Select(TimeSpan.FromSeconds)],
        [.. Enumerable.Range(0, s_bounds.Length + 1).Select(bucket => Enumerable.Range(0, _series.Length).Sum(series => _tally.Count(series, bucket)))],
        Judge().Single(verdict => verdict.Result == "error").Count);

    /// <summary>Records the requests since the last time in the histogram. Called every second and before each scrape.</summary>
    public void Flush() => _tally.Flush((series, duration, times) =>
    {
        // Durations are dropped while no exporter listens.
        for (; _duration.Enabled && times > 0; times--)
        {
            _duration.Record(duration.TotalSeconds, _series[series].Tags);
        }
    });

    /// <summary>
    /// Creates the series that alerts and panels need, with the value 0. Call this after the exporter has started, because earlier values
    /// are lost.
    /// </summary>
    public void ShowFromStart()
    {
        foreach (var operation in Enum.GetValues<StoreOperation>())
        {
            foreach (var reason in (ReadOnlySpan<string>)["unavailable", "out_of_space", "fault"])
            {
                Failed(operation, reason, 0);
            }
        }

        foreach (var limit in (ReadOnlySpan<string>)["max_key_bytes", "max_value_bytes", "max_ttl", "max_buffered_bytes", "max_connections", "max_connections_per_client"])
        {
            LimitHit(limit, 0);
        }
    }

    /// <summary>A request asked for more than <c>limits.</c><paramref name="limit"/>.</summary>
    public void LimitHit(string limit, int count = 1) => _limitHits.Add(count, new KeyValuePair<string, object?>("limit", limit));

    public void StorageFailed(StoreOperation operation, StoreStatus status) =>
        Failed(operation, status == StoreStatus.OutOfSpace ? "out_of_space" : "unavailable");

    public void StoreFaulted(StoreOperation operation) => Failed(operation, "fault");

    /// <summary>The last one stands for all other methods.</summary>
    private static int MethodIndex(string method) => Array.IndexOf(s_methods, method) is >= 0 and var index ? index : s_methods.Length - 1;

    private void Failed(StoreOperation operation, string reason, int count = 1) =>
        _storageFailures.Add(count, new("operation", operation.ToString().ToLowerInvariant()), new("reason", reason));

    /// <summary>Classifies the requests as in docs/monitoring.md. Each request counts at most once.</summary>
    private IEnumerable<(string Result, long Count)> Judge() =>
        from at in Enumerable.Range(0, _series.Length)
        where _series[at].Code != ClientGone
        from bucket in Enumerable.Range(0, s_bounds.Length + 1)
        group _tally.Count(at, bucket) by _series[at].Code >= 500 ? "error" : bucket > s_slowest ? "slow" : "good" into verdict
        select (verdict.Key, verdict.Sum());

    private IEnumerable<Measurement<long>> Observe()
    {
        Flush();
        for (var at = 0; at < _series.Length; at++)
        {
            var count = _tally.Count(at);
            if (count > 0 || _series[at].IsShownFromStart)
            {
                yield return new Measurement<long>(count, _series[at].Tags);
            }
        }
    }

    /// <summary>The labels for one method and one status code.</summary>
    private sealed record Series(string Method, int Code)
    {
        public KeyValuePair<string, object?>[] Tags { get; } = [new("code", Code.ToString(CultureInfo.InvariantCulture)), new("method", Method)];

        /// <summary>Alerts and panels need these series before the first such request.</summary>
        public bool IsShownFromStart { get; } = (Method, Code) switch
        {
            ("GET" or "POST" or "DELETE", 400 or 500 or 503) => true,
            ("GET", 200 or 404) or ("POST", 201 or 413 or 507) or ("DELETE", 204) => true,
            _ => false,
        };
    }
}

/// <summary>The answer of <c>GET /admin/requests</c>. Counts start at zero with the process.</summary>
/// <param name="Seconds">How long the process has counted.</param>
internal sealed record RequestReport(double Seconds, IReadOnlyList<RequestCount> Requests);

internal sealed record RequestCount(string Method, int Status, long Count);

/// <summary>The operations of a store, for logs and metrics.</summary>
internal enum StoreOperation
{
    Read,
    Write,
    Delete,
}

/// <summary>
/// Counts durations for a fixed number of series. A histogram gets the sums once a second and before a scrape
/// (docs/internals/decisions/monitoring.md).
/// </summary>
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

/// <summary>All requests since the start.</summary>
/// <param name="Bounds">Upper bounds of the buckets, ascending.</param>
/// <param name="Buckets">Requests by duration, with one more bucket for longer ones.</param>
/// <param name="Errors">Requests that were answered with 5xx.</param>
internal sealed record RequestTotals(IReadOnlyList<TimeSpan> Bounds, IReadOnlyList<long> Buckets, long Errors)
{
    public long Requests => Buckets.Sum();

    /// <summary>
    /// The duration that a share of the requests since <paramref name="before"/> did not exceed, with the precision of the buckets. Null
    /// without requests.
    /// </summary>
    public TimeSpan? PercentileSince(RequestTotals before, double share)
    {
        var rank = (Requests - before.Requests) * share;
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            var count = Buckets[bucket] - before.Buckets[bucket];
            if (count > 0 && rank <= count)
            {
                var from = bucket == 0 ? TimeSpan.Zero : Bounds[bucket - 1];
                return bucket == Bounds.Count ? from : from + ((Bounds[bucket] - from) * (rank / count));
            }

            rank -= count;
        }

        return null;
    }
}

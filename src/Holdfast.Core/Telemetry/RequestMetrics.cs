using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using Holdfast.Storage.Counting;

namespace Holdfast.Telemetry;

/// <summary>Kask's request metrics with Kask's names.</summary>
/// <remarks>
/// Each request is counted once, by method and status code (<see cref="DurationTally"/>). All request metrics are computed from these
/// counts when they are read. The labels have a fixed set of values.
/// </remarks>
public sealed class RequestMetrics
{
    public const string MeterName = "Holdfast";

    /// <summary>The status code for requests whose client disconnected before the answer, unless the storage was slow.</summary>
    public const int ClientGone = 499;

    /// <summary>An answer that takes longer is slow. It is one of the bounds of the histogram.</summary>
    public const double SlowSeconds = .25;

    public const string OtherMethod = "_OTHER";

    private static readonly string[] s_methods =
        ["GET", "POST", "DELETE", "HEAD", "PUT", "OPTIONS", "PATCH", "TRACE", "CONNECT", OtherMethod];

    private static readonly int[] s_codes = [200, 201, 204, 400, 401, 403, 404, 408, 409, 412, 413, ClientGone, 500, 503, 507];

    private static readonly double[] s_bounds = [.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1];

    /// <summary>The last bucket of answers that are not slow.</summary>
    private static readonly int s_slowest = Array.IndexOf(s_bounds, SlowSeconds);

    private readonly Series[] _series;
    private readonly DurationTally _tally;
    private readonly Histogram<double> _duration;
    private readonly StripedCounters _ofHttp = new(s_methods.Length * s_codes.Length);

    public RequestMetrics(IMeterFactory meters)
    {
        _series = [.. from method in s_methods from code in s_codes select new Series(method, code)];
        _tally = new DurationTally(_series.Length, s_bounds);
        var meter = meters.Create(MeterName);
        _duration = meter.CreateHistogram(
            "http_request_duration_seconds", "s", "A histogram of latencies for requests, partitioned by status code and HTTP method.", tags: null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = s_bounds });
        _ = meter.CreateObservableCounter(
            "http_requests_total", Observe, null, "Count of HTTP requests processed, partitioned by status code and HTTP method.");
        _ = meter.CreateObservableCounter(
            "holdfast_slo_requests_total",
            () => Judge().Select(verdict => new Measurement<long>(verdict.Count, new KeyValuePair<string, object?>("result", verdict.Result))),
            null,
            "Requests for sessions, by result: error (5xx), slow (over 250 ms), or good (all others, including 404).");
    }

    /// <summary>The method, if it is one of the few that have a name here.</summary>
    public static string MethodLabel(string method) => s_methods[MethodIndex(method)];

    public void Record(string method, int code, TimeSpan duration) => _tally.Add(SeriesOf(method, code), duration);

    /// <summary>For a request that has come by HTTP, and does not stand for a Redis command.</summary>
    public void RecordHttp(string method, int code, TimeSpan duration)
    {
        var series = SeriesOf(method, code);
        _tally.Add(series, duration);
        _ofHttp.Add(series, 1);
    }

    public IReadOnlyList<RequestCount> ReadHttpCounts() =>
        [.. _series.Select((series, at) => new RequestCount(series.Method, series.Code, _ofHttp.Read(at))).Where(one => one.Count > 0)];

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

    /// <summary>An unknown code is Kestrel's own, for a request that it gave up.</summary>
    private static int SeriesOf(string method, int code) =>
        (MethodIndex(method) * s_codes.Length) + Array.IndexOf(s_codes, s_codes.Contains(code) ? code : (int)HttpStatusCode.BadRequest);

    /// <summary>The last one stands for all other methods.</summary>
    private static int MethodIndex(string method) => Array.IndexOf(s_methods, method) is >= 0 and var index ? index : s_methods.Length - 1;

    /// <summary>Classifies the requests as in docs/operate/monitoring.md. Each request counts at most once.</summary>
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

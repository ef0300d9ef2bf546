using System.Diagnostics.Metrics;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>The count of the sessions as metrics. While it is not known, they have no series.</summary>
internal static class SessionMetrics
{
    public static void Register(IMeterFactory meters, SessionCounter counter)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        Gauge(
            "holdfast_sessions",
            count => count.Count,
            "Live sessions in the storage. Absent if the storage cannot count them, and if the count failed"
        );
        Gauge("holdfast_sessions_bytes", count => count.Bytes, "Size of the live sessions as they are stored");
        Gauge(
            "holdfast_sessions_estimated",
            count => count.IsEstimate is true ? 1 : 0,
            "1 if the number and size of the sessions are estimates"
        );

        void Gauge(string name, Func<SessionCount, long?> read, string help) =>
            meter.CreateObservableGauge(name, () => Measure(counter.ReadNow(), read), null, help);
    }

    /// <summary>A gauge cannot wait. So a scrape counts first, or it would show the sessions at the previous scrape.</summary>
    public static RequestDelegate CountBefore(RequestDelegate scrape, SessionCounter counter) =>
        async context =>
        {
            await counter.ReadSoonAsync();
            await scrape(context);
        };

    private static IEnumerable<Measurement<long>> Measure(SessionCount count, Func<SessionCount, long?> read) =>
        count.Problem is null && read(count) is { } value ? [new(value)] : [];
}

using System.Diagnostics;
using System.Diagnostics.Metrics;
using Holdfast.Engines.Cassandra.Cql.Core;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>
/// How long requests took, by statement and outcome. Under the lock a request is only added to its bucket. Once a second and before a scrape,
/// outside the lock, the histogram records each bucket's mean as often as there were requests, so its counts, buckets and sum are right.
/// Recording each request under the lock took a tenth of its processor time.
/// </summary>
internal sealed class RequestDurations(ClusterLock core, IReadOnlyList<CqlStatement> statements)
{
    // As OpenTelemetry's conventions for database clients advise.
    private static readonly double[] s_bounds = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10];
    private static readonly long[] s_ticks = [.. s_bounds.Select(seconds => TimeSpan.FromSeconds(seconds).Ticks)];
    private static readonly int s_buckets = s_ticks.Length + 1;
    private static readonly int s_outcomes = Enum.GetValues<CqlOutcome>().Length;

    private readonly (long Count, long Ticks)[] _cells = new (long, long)[statements.Count * s_outcomes * s_buckets];
    private Histogram<double>? _histogram;

    /// <summary>Creates the instrument; before that, nothing is kept.</summary>
    public void Register(Meter meter) => _histogram = meter.CreateHistogram(
        "db.client.operation.duration", "s", "Duration of a request, including its retries", null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = s_bounds });

    /// <summary>A request has ended. Under the lock.</summary>
    public void Add(int statement, CqlOutcome outcome, TimeSpan took)
    {
        if (_histogram is null)
        {
            return;
        }

        int bucket = 0;
        while (bucket < s_ticks.Length && took.Ticks > s_ticks[bucket])
        {
            bucket++;
        }

        ref (long Count, long Ticks) cell = ref _cells[(((statement * s_outcomes) + (int)outcome) * s_buckets) + bucket];
        cell.Count++;
        cell.Ticks += took.Ticks;
    }

    /// <summary>Records what has been added, once the lock is released. Under the lock.</summary>
    public void FlushLater()
    {
        if (Take() is { Count: > 0 } taken)
        {
            core.Defer(new DeferredAction(() => Record(taken)));
        }
    }

    /// <summary>Records what has been added. Not under the lock.</summary>
    public void Flush()
    {
        List<(int Cell, long Count, long Ticks)> taken;
        using (core.Enter())
        {
            taken = Take();
        }

        Record(taken);
    }

    /// <summary>Returns the new counts; nothing without a listener.</summary>
    private List<(int Cell, long Count, long Ticks)> Take()
    {
        List<(int, long, long)> taken = [];
        for (int at = 0; _histogram is { Enabled: true } && at < _cells.Length; at++)
        {
            if (_cells[at].Count > 0)
            {
                taken.Add((at, _cells[at].Count, _cells[at].Ticks));
            }
        }

        Array.Clear(_cells);
        return taken;
    }

    private void Record(List<(int Cell, long Count, long Ticks)> taken)
    {
        foreach ((int cell, long count, long ticks) in taken)
        {
            (int statement, int outcome) = Math.DivRem(cell / s_buckets, s_outcomes);
            TagList tags = statements[statement].Attributes.Of((CqlOutcome)outcome);
            double mean = TimeSpan.FromTicks(ticks / count).TotalSeconds;
            for (long i = 0; i < count; i++)
            {
                _histogram!.Record(mean, tags);
            }
        }
    }
}

/// <summary>How long rounds of probes take. A histogram's series cannot be taken back: coordinators after so many share one.</summary>
internal sealed class ProbeLatency(Meter meter)
{
    /// <summary>Coordinators with a separate series, including hosts that have left.</summary>
    public const int CoordinatorsMax = 256;

    private readonly HashSet<string> _named = new(StringComparer.Ordinal);
    private readonly Histogram<double> _duration = meter.CreateHistogram(
        "holdfast_coordinator_probe_duration", "s", "Duration of a check whether this node reaches a quorum of replicas", null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1] });

    /// <summary>Under the core's lock.</summary>
    public void Record(string coordinator, TimeSpan took)
    {
        bool isNamed = _named.Contains(coordinator) || (_named.Count < CoordinatorsMax && _named.Add(coordinator));
        _duration.Record(took.TotalSeconds, new KeyValuePair<string, object?>("coordinator", isNamed ? coordinator : "other"));
    }
}

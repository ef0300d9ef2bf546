using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>Writes, reads, compares and deletes an entry through each coordinator, once an interval.</summary>
public sealed class Canary
{
    /// <summary>A storage may have to keep the deleted versions of a key, and each one makes the next write slower.</summary>
    private const int RoundsPerKey = 30;

    private static readonly CanaryStep[] s_steps = Enum.GetValues<CanaryStep>();

    // An entry that could not be deleted expires.
    private static readonly SessionTtl s_ttl = new(600);

    private readonly StoreChecks _checks;
    private readonly TimeProvider _time;
    private readonly Histogram<double> _duration;
    private readonly ConcurrentDictionary<string, Results> _results = new(StringComparer.Ordinal);
    private long _roundEnded;
    private long _rounds;

    public Canary(StoreChecks checks)
    {
        _checks = checks;
        _time = checks.Time;
        _roundEnded = _time.GetTimestamp();
        var meter = checks.Meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableCounter(
            "holdfast_canary_runs",
            ReadRuns,
            "{run}",
            "Checks with a test session, by result (ok or failed) and by the step that "
                + "failed: write, read, compare, delete or none"
        );
        _ = meter.CreateObservableGauge(
            "holdfast_canary_age_seconds",
            () => _time.GetElapsedTime(Volatile.Read(ref _roundEnded)).TotalSeconds,
            "s",
            "Time since the last check with test sessions ended, with any result"
        );
        _ = meter.CreateObservableGauge(
            "holdfast_canary_interval_seconds",
            () => checks.Interval.TotalSeconds,
            "s",
            "The setting canary.interval"
        );
        _duration = meter.CreateHistogram(
            "holdfast_canary_duration_seconds",
            "s",
            "Time to write, read and delete a test session, if that succeeded",
            advice: new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries = [.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5],
            }
        );
    }

    /// <summary>The coordinators through which the last two canaries failed. A single failure may be chance.</summary>
    public CanaryReport Report()
    {
        var all = _results.ToArray();
        var failures = all.Select(one => one.Value.Failure).OfType<CanaryFailure>();
        return new(all.Length, [.. failures.OrderBy(failure => failure.Coordinator, StringComparer.Ordinal)]);
    }

    /// <summary>Runs until it is cancelled. The first round begins after one interval, when coordinators are connected.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using PeriodicTimer timer = new(_checks.Interval, _time);
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false))
        {
            var coordinators = _checks.Coordinators();
            foreach (var gone in _results.Keys.Except(coordinators.Select(coordinator => coordinator.Name)))
            {
                _results.TryRemove(gone, out _);
            }

            await Task.WhenAll(coordinators.Select(coordinator => CheckAsync(coordinator.Name, coordinator.Store, stopping)))
                .ConfigureAwait(false);
            _rounds++;
            Volatile.Write(ref _roundEnded, _time.GetTimestamp());
        }
    }

    /// <summary>One canary through one coordinator. The first step that fails ends it.</summary>
    /// <returns>The step that failed, and the reason, which never holds a key or a value.</returns>
    internal static async Task<(CanaryStep Failed, string? Reason)> CheckAsync(
        IEntryStore store,
        SessionKey key,
        byte[] value,
        CancellationToken cancellationToken
    )
    {
        var step = CanaryStep.Write;
        try
        {
            var written = await store
                .PutAsync(key, new ReadOnlySequence<byte>(value), s_ttl, Condition.Always, cancellationToken)
                .ConfigureAwait(false);
            if (written.Status != StoreStatus.Ok)
            {
                return (step, written.Reason ?? written.Status.ToString());
            }

            step = CanaryStep.Read;
            var read = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            if (read.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
            {
                return (step, read.Reason ?? read.Status.ToString());
            }

            step = CanaryStep.Compare;
            using var found = read.Entry?.Value;
            if (found is null || !found.Copy().SequenceEqual(value))
            {
                return (step, found is null ? "the entry is missing" : "the entry has another value");
            }

            step = CanaryStep.Delete;
            var deleted = await store.CommitOneAsync(new Change(ChangeKind.Delete, key), cancellationToken).ConfigureAwait(false);
            return deleted.Status == StoreStatus.Ok
                ? (CanaryStep.None, null)
                : (step, deleted.Reason ?? deleted.Status.ToString());
        }
        catch (Exception fault) when (!cancellationToken.IsCancellationRequested)
        {
            return (step, fault.GetType().Name); // its message may hold a key
        }
    }

    private async Task CheckAsync(string coordinator, IEntryStore store, CancellationToken stopping)
    {
        var started = _time.GetTimestamp();
        var (failed, reason) = await CheckAsync(
                store,
                _checks.Keys.Canary(coordinator, _rounds / RoundsPerKey),
                RandomNumberGenerator.GetBytes(32),
                stopping
            )
            .ConfigureAwait(false);
        var results = _results.GetOrAdd(coordinator, _ => new Results());
        results.Runs[(int)failed]++;
        if (failed != CanaryStep.None)
        {
            if (results.FailuresInARow++ == 0)
            {
                _checks.Logger.CanaryFails(coordinator, NameOf(failed), reason ?? "no reason given");
            }
            else
            {
                results.Failure = new(coordinator, NameOf(failed), reason ?? "no reason given");
            }

            return;
        }

        _duration.Record(
            _time.GetElapsedTime(started).TotalSeconds,
            new KeyValuePair<string, object?>("coordinator", coordinator)
        );
        if (results.FailuresInARow > 0)
        {
            _checks.Logger.CanarySucceeds(coordinator, results.FailuresInARow);
            results.FailuresInARow = 0;
            results.Failure = null;
        }
    }

    /// <summary>Has every step of each coordinator, also those that never failed: an alert needs a series that exists.</summary>
    private IEnumerable<Measurement<long>> ReadRuns() =>
        from coordinator in _results
        from step in s_steps
        select new Measurement<long>(
            coordinator.Value.Runs[(int)step],
            new("coordinator", coordinator.Key),
            new("result", step == CanaryStep.None ? "ok" : "failed"),
            new("step", NameOf(step))
        );

    private static string NameOf(CanaryStep step) => step.ToString().ToLowerInvariant();

    /// <summary>The results through one coordinator. Only one canary at a time writes them.</summary>
    private sealed class Results
    {
        public long[] Runs { get; } = new long[s_steps.Length];

        public long FailuresInARow { get; set; }

        /// <summary>The last failure, from the second one in a row.</summary>
        public CanaryFailure? Failure { get; set; }
    }
}

/// <summary>The step at which a canary failed.</summary>
internal enum CanaryStep
{
    /// <summary>It succeeded.</summary>
    None,
    Write,
    Read,
    Compare,
    Delete,
}

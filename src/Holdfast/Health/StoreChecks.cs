using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>How canaries and sentinel sessions check the store.</summary>
/// <param name="Interval">From the start of a round to the start of the next.</param>
/// <param name="Coordinators">The store through each coordinator alone. Asked every round: coordinators come and go.</param>
internal sealed record StoreChecks(
    TimeSpan Interval, Func<IReadOnlyList<(string Name, ISessionStore Store)>> Coordinators, InternalKeys Keys, IMeterFactory Meters,
    TimeProvider Time, ILogger Logger);

/// <summary>Writes, reads, compares and deletes an entry through each coordinator, once an interval.</summary>
internal sealed class Canary
{
    private static readonly CanaryStep[] s_steps = Enum.GetValues<CanaryStep>();

    // An entry that could not be deleted expires.
    private static readonly SessionTtl s_ttl = new(600);

    private readonly StoreChecks _checks;
    private readonly TimeProvider _time;
    private readonly Histogram<double> _duration;
    private readonly ConcurrentDictionary<string, Results> _results = new(StringComparer.Ordinal);
    private long _roundEnded;

    public Canary(StoreChecks checks)
    {
        _checks = checks;
        _time = checks.Time;
        _roundEnded = _time.GetTimestamp();
        var meter = checks.Meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableCounter(
            "holdfast_canary_runs", ReadRuns, "{run}", "Canaries through each coordinator by result, and the step that failed");
        _ = meter.CreateObservableGauge(
            "holdfast_canary_age_seconds", () => _time.GetElapsedTime(Volatile.Read(ref _roundEnded)).TotalSeconds, "s",
            "How long ago the last round of canaries ended, whatever came of it");
        _ = meter.CreateObservableGauge(
            "holdfast_canary_interval_seconds", () => checks.Interval.TotalSeconds, "s", "How often a round of canaries is to begin");
        _duration = meter.CreateHistogram(
            "holdfast_canary_duration_seconds", "s", "Duration of a canary that succeeded: write, read back and delete",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5] });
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

            await Task.WhenAll(coordinators.Select(coordinator => CheckAsync(coordinator.Name, coordinator.Store, stopping))).ConfigureAwait(false);
            Volatile.Write(ref _roundEnded, _time.GetTimestamp());
        }
    }

    /// <summary>One canary through one coordinator. The first step that fails ends it.</summary>
    /// <returns>The step that failed, and the reason, which never holds a key or a value.</returns>
    internal static async Task<(CanaryStep Failed, string? Reason)> CheckAsync(
        ISessionStore store, SessionKey key, byte[] value, CancellationToken cancellationToken)
    {
        var step = CanaryStep.Write;
        try
        {
            var written = await store.SetAsync(key, new ReadOnlySequence<byte>(value), s_ttl, cancellationToken).ConfigureAwait(false);
            if (written.Status != StoreStatus.Ok)
            {
                return (step, written.Reason ?? written.Status.ToString());
            }

            step = CanaryStep.Read;
            var read = await store.GetAsync(key, cancellationToken).ConfigureAwait(false);
            if (read.Status is not (StoreStatus.Ok or StoreStatus.NotFound))
            {
                return (step, read.Reason ?? read.Status.ToString());
            }

            step = CanaryStep.Compare;
            using var found = read.Value;
            if (found is null || !found.Copy().SequenceEqual(value))
            {
                return (step, found is null ? "the entry is missing" : "the entry has another value");
            }

            step = CanaryStep.Delete;
            var deleted = await store.DeleteAsync(key, cancellationToken).ConfigureAwait(false);
            return deleted.Status == StoreStatus.Ok ? (CanaryStep.None, null) : (step, deleted.Reason ?? deleted.Status.ToString());
        }
        catch (Exception fault) when (!cancellationToken.IsCancellationRequested)
        {
            return (step, fault.GetType().Name); // its message may hold a key
        }
    }

    private async Task CheckAsync(string coordinator, ISessionStore store, CancellationToken stopping)
    {
        var started = _time.GetTimestamp();
        var (failed, reason) = await CheckAsync(store, _checks.Keys.Canary(coordinator), RandomNumberGenerator.GetBytes(32), stopping).ConfigureAwait(false);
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

        _duration.Record(_time.GetElapsedTime(started).TotalSeconds, new KeyValuePair<string, object?>("coordinator", coordinator));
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
            new("coordinator", coordinator.Key), new("result", step == CanaryStep.None ? "ok" : "failed"), new("step", NameOf(step)));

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

/// <summary>
/// Keys of entries that the service itself writes. They start with NUL. Clients cannot read or change these entries, because requests with
/// a NUL in the key are refused.
/// </summary>
/// <param name="process">Unique for each process, so that instances on the same cluster do not share entries.</param>
internal sealed class InternalKeys(string process)
{
    public SessionKey Canary(string coordinator) => Create($"canary/{process}/{coordinator}");

    public SessionKey Sentinel(long number) => Create(string.Create(CultureInfo.InvariantCulture, $"sentinel/{process}/{number}"));

    /// <summary>The host of a data centre that was cleared to stop. All instances share this entry.</summary>
    public static SessionKey HostStop(string dataCenter) => Create($"stop/{dataCenter}");

    /// <summary>The time of the last backup of the embedded store.</summary>
    public static SessionKey LastBackup => Create("backup");

    private static SessionKey Create(string name) => new(Encoding.UTF8.GetBytes($"\0holdfast-{name}"));
}

/// <summary>
/// Finds out that acknowledged sessions are gone. Each round writes one session and reads older ones through the next coordinator.
/// Three misses in a row are a loss: a single coordinator with stale data is none.
/// </summary>
internal sealed class SentinelSessions
{
    private const int ReadsPerRound = 10;
    private const int MissesUntilLost = 3;

    // The clocks of the storage may differ by this. A session that may have expired is not read.
    private static readonly TimeSpan s_expiryMargin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_minLife = TimeSpan.FromMinutes(10);
    private static readonly byte[] s_value = "holdfast sentinel"u8.ToArray();

    private readonly TimeSpan _life;
    private readonly ISessionStore _store;
    private readonly StoreChecks _checks;
    private readonly TimeProvider _time;
    private readonly Counter<long> _lost;
    private readonly Counter<long> _reads;
    private readonly List<Sentinel> _sentinels = [];
    private long _answeredAt;
    private int _round;

    /// <param name="store">Writes the sessions, as it does for users.</param>
    public SentinelSessions(ISessionStore store, StoreChecks checks)
    {
        _life = checks.Interval * 10 > s_minLife ? checks.Interval * 10 : s_minLife;
        _store = store;
        _checks = checks;
        _time = checks.Time;
        _answeredAt = _time.GetTimestamp();
        var meter = checks.Meters.Create(RequestMetrics.MeterName);
        _lost = meter.CreateCounter<long>(
            "holdfast_session_loss_confirmed", "{session}", "Sentinel sessions that were acknowledged and gone before their time");
        _reads = meter.CreateCounter<long>("holdfast_session_sentinel_reads", "{read}", "Reads of sentinel sessions by result");

        // Alerts need series that exist.
        _lost.Add(0);
        CountRead("found", 0);
        CountRead("missing", 0);
        CountRead("unanswered", 0);
        _ = meter.CreateObservableGauge(
            "holdfast_session_sentinel_age_seconds", () => _time.GetElapsedTime(Volatile.Read(ref _answeredAt)).TotalSeconds, "s",
            "How long ago the storage last said whether a sentinel session is there");
        _ = meter.CreateObservableGauge(
            "holdfast_session_sentinel_interval_seconds", () => checks.Interval.TotalSeconds, "s", "How often a sentinel session is to be written");
    }

    /// <summary>Runs until it is cancelled. The sessions it leaves expire.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using PeriodicTimer timer = new(_checks.Interval, _time);
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false))
        {
            _round++;
            _sentinels.RemoveAll(MayHaveExpired);
            var coordinators = _checks.Coordinators();
            if (coordinators.Count > 0)
            {
                // Sessions that were missing are read first, to confirm or refute a loss soon. New sessions follow, and then the sessions
                // with the oldest read.
                var store = coordinators[_round % coordinators.Count].Store;
                var due = _sentinels.OrderByDescending(sentinel => sentinel.Misses).ThenBy(sentinel => sentinel.ReadAt).Take(ReadsPerRound).ToList();
                await Task.WhenAll(due.Select(sentinel => ReadAsync(store, sentinel, stopping))).ConfigureAwait(false);
                _sentinels.RemoveAll(sentinel => sentinel.Misses == MissesUntilLost);
            }

            await WriteAsync(stopping).ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(ISessionStore store, Sentinel sentinel, CancellationToken stopping)
    {
        var status = StoreStatus.Unavailable;
        try
        {
            var read = await store.GetAsync(sentinel.Key, stopping).ConfigureAwait(false);
            read.Value?.Dispose();
            status = read.Status;
        }
        catch (Exception) when (!stopping.IsCancellationRequested)
        {
            // No answer is no miss. Users' requests meet the same fault, and log it.
        }

        sentinel.ReadAt = _time.GetTimestamp();
        if (status is not (StoreStatus.Ok or StoreStatus.NotFound) || MayHaveExpired(sentinel))
        {
            CountRead("unanswered");
            return;
        }

        Volatile.Write(ref _answeredAt, sentinel.ReadAt);
        CountRead(status == StoreStatus.Ok ? "found" : "missing");
        sentinel.Misses = status == StoreStatus.Ok ? 0 : sentinel.Misses + 1;
        if (sentinel.Misses == MissesUntilLost)
        {
            _lost.Add(1);
            _checks.Logger.SessionLost(_time.GetElapsedTime(sentinel.WrittenAt).TotalSeconds, _life.TotalSeconds);
        }
    }

    private async Task WriteAsync(CancellationToken stopping)
    {
        Sentinel sentinel = new(_checks.Keys.Sentinel(_round), _time.GetTimestamp());
        try
        {
            var written = await _store.SetAsync(
                sentinel.Key, new ReadOnlySequence<byte>(s_value), new SessionTtl((int)_life.TotalSeconds), stopping).ConfigureAwait(false);
            if (written.Status == StoreStatus.Ok)
            {
                _sentinels.Add(sentinel);
            }
        }
        catch (Exception) when (!stopping.IsCancellationRequested)
        {
            // Not acknowledged, so nothing can be lost.
        }
    }

    private void CountRead(string result, int count = 1) => _reads.Add(count, new KeyValuePair<string, object?>("result", result));

    private bool MayHaveExpired(Sentinel sentinel) => _time.GetElapsedTime(sentinel.WrittenAt) > _life - s_expiryMargin;

    private sealed record Sentinel(SessionKey Key, long WrittenAt)
    {
        public long ReadAt { get; set; }

        public int Misses { get; set; }
    }
}

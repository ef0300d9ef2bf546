using System.Buffers;
using System.Diagnostics.Metrics;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>
/// Finds out that acknowledged sessions are gone. Each round writes one session and reads older ones through the next coordinator.
/// Three misses in a row are a loss: a single coordinator with stale data is none.
/// </summary>
/// <remarks>
/// A missing session is not read again at the level ALL. That would hide what one data centre has lost, whose users are logged
/// out.
/// </remarks>
public sealed class SentinelSessions
{
    private const int ReadsPerRound = 10;
    private const int MissesUntilLost = 3;

    // The clocks of the storage may differ by this. A session that may have expired is not read.
    private static readonly TimeSpan s_expiryMargin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_minLife = TimeSpan.FromMinutes(10);
    private static readonly byte[] s_value = "holdfast sentinel"u8.ToArray();

    private readonly TimeSpan _life;
    private readonly IEntryStore _store;
    private readonly StoreChecks _checks;
    private readonly TimeProvider _time;
    private readonly Counter<long> _lost;
    private readonly Counter<long> _reads;
    private readonly List<Sentinel> _sentinels = [];
    private long _answeredAt;
    private int _round;

    /// <param name="store">Writes the sessions, as it does for users.</param>
    public SentinelSessions(IEntryStore store, StoreChecks checks)
    {
        _life = checks.Interval * 10 > s_minLife ? checks.Interval * 10 : s_minLife;
        _store = store;
        _checks = checks;
        _time = checks.Time;
        _answeredAt = _time.GetTimestamp();
        var meter = checks.Meters.Create(RequestMetrics.MeterName);
        _lost = meter.CreateCounter<long>(
            "holdfast_session_loss_confirmed",
            "{session}",
            "Test sessions that the storage had confirmed, but lost before they expired"
        );
        _reads = meter.CreateCounter<long>(
            "holdfast_session_sentinel_reads",
            "{read}",
            "Reads of test sessions, by result: found, missing or unanswered"
        );

        // Alerts need series that exist.
        _lost.Add(0);
        CountRead("found", 0);
        CountRead("missing", 0);
        CountRead("unanswered", 0);
        _ = meter.CreateObservableGauge(
            "holdfast_session_sentinel_age_seconds",
            () => _time.GetElapsedTime(Volatile.Read(ref _answeredAt)).TotalSeconds,
            "s",
            "Time since the storage last answered a read of a test session"
        );
        _ = meter.CreateObservableGauge(
            "holdfast_session_sentinel_interval_seconds",
            () => checks.Interval.TotalSeconds,
            "s",
            "The setting session_loss.sentinel_interval"
        );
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
                var due = _sentinels
                    .OrderByDescending(sentinel => sentinel.Misses)
                    .ThenBy(sentinel => sentinel.ReadAt)
                    .Take(ReadsPerRound)
                    .ToList();
                await Task.WhenAll(due.Select(sentinel => ReadAsync(store, sentinel, stopping))).ConfigureAwait(false);
                _sentinels.RemoveAll(sentinel => sentinel.Misses == MissesUntilLost || sentinel.WasEnded);
            }

            await WriteAsync(stopping).ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(IEntryStore store, Sentinel sentinel, CancellationToken stopping)
    {
        var status = StoreStatus.Unavailable;
        try
        {
            var read = await store.ReadAsync(sentinel.Key, stopping).ConfigureAwait(false);
            read.Entry?.Value.Dispose();
            status =
                read.Status == StoreStatus.NotFound
                    ? await JudgeMissAsync(sentinel, stopping).ConfigureAwait(false)
                    : read.Status;
        }
        catch (Exception) when (!stopping.IsCancellationRequested)
        {
            // No answer is no miss. Users' requests meet the same fault, and log it.
        }

        if (sentinel.WasEnded)
        {
            return;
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

    /// <summary>A truncation by an operator, through any instance, takes the sentinels too. That is no loss.</summary>
    private async Task<StoreStatus> JudgeMissAsync(Sentinel sentinel, CancellationToken stopping)
    {
        if (_store.Capabilities.Truncation is not { } truncation)
        {
            return StoreStatus.NotFound;
        }

        var age = _time.GetElapsedTime(sentinel.WrittenAt);
        var wasEnded = await truncation.WasTruncatedWithinAsync(age, stopping).ConfigureAwait(false);
        sentinel.WasEnded = wasEnded is true;
        return wasEnded is null ? StoreStatus.Unavailable : StoreStatus.NotFound;
    }

    private async Task WriteAsync(CancellationToken stopping)
    {
        Sentinel sentinel = new(_checks.Keys.Sentinel(_round), _time.GetTimestamp());
        try
        {
            var written = await _store
                .PutAsync(
                    sentinel.Key,
                    new ReadOnlySequence<byte>(s_value),
                    new SessionTtl((int)_life.TotalSeconds),
                    Condition.Always,
                    stopping
                )
                .ConfigureAwait(false);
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

    private void CountRead(string result, int count = 1) =>
        _reads.Add(count, new KeyValuePair<string, object?>("result", result));

    private bool MayHaveExpired(Sentinel sentinel) => _time.GetElapsedTime(sentinel.WrittenAt) > _life - s_expiryMargin;

    private sealed record Sentinel(SessionKey Key, long WrittenAt)
    {
        public long ReadAt { get; set; }

        public int Misses { get; set; }

        public bool WasEnded { get; set; }
    }
}

using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Holdfast.Configuration;
using Holdfast.Sessions;
using Holdfast.Users.History;
using Holdfast.Users.Losses;
using Holdfast.Users.Recognition;
using Holdfast.Users.Sampling;

namespace Holdfast.Users;

/// <summary>Hears of each served request, asks the history about misses in the background, and raises the alarm. Thread-safe.</summary>
internal sealed class UserWatch
{
    private const int TicksPerJudgement = 5;
    private const int MaxKeysOfTrouble = 16;
    private const int MaxRecordedLogins = 100;
    private const int TicksOfProxy = 60;

    /// <summary>An instance leaves the pool within this time after it has lost the storage.</summary>
    private const long LeavingMs = 10_000;

    /// <summary>Only names a record of the history, and is no stored key.</summary>
    private static readonly SessionKey s_endedByOperator = new("\0ended by an operator"u8.ToArray());

    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);

    /// <summary>That of Rails.</summary>
    private static readonly TimeSpan s_shortestClientTimeout = TimeSpan.FromSeconds(1);

    private readonly IEntryStore _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MissCauses _misses;
    private readonly MissInquiry _inquiry;
    private readonly LossAlarm _alarm;
    private long _begunLogins;
    private long _endedLogins;
    private long _ticks;
    private long _proxiedUntilTick;

    /// <param name="retention"><c>sessions.history</c>.</param>
    /// <param name="seed">Of the sample; null for a random one.</param>
    public UserWatch(
        IEntryStore store,
        TimeSpan retention,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger,
        int databaseCount = Databases.Count,
        SessionKeyOptions? sessionKeys = null,
        ulong? seed = null
    )
    {
        (_store, _time, _logger, _alarm) = (store, time, logger, new(logger));
        History = new(store, retention, time, logger);
        Flushes = new(History, store, logger, databaseCount);
        Applications = new(History, store);
        DatabaseCount = databaseCount;
        _misses = new(History, Flushes);
        _inquiry = new(store, History, Flushes);
        Sample = new(
            seed ?? BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))),
            new SessionKinds(sessionKeys ?? new())
        )
        {
            RestoredAtMs = store.State.IsJustRestored ? store.NowMs : null,
        };
        UserMetrics.Register(meters, this);
    }

    /// <summary><c>redis.databases</c>.</summary>
    public int DatabaseCount { get; }

    public KeyHistory History { get; }

    public FlushHistory Flushes { get; }

    public Applications Applications { get; }

    public SessionSample Sample { get; }

    /// <summary>The sample sees only keys. A login of Holdfast.AspNetCore is a field.</summary>
    public long Logins => Sample.Logins + Volatile.Read(ref _begunLogins);

    /// <inheritdoc cref="Logins"/>
    public long Logouts => Sample.Logouts + Volatile.Read(ref _endedLogins);

    /// <summary>Whether another instance has run since a time of the store's clock.</summary>
    public Func<long, bool> HadPeerSince { get; set; } = static _ => false;

    /// <summary>Whether this instance has left its clients to another one.</summary>
    public Func<bool> HasLeftPool { get; set; } = static () => false;

    /// <summary>Whether an instance that writes no records shares the storage.</summary>
    public Func<bool> HasOlderPeer { get; set; } = static () => false;

    private bool IsBehindProxy => _ticks < _proxiedUntilTick;

    /// <summary>Some frameworks drop the cookie after an error or a timeout.</summary>
    public static bool MayCostCookie(bool hasFailed, TimeSpan took) => hasFailed || took >= s_shortestClientTimeout;

    public UserReport Read() =>
        new(Sample.InUse, Logins, Logouts, _misses.Read())
        {
            IsEstimate = Sample.Weight > 1,
            Loss = _alarm.Current,
            Suspicion = _alarm.Suspicion,
            SessionKeys = Sample.Keys,
            Flushes = Flushes.Report(),
        };

    public void Note(in SessionKey key, in KeyUse use, IRequester client, long nowMs)
    {
        Sample.Note(key, use, client, nowMs);
        for (var miss = 0; miss < use.Misses; miss++)
        {
            _misses.Note(key, use.Expired, nowMs);
        }
    }

    public void NoteLoginBegun() => Interlocked.Increment(ref _begunLogins);

    /// <summary>For fields that were taken out of an index of Holdfast.AspNetCore.</summary>
    /// <param name="removed">How many of them were there.</param>
    public void NoteLoginsEnded(SessionKey index, IEnumerable<ReadOnlyMemory<byte>> fields, long removed, string origin)
    {
        Interlocked.Add(ref _endedLogins, removed);
        foreach (var field in removed == 0 ? [] : fields.Take(MaxRecordedLogins).Append(default))
        {
            History.Add(LoginKeys.HistoryKeyOf(index, field.Span), new(RecordKind.Deleted, _store.NowMs) { By = origin });
        }
    }

    /// <summary>For a request that <see cref="MayCostCookie"/>.</summary>
    /// <param name="isRead">A framework drops the cookie only if it could not read the session.</param>
    public void NoteTrouble(IEnumerable<SessionKey> keys, bool hasFailed, TimeSpan took, bool isRead = true)
    {
        KeyRecord record = new(hasFailed ? RecordKind.Failed : RecordKind.Slow, _store.NowMs)
        {
            Seconds = (int)Math.Round(took.TotalSeconds),
        };
        foreach (var key in keys.Take(MaxKeysOfTrouble))
        {
            History.Add(key, record);
            if (isRead && Sample.Find(key) is { } session)
            {
                (session.FailedAtMs, session.WaitedMs) = (record.AtMs, (long)took.TotalMilliseconds);
            }
        }
    }

    /// <summary>For a command with a key that has come through a proxy.</summary>
    public void NoteProxied() => _proxiedUntilTick = _ticks + TicksOfProxy;

    /// <summary>
    /// The process stood still until a second ago, so any active user may have met a timeout. A proxy with a second instance
    /// has repeated the requests on the second instance, so the local failures have reached no user.
    /// </summary>
    public void NoteStall(TimeSpan stall)
    {
        var (nowMs, spanMs) = (_store.NowMs, (long)(stall + (2 * s_tick)).TotalMilliseconds);
        var active = Sample.Sessions.Where(one => nowMs - one.LastHitMs <= 2 * spanMs).ToList();
        if (IsBehindProxy && HadPeerSince(nowMs - spanMs))
        {
            ForgetFailuresSince(nowMs - spanMs);
        }
        else
        {
            active.ForEach(session => (session.FailedAtMs, session.WaitedMs) = (nowMs, spanMs));
        }

        if (active.Count >= SessionSample.Several)
        {
            _logger.StoodStill(stall.TotalSeconds);
        }
    }

    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops() =>
        [("users", RunAsync), ("key history", History.RunAsync)];

    /// <summary>The work of one second.</summary>
    public async Task TickAsync(CancellationToken cancellationToken)
    {
        var judges = _ticks++ % TicksPerJudgement == 0;
        if (IsBehindProxy && HasLeftPool())
        {
            ForgetFailuresSince(_store.NowMs - LeavingMs);
        }

        if (_store.Traits.HasOtherWriters || HasOlderPeer())
        {
            _inquiry.NoteOtherWriter();
        }

        _misses.Tick();
        try
        {
            if (judges || _misses.HasWork)
            {
                await Flushes.RefreshAsync(cancellationToken);
            }

            await _misses.LookUpAsync(cancellationToken);
            await _inquiry.RunAsync([.. Sample.Sessions], cancellationToken);
            await Applications.TendAsync(cancellationToken);
        }
        catch (StoreFailedException)
        {
            // The misses wait for the next tick. The status reports a storage that does not answer.
        }

        var nowMs = _store.NowMs;
        Sample.Count(nowMs);
        if (judges)
        {
            Sample.Review(nowMs, session =>
                Flushes.LastOf(session.Shape.Database) is { By: Origins.Operator } flush && session.FirstUseMs <= flush.SeenAtMs
            );
            NoteFlushes();
            var loss = FindLoss(nowMs);
            if (loss?.Example.Cause == LossCause.ChangedCookies)
            {
                await ExplainSilenceAsync(nowMs, cancellationToken);
                loss = FindLoss(nowMs);
            }

            _alarm.Update(loss, nowMs);
        }
    }

    /// <summary>Tells all instances that <c>sessions end</c> has ended so many sessions.</summary>
    public void NoteEndedByOperator(long sessions)
    {
        if (sessions >= KeyRecord.BulkKeys)
        {
            History.Add(
                s_endedByOperator,
                new(RecordKind.Deleted, _store.NowMs) { By = Origins.OperatorByChoice, Keys = sessions }
            );
        }
    }

    /// <summary>Asks the history for harmless reasons, before a new cookie secret gets the blame.</summary>
    private async Task ExplainSilenceAsync(long nowMs, CancellationToken cancellationToken)
    {
        try
        {
            await _inquiry.AskForLogoutsAsync(Sample.Sessions, cancellationToken);

            // After 'sessions end', many users log in again. The rule would take those logins as a sign of a new secret.
            if (
                await History.ReadEndsAsync([s_endedByOperator], cancellationToken) is [{ } ended]
                && nowMs - ended.AtMs < Spans.InUseMs
            )
            {
                Sample.Review(nowMs, session => session.FirstUseMs <= ended.AtMs);
            }
        }
        catch (StoreFailedException)
        {
            // In doubt, the alarm goes off.
        }
    }

    /// <summary>For failures that a proxy has repeated on another instance. Their users stay there, and only seem silent here.</summary>
    private void ForgetFailuresSince(long sinceMs) =>
        Sample.Sessions.Where(session => session.FailedAtMs >= sinceMs).ToList().ForEach(session => session.FailedAtMs = 0);

    private void NoteFlushes()
    {
        foreach (var session in Sample.Sessions)
        {
            if (Flushes.LastOf(session.Shape.Database) is { By: not Origins.Operator } flush)
            {
                session.NoteFlush(flush);
            }
        }
    }

    private MassLoss? FindLoss(long nowMs) =>
        LossRule.Find([.. Sample.Sessions], nowMs) is { } found
            ? found with
            {
                Lost = found.Lost * Sample.Weight,
                Kept = found.Kept * Sample.Weight,
            }
            : null;

    private async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            var began = _time.GetTimestamp();
            await Task.Delay(s_tick, _time, stopping);
            var stall = _time.GetElapsedTime(began) - s_tick;
            if (MayCostCookie(hasFailed: false, stall))
            {
                await Task.Delay(s_tick, _time, stopping); // first serve the requests that have piled up
                NoteStall(stall);
            }

            await TickAsync(stopping);
        }
    }
}

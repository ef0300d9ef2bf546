using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Options;
using Holdfast.Peers;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Watching.History;
using Holdfast.Watching.Losses;
using Holdfast.Watching.Recognition;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching;

/// <summary>Hears of each served request, asks the history about misses in the background, and raises the alarm. Thread-safe.</summary>
internal sealed class UserWatch : IUserObserver
{
    // Bounds on the records that one command can cause.
    private const int MaxKeysOfTrouble = 16;
    private const int MaxRecordedLogins = 100;

    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);

    private readonly IEntryStore _store;
    private readonly Func<bool> _hasLeftPool;
    private readonly TimeProvider _time;
    private readonly MissCauses _misses;
    private readonly MissInquiry _inquiry;
    private readonly LossAlarm _alarm;
    private readonly SessionKinds _kinds;
    private readonly ApplicationReports _reports;
    private volatile List<SessionKeys> _keys = [];
    private volatile bool _hasStoppedSave;
    private long _begunLogins;
    private long _endedLogins;
    private long _ticks;

    /// <param name="hasLeftPool">Whether this instance has left its clients to another one.</param>
    /// <param name="seed">Of the sample; null for a random one.</param>
    public UserWatch(
        IEntryStore store,
        SessionServiceOptions options,
        Func<bool> hasLeftPool,
        Roster roster,
        IMeterFactory meters,
        TimeProvider time,
        ILogger logger,
        ulong? seed = null
    )
    {
        (_store, _time, _alarm, Options) = (store, time, new(logger), options);
        _hasLeftPool = hasLeftPool;
        History = new(store, options.History, time, logger);
        Flushes = new(History, store, logger, options.Redis.DatabaseCount);
        (Applications, _misses, _inquiry) = (new(History, store), new(History, Flushes), new(store, History, Flushes));
        seed ??= BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        (_kinds, _reports) = (new(options, store), new(areLogoutsFinal: options.FinalLogout.Time > TimeSpan.Zero, roster));
        Sample = new(seed.Value, _kinds, store.State.IsJustRestored ? store.NowMs : null);
        UserMetrics.Register(meters, this);
    }

    public SessionServiceOptions Options { get; }

    public KeyHistory History { get; }

    public FlushHistory Flushes { get; }

    public Applications Applications { get; }

    public SessionSample Sample { get; }

    public UserReport Read() =>
        new(Sample.InUse, Sample.Logins + _begunLogins, Sample.Logouts + _endedLogins, _misses.Read())
        {
            IsEstimate = Sample.Weight > 1,
            Loss = _alarm.Current,
            Suspicion = _alarm.Suspicion,
            SessionKeys = _keys,
            Flushes = Flushes.Report(),
        };

    /// <summary>How the keys of sessions begin, as the settings say or the sample shows.</summary>
    public IEnumerable<string> PrefixesIn(int database) =>
        _keys
            .Where(keys => keys.Database == database)
            .Select(keys => keys.Pattern[..^1])
            .Union(Options.SessionKeys.PrefixesIn(database));

    public void NoteUse(in SessionKey key, in KeyUse use, IRequester client, long nowMs)
    {
        if (use.IsStoppedSave && _kinds.Recognize(key, use.Value) is { } kind)
        {
            _reports.NoteStoppedSave(key, kind);
            _hasStoppedSave = true;
        }

        Sample.Note(key, use, client, nowMs);
        for (var miss = 0; miss < use.Misses; miss++)
        {
            _misses.Note(key, use.Expired, nowMs);
        }
    }

    public IEnumerable<SessionKey> SessionsIn(int database) =>
        from session in Sample.Sessions
        where session.IsLive && session.Shape.Database == database && session.Kind != KeyKind.OnlyWatched
        select session.Key;

    public void NoteTrouble(IEnumerable<SessionKey> keys, Trouble trouble)
    {
        var (kind, nowMs) = (trouble.HasFailed ? RecordKind.Failed : RecordKind.Slow, _store.NowMs);
        foreach (var key in keys.Take(MaxKeysOfTrouble))
        {
            History.Add(key, new(kind, nowMs) { Seconds = (int)Math.Round(trouble.Took.TotalSeconds) });
            if (trouble.IsLostRead)
            {
                Sample.Find(key)?.LostRead = new(nowMs - (long)trouble.Took.TotalMilliseconds, nowMs, trouble.IsProxied);
            }
        }
    }

    public Change PutOf(in SessionKey key, KeyRecord record) => History.PutOf(key, record);

    public List<Change> PutsOf(IDictionary<int, KeyRecord> flushes) => Flushes.PutsOf(flushes);

    public void AddRecord(Change put) => History.Add(put);

    public void NoteFlushed(IDictionary<int, KeyRecord> flushes) => Flushes.NoteCommitted(flushes);

    public void NoteTruncated() => Flushes.NoteTruncation();

    public void NoteServed(string address) => Applications.NoteServed(address);

    public void NoteRefused(string address, ReadOnlySpan<byte> password = default) => Applications.NoteRefused(address, password);

    public void NoteLoginBegun() => Interlocked.Increment(ref _begunLogins);

    public void NoteLoginsEnded(SessionKey index, IEnumerable<ReadOnlyMemory<byte>> fields, long removed, string origin)
    {
        Interlocked.Add(ref _endedLogins, removed);
        foreach (var field in removed == 0 ? [] : fields.Take(MaxRecordedLogins).Append(default))
        {
            History.Add(LoginKeys.HistoryKeyOf(index, field.Span), new(RecordKind.Deleted, _store.NowMs) { By = origin });
        }
    }

    public IEnumerable<(string Name, Func<CancellationToken, Task> RunAsync)> Loops() =>
        [("users", RunAsync), ("key history", History.RunAsync)];

    /// <summary>The work of one second.</summary>
    public async Task TickAsync(CancellationToken cancellationToken)
    {
        var judges = _ticks++ % (Spans.StepMs / (long)s_tick.TotalMilliseconds) == 0;

        // A proxy has repeated these reads on the instance that serves now, so no client has lost them.
        foreach (var session in _hasLeftPool() ? Sample.Sessions.Where(one => one.LostRead is { IsProxied: true }) : [])
        {
            session.LostRead = null;
        }

        _misses.Tick();
        try
        {
            await (judges || _misses.HasWork ? Flushes.RefreshAsync(cancellationToken) : Task.CompletedTask);
            await _misses.LookUpAsync(cancellationToken);
            await _inquiry.RunAsync([.. Sample.Sessions], _store.Traits.HasOtherWriters, cancellationToken);
            await Applications.TendAsync(cancellationToken);
        }
        catch (StoreFailedException)
        {
            // The misses wait for the next tick. The status reports a storage that does not answer.
        }

        Sample.Count(_store.NowMs);
        if (judges)
        {
            Judge(_store.NowMs);
        }

        if (judges || _hasStoppedSave)
        {
            _hasStoppedSave = false;
            _keys = _reports.List(Sample.Sessions, Sample.Weight, _store.NowMs);
        }
    }

    private void Judge(long nowMs)
    {
        Sample.Review(nowMs, one =>
            Flushes.LastOf(one.Shape.Database) is { By: Origins.Operator } flush && one.FirstUseMs <= flush.SeenAtMs
        );
        foreach (var session in Sample.Sessions)
        {
            if (Flushes.LastOf(session.Shape.Database) is { By: not Origins.Operator } flush)
            {
                session.NoteFlush(flush);
            }
        }

        var found = LossRule.Find(Sample.Sessions, nowMs);
        _alarm.Update(
            found is null ? null : found with { Lost = found.Lost * Sample.Weight, Kept = found.Kept * Sample.Weight },
            nowMs
        );
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await _time.DelayToTickAsync(s_tick, stopping);
            await TickAsync(stopping);
        }
    }
}

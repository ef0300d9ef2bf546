using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Health;

/// <summary>Decides whether this instance can read its storage, for readiness, the pool, proxies and the status. Thread-safe.</summary>
/// <remarks>
/// The evidence is the engine's verdict, a read of the storage's id, the reads of clients, and the state of a move. On PostgreSQL, the verdict
/// is a read too. On Cassandra, the verdict notices lost nodes seconds later than a read, so the pool and proxies go by reads. One
/// unreachable key must not keep an instance from starting, so readiness and the status go by the verdict.
/// </remarks>
public sealed class StorageProbe
{
    /// <summary>The reason until the storage has been asked.</summary>
    public const string NotOpenYet = "the store is being opened";

    private static readonly TimeSpan s_startingTick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_verdictInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_verdictTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A little less than the time between two questions of a proxy.</summary>
    private static readonly TimeSpan s_freshRead = TimeSpan.FromMilliseconds(90);
    private static readonly TimeSpan s_shortestHang = TimeSpan.FromMilliseconds(250);

    private readonly IEntryStore _store;
    private readonly Func<StoreHealth> _readMove;
    private readonly TimeProvider _time;
    private readonly ProbeRead _idRead;

    /// <summary>Null without peers. Then nothing is read unless a proxy asks.</summary>
    private readonly ProbeRead? _poolRead;
    private volatile Verdict _verdict = new(StoreHealth.Unhealthy(NotOpenYet));
    private volatile bool _hasAnswered;
    private bool _hasServedRead;
    private long _reportedAnswers;

    /// <param name="store">The engine's own, also during a move.</param>
    /// <param name="readMove">What a move demands beside the store's own health. The worse of both counts.</param>
    /// <param name="hasPeers">True to read at each tick, so that the instance can leave the pool.</param>
    /// <param name="routed">In a move in, a read that takes the route of clients; otherwise null.</param>
    public StorageProbe(
        IEntryStore store,
        Func<StoreHealth> readMove,
        bool hasPeers,
        ProbeRead? routed,
        TimeProvider time,
        ILogger logger,
        CancellationToken stopping
    )
    {
        (_store, _readMove, _time) = (store, readMove, time);
        _idRead = new(store, RecordFamilies.StorageId.Key, time, logger, stopping);
        _poolRead = hasPeers ? routed ?? _idRead : null;
    }

    /// <summary>The last verdict. Its reason is for operators only, because it names hosts.</summary>
    public StoreHealth Health => _verdict.Health;

    /// <inheritdoc cref="StoreState.LacksPrimary"/>
    public bool LacksPrimary => _store.State.LacksPrimary();

    /// <summary>The reads of <see cref="RecordFamilies.StorageId"/>.</summary>
    public ReadEvidence Reads => _idRead.Evidence;

    /// <summary>For proxies. One late answer is no recovery: the next read shows whether the storage is quick again, or stays that slow.</summary>
    public bool CanReadPromptly
    {
        get
        {
            var reads = Reads;
            var hangs = reads.IsPending && IsHang(_time.GetElapsedTime(reads.BeganAt!.Value));
            return reads.IsAnswered && !IsHang(reads.Latency) && !hangs && _readMove().CanRead;

            bool IsHang(TimeSpan latency) => UsualLatency.IsHang(latency, reads.UsualLatency, s_shortestHang);
        }
    }

    /// <summary>Brings <see cref="Reads"/> up to date. It never fails.</summary>
    public Task RefreshAsync(bool isOutdated = false) => _idRead.RefreshAsync(isOutdated ? TimeSpan.Zero : s_freshRead);

    /// <summary>Every request calls this, so it seldom writes.</summary>
    public void NoteServedRead()
    {
        if (!Volatile.Read(ref _hasServedRead))
        {
            Volatile.Write(ref _hasServedRead, true);
        }
    }

    /// <summary>For the pool's tick: whether a read has succeeded since the last call, and whether the probe still lacks an answer.</summary>
    public (bool HasRead, bool LacksAnswer) TakeProgress()
    {
        var (reads, move) = (_poolRead!.Evidence, _readMove());
        var hasAnswer = Interlocked.Exchange(ref _reportedAnswers, reads.Answers) != reads.Answers && move.CanRead;

        // In a move, the copied sessions can be read although the old store is lost.
        var hasServed = Interlocked.Exchange(ref _hasServedRead, false) && move.IsHealthy;

        // Reads from standbys do not count. If a peer reaches the primary, the clients are better off there.
        return LacksPrimary ? (false, true) : (hasAnswer || hasServed, reads.IsPending || !reads.IsAnswered || !move.CanRead);
    }

    /// <summary>Whether the storage has answered since the start. Until then, each call asks it.</summary>
    public async ValueTask<bool> HasAnsweredAsync() => _hasAnswered || (await CheckAsync()).CanRead;

    /// <summary>Gets a new verdict within a short time.</summary>
    public async ValueTask<StoreHealth> CheckAsync(CancellationToken cancellationToken = default)
    {
        using CancellationTokenSource timeout = new(s_verdictTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            return WithMove(await AskEngineAsync(either.Token));
        }
        catch (OperationCanceledException)
        {
            return Note(StoreHealth.Unhealthy($"it did not answer within {s_verdictTimeout.TotalSeconds:0} s"));
        }
    }

    /// <summary>Gets a new verdict, and returns the engine's part. The status waits for that, because the engine's reason says more.</summary>
    public async ValueTask<StoreHealth> AskEngineAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Note(await _store.CheckHealthAsync(cancellationToken));
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            return Note(StoreHealth.Unhealthy($"asking it failed with {fault.GetType().Name}")); // its message may have a key
        }
    }

    /// <summary>Runs until the service stops. No question waits for another, and all have ended when this returns.</summary>
    /// <param name="judge">Gets each regular verdict.</param>
    public async Task RunAsync(Action<StoreHealth> judge, CancellationToken stopping)
    {
        var (checking, checkedAt, isStarting) = (Task.CompletedTask, 0L, true);
        while (!stopping.IsCancellationRequested && !checking.IsFaulted)
        {
            _ = _poolRead?.RefreshAsync(s_freshRead);
            if (checking.IsCompleted && (isStarting || _time.GetElapsedTime(checkedAt) >= s_verdictInterval))
            {
                (checkedAt, checking) = (_time.GetTimestamp(), CheckAndJudgeAsync());
            }

            var pause = isStarting ? Task.Delay(s_startingTick, _time, stopping) : _time.DelayToTickAsync(s_tick, stopping);
            await pause.ConfigureAwait(Continuations.Quietly);
        }

        await Task.WhenAll(checking, _idRead.Reading, (_poolRead ?? _idRead).Reading);

        async Task CheckAndJudgeAsync()
        {
            var health = await CheckAsync(stopping);
            isStarting &= !health.CanRead;
            if (!stopping.IsCancellationRequested)
            {
                judge(health);
            }
        }
    }

    private StoreHealth WithMove(StoreHealth engine) =>
        engine.CanRead && _readMove() is { IsHealthy: false } move ? move : engine;

    private StoreHealth Note(StoreHealth engine)
    {
        var health = WithMove(engine);
        _verdict = new(health);
        if (health.CanRead)
        {
            _hasAnswered = true;
        }

        return engine;
    }

    /// <summary>Lets threads replace both parts of a verdict at once.</summary>
    private sealed record Verdict(StoreHealth Health);
}

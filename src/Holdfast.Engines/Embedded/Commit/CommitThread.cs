using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// Performs all writes on one thread. The queued writes go into the journal as one batch, with one fsync. Readers then see the
/// batch, and the callers get their answers. Reopens the database if the log fails.
/// </summary>
/// <remarks>
/// This is not a thread of the pool, because fsync blocks. A batch never waits to become larger: writes that arrive during one
/// fsync form the next batch.
/// <para>
/// In the server, this thread also completes the writes, which gives 1.08 times the rate of SET with 32 clients. Each
/// caller then returns to its socket thread, so its bookkeeping does not delay the next sync. On two cores,
/// these variants were slower: waiting for more writes, a second thread for the fsync, and relaxed writes on the request's
/// thread. Nothing was gained by encrypting on the request's thread, or by a higher priority or a fixed processor for this one.
/// </para>
/// </remarks>
internal sealed class CommitThread(
    Journal journal, CurrentDatabase current, DatabaseRecovery recovery, CommitBatch batch, RenewalTable renewals, WriteQueue queue,
    DiskSpaceMonitor space, DiskPace pace, DiskReserve reserve, Func<long> freeBytes, StoreMetrics metrics, TimeProvider time, ILogger logger,
    bool sync) : IDisposable
{
    // Limits of one batch. The last value may exceed the byte limit.
    private const int BatchMax = 1024;
    private const long BatchBytesMax = 8 * 1024 * 1024;

    // Waking a thread of the pool costs as much as answering several requests. Two groups keep two cores busy.
    private const int CompletedTogether = 16;

    private static readonly TimeSpan IdleWait = DiskSpaceMonitor.Interval;

    // Renewals that the drain and the stop together do not settle within this time stay in their notes.
    private static readonly TimeSpan SettlingMax = TimeSpan.FromSeconds(3);

    // Waits for the disk take real time, even if a test controls the clock for expiry.
    private static readonly TimeProvider DiskClock = TimeProvider.System;

    private readonly long _started = DiskClock.GetTimestamp();
    private readonly List<WriteRequest> _taken = new(BatchMax);
    private readonly List<WriteRequest> _decided = new(BatchMax);
    private readonly MergeThread _merges = new(journal, current, recovery);
    private Thread? _thread;
    private FailedBatch? _inDoubt;
    private bool _wantsMerge;
    private long _mergedAtSpaceCheck;
    private volatile StopPreparation? _stop;

    /// <summary>True while the log cannot be written.</summary>
    public bool IsFailing => recovery.IsBroken;

    /// <inheritdoc cref="EmbeddedStoreOptions.CompletesOnWriter"/>
    public bool CompletesInline { get; init; }

    public required LogoutRecorder Logouts { private get; init; }

    public void Start()
    {
        _merges.Start();
        _thread = new Thread(Run) { IsBackground = true, Name = "holdfast writer" };
        _thread.Start();
    }

    /// <summary>Says that <see cref="StopAsync"/> follows after this time, and that it must then be short.</summary>
    public void PrepareToStop(TimeSpan drain) => _stop = new StopPreparation(renewals, () => _wantsMerge = true, Now, drain);

    /// <summary>Refuses new writes and finishes the queued writes. Completes when the thread has ended.</summary>
    public Task StopAsync()
    {
        queue.Close();
        return Task.Factory.StartNew(
            _thread!.Join, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Waits for a merge that runs.</summary>
    public void Dispose() => _merges.Dispose();

    private TimeSpan Now => DiskClock.GetElapsedTime(_started);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private void Run()
    {
        while (true)
        {
            // Free space is also checked while there are no writes. Otherwise the store would stay unready after space is free again.
            // Values must not take the space that the reserve has released, so each of their commits checks it meanwhile.
            // Each merge adds a file, and a fast writer causes many of them within one interval.
            if (space.IsDue(Now) || journal.Merged != _mergedAtSpaceCheck || (reserve.IsInUse && !space.RefusesValues))
            {
                CheckSpace();
                RefillReserve();
                if (_wantsMerge && journal.IsPreviousMerged)
                {
                    MakeRoom(endsGeneration: true);
                }
            }

            bool settles = recovery.Fault is null && !space.RefusesValues && _stop?.Step(Now) is true;
            TimeSpan wait = settles ? TimeSpan.Zero : recovery.Fault is null ? IdleWait : recovery.TimeUntilRetry(Now);
            bool isOpen = queue.Take(_taken, BatchMax, BatchBytesMax, wait);
            recovery.HandleReport(Now); // after the wait, because no write may follow a failed sync
            if (_taken.Count > 0 || (settles && isOpen))
            {
                Commit();
            }
            else if (!isOpen)
            {
                SettleAll();
                DropLockHorizon();
                return;
            }

            if (recovery.IsDue(Now) && !queue.IsClosed)
            {
                Reopen();
            }
        }
    }

    /// <param name="hasReleased">True if the reserve has just released space for these requests.</param>
    private void Commit(bool hasReleased = false)
    {
        MakeRoom(endsGeneration: _taken.Exists(static request => request.EndsGeneration));
        while (recovery.Fault?.Status == StoreStatus.OutOfSpace && _taken.Exists(request => request.OnlyDeletes)
            && (hasReleased || journal.TryShrink() || reserve.TryRelease()))
        {
            hasReleased = false;
            Reopen();
        }

        if (recovery.Fault is { } fault)
        {
            Complete(_taken, fault);
            _taken.Clear();
            return;
        }

        Invariant.Check(_decided.Count == 0 && batch.Records.Count == 0); // nothing is left of an earlier batch
        long nowMs = NowMs;
        foreach (WriteRequest request in _taken)
        {
            request.Outcome = batch.Add(request, nowMs, space);
            _decided.Add(request);
        }

        _taken.Clear();
        if (renewals.ExcessBytes > 0)
        {
            Settle(renewals.ExcessBytes, nowMs);
        }

        foreach (WriteRequest request in _decided)
        {
            if (request is { Rewrites: { } rewrites, Outcome.Status: StoreStatus.Ok })
            {
                request.Outcome = batch.AddLast(rewrites);
            }
        }

        Logouts.Record(batch.Records, _decided, nowMs);

        // Requests that write nothing wait too, because their results may depend on an earlier write of the same batch.
        Acknowledge(WriteBatchToLog());
    }

    /// <summary>Begins the next generation of the journal if the active one is full, or is to end. A failure shows in the recovery.</summary>
    private void MakeRoom(bool endsGeneration)
    {
        if (recovery.Fault is not null || !(journal.IsFull(reserve.IsInUse) || (endsGeneration && journal.Recent.Active.Count > 0)))
        {
            return;
        }

        try
        {
            using RocksDatabase database = current.TryAcquire()!;
            journal.Rotate(database);
            Logouts.NoteNewGeneration();
            _merges.Wake();
            _wantsMerge = false;
        }
        catch (Exception error) when (error.IsDiskError())
        {
            recovery.Failed(error, Now);
        }
    }

    /// <summary>Adds the oldest renewals to the batch.</summary>
    /// <param name="bytes">The memory that shall become free.</param>
    private void Settle(long bytes, long nowMs)
    {
        foreach (Renewal renewal in renewals.OldestFirst)
        {
            if (bytes <= 0 || space.RefusesValues || batch.Bytes > 2 * BatchBytesMax)
            {
                return;
            }

            batch.Settle(renewal, nowMs);
            bytes -= renewal.CostBytes;
        }
    }

    /// <summary>So that ends are exact after a restart, too.</summary>
    private void SettleAll()
    {
        TimeSpan began = Now;
        TimeSpan left = SettlingMax - (_stop?.SettlingTime ?? TimeSpan.Zero);
        while (renewals.OldestFirst.Any() && recovery.Fault is null && !space.RefusesValues)
        {
            Settle(left > TimeSpan.Zero ? BatchBytesMax / 8 : RenewalTable.StepBytes, NowMs);
            if (WriteBatchToLog() is not null || Now - began >= left)
            {
                return;
            }

            MakeRoom(endsGeneration: false);
        }
    }

    private void DropLockHorizon()
    {
        if (recovery.Fault is null)
        {
            batch.DropLockHorizon();
            WriteBatchToLog();
        }
    }

    /// <summary>Returns null if the batch is in the log, or else the result for its requests.</summary>
    private WriteResult? WriteBatchToLog()
    {
        long began = DiskClock.GetTimestamp();
        WriteResult? failure = null;
        pace.BeginWrite();
        try
        {
            if (batch.Records.Count > 0)
            {
                // A merge drops the files of a flush. If a power cut then undid the flush, it could uncover older entries below them.
                journal.Append(batch.Records, (sync && batch.NeedsSync) || batch.HasFlush);
                if (batch.NeedsSync) // the times of locks would hide a slow disk
                {
                    metrics.Committed(DiskClock.GetElapsedTime(began), _decided.Count);
                }

                _wantsMerge |= batch.HasFlush; // only the merge frees the space
            }
        }
        catch (Exception error) when (error.IsDiskError())
        {
            recovery.Failed(error, Now);
            _inDoubt = new FailedBatch(recovery.Fault!.Value);
            failure = _inDoubt.Result;
        }

        pace.EndWrite();
        batch.Finish(isWritten: failure is null);
        return failure;
    }

    private void Acknowledge(WriteResult? failure)
    {
        Invariant.Check(batch.Records.Count == 0); // readers see the batch before any client hears of it
        Invariant.Check(failure is null || recovery.Fault is not null); // after a failure, the next write waits for a new journal
        if (failure?.Status == StoreStatus.OutOfSpace && _decided.Exists(request => request.OnlyDeletes) && reserve.TryRelease())
        {
            _taken.AddRange(_decided.Where(request => request.OnlyDeletes));
            _decided.RemoveAll(request => request.OnlyDeletes);
        }

        Complete(_decided, failure);
        _decided.Clear();
        if (_taken.Count > 0)
        {
            Commit(hasReleased: true); // the deletes once more
        }
    }

    private void Reopen()
    {
        recovery.TryReopen(current, Now);
        if (recovery.Fault is null)
        {
            _inDoubt?.NoteVoid();
            _inDoubt = null;
            Logouts.NoteNewGeneration();
        }

        CheckSpace(); // the reserve may have been released for it, and no value may take that space
    }

    private void CheckSpace()
    {
        _mergedAtSpaceCheck = journal.Merged;
        long free = freeBytes();
        Shortage before = space.Shortage;
        bool hasChanged = space.Update(free - reserve.MissingBytes, Now);
        if (!hasChanged)
        {
            return;
        }

        if (!space.IsShort)
        {
            EmbeddedLog.SpaceBack(logger, free);
        }
        else if (before == Shortage.None && space.IsAtBound)
        {
            EmbeddedLog.BoundReached(logger);
        }
        else if (before == Shortage.None)
        {
            EmbeddedLog.SpaceLow(logger, free);
        }

        if (space.RefusesValues)
        {
            EmbeddedLog.NoRoomForSessions(logger);
        }
        else if (space.Shortage > before && space.FurtherRefusals is { } refused)
        {
            EmbeddedLog.MoreRefused(logger, refused);
        }
    }

    /// <summary>
    /// Do not call this from <see cref="Commit"/>: it would take back the space that was just released for deletes, in an endless loop.
    /// </summary>
    private void RefillReserve()
    {
        // With less space left, RocksDB would need the reserve again at once.
        reserve.Refill(freeBytes() - DatabaseRecovery.NeededBytes, isShort: space.IsShort);

        using RocksDatabase? database = current.TryAcquire();
        database?.Pace.HasSpace = !space.IsShort && !reserve.IsInUse;

        // After a fault, the database may be read-only. RocksDB cannot change settings while reads run.
        if (!space.IsDiskShort && !reserve.IsInUse && recovery.Fault is null)
        {
            database?.ResumeCompactions();
        }
    }

    /// <summary>Completes all requests with the failure of their commit, or else each with its own outcome.</summary>
    private void Complete(List<WriteRequest> requests, WriteResult? failure)
    {
        if (CompletesInline)
        {
            foreach (WriteRequest request in requests)
            {
                request.Complete(failure ?? request.Outcome);
            }

            return;
        }

        foreach (WriteRequest[] group in requests.Chunk(CompletedTogether))
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static work =>
                {
                    foreach (WriteRequest request in work.group)
                    {
                        request.Complete(work.failure ?? request.Outcome);
                    }
                },
                (group, failure), preferLocal: false);
        }
    }
}

/// <summary>A batch whose write has failed. The journal may still have it, so a start after a crash could apply it. Thread-safe.</summary>
internal sealed class FailedBatch(WriteResult failure)
{
    private volatile bool _isVoid;

    /// <summary>The result for each of its requests.</summary>
    public WriteResult Result => _isVoid ? failure : failure.InDoubt(_ => new(Result));

    /// <summary>Call this when the journal has begun again without the batch.</summary>
    public void NoteVoid() => _isVoid = true;
}

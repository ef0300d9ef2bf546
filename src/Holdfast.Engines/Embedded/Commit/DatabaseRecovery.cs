using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// Reopens the database after the journal or RocksDB has failed. RocksDB then refuses every write, even when the disk has space again, and
/// its C API has no way to resume. Only the commit thread may use this class, except for the members that are marked as thread-safe.
/// </summary>
/// <remarks>
/// The failed database serves reads until the next attempt to reopen it. If that attempt fails, the database is opened read-only. A damaged
/// database stays closed, because reads would miss entries without an error
/// (docs/internals/design/durability.md).
/// </remarks>
/// <param name="open">Checks the database's files, opens it, and restarts the journal. Throws the exceptions of <c>DatabaseOpener</c>.</param>
internal sealed class DatabaseRecovery(
    Func<RocksDatabase> open, Func<RocksDatabase> openForReads, StoreMetrics metrics, Func<long> freeBytes, ILogger logger)
{
    // Opening writes a manifest, a table file and a new journal: without this much room it would only fail again.
    public const long NeededBytes = 3 * 1024 * 1024;

    private readonly RetryBackoff _schedule = new();
    private volatile bool _outOfSpace;
    private string _reason = "";
    private volatile bool _failing;
    private volatile Exception? _reported;

    /// <summary>The result for writes while writes to the disk fail, or else null.</summary>
    public WriteResult? Fault => !_failing ? null
        : _outOfSpace ? WriteResult.OutOfSpace(_reason) : WriteResult.Unavailable(_reason);

    /// <summary>True from a failure of the log until it has been reopened. Thread-safe.</summary>
    public bool IsBroken => _failing || _reported is not null;

    /// <summary>True while writes to the disk fail because the disk is full. Thread-safe.</summary>
    public bool IsOutOfSpace => _failing && _outOfSpace;

    /// <summary>
    /// Reports that a compaction failed, so that the commit thread reopens the database. Otherwise only a write would show that RocksDB has
    /// stopped its work. Thread-safe. Call this before the database is released.
    /// </summary>
    public void ReportCompactionFailure(RocksDbException error) => _reported = error;

    /// <summary>The same for a merge of the journal.</summary>
    public void ReportMergeFailure(RocksDbException error)
    {
        NoteWriteFailure(error);
        _reported = error;
    }

    /// <summary>
    /// Reports that a sync of the log failed, so that the commit thread reopens the database. The kernel drops data that it failed to write, so
    /// another fsync could succeed without writing anything. Thread-safe. Call this before the database is released.
    /// </summary>
    public void ReportSyncFailure(Exception error)
    {
        metrics.LogFailed("sync");
        EmbeddedLog.SyncFailed(logger, error.SafeReason());
        _reported = error;
    }

    /// <summary>Handles a failure that another thread has reported, if there is one.</summary>
    public void HandleReport(TimeSpan now)
    {
        if (!_failing && _reported is { } error)
        {
            Break(error, now);
        }
    }

    public void Failed(Exception error, TimeSpan now)
    {
        NoteWriteFailure(error);
        Break(error, now);
    }

    private void NoteWriteFailure(Exception error)
    {
        metrics.LogFailed("write");
        EmbeddedLog.WriteFailed(logger, error.SafeReason());
    }

    private void Break(Exception error, TimeSpan now)
    {
        _outOfSpace = error.IsNoSpace();
        _reason = _outOfSpace ? "no space left on the data's filesystem" : "writes to the disk fail";
        _schedule.Failed(now);
        _failing = true;
    }

    public TimeSpan TimeUntilRetry(TimeSpan now) => _schedule.TimeUntilRetry(now);

    public bool IsDue(TimeSpan now) => _failing && _schedule.TimeUntilRetry(now) == TimeSpan.Zero;

    /// <summary>Closes the database and opens it again. Reads wait meanwhile.</summary>
    public void TryReopen(CurrentDatabase current, TimeSpan now)
    {
        _schedule.Failed(now); // until it has succeeded
        if (_outOfSpace && freeBytes() < NeededBytes)
        {
            return;
        }

        // The commit thread has no other work, so blocking is harmless.
#pragma warning disable VSTHRD002 // not a pool thread, and no context to come back to
        current.EmptyAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

        _reported = null; // the database is closed now, so no failure can be reported
        try
        {
            current.Fill(open());
            _schedule.Succeeded();
            _failing = false;
            EmbeddedLog.Reopened(logger);
        }
        catch (StoreOpenException damaged)
        {
            (_outOfSpace, _reason) = (false, "the database is damaged");
            EmbeddedLog.ReopenRefused(logger, damaged.Message);
            current.StayEmpty();
        }
        catch (Exception error) when (error.IsDiskError())
        {
            EmbeddedLog.ReopenFailed(logger, error.SafeReason());
            OpenForReads(current);
        }
    }

    private void OpenForReads(CurrentDatabase current)
    {
        try
        {
            current.Fill(openForReads());
        }
        catch (RocksDbException error)
        {
            EmbeddedLog.ReopenFailed(logger, error.SafeMessage);
            current.StayEmpty();
        }
    }
}

/// <summary>
/// The open database, which the commit thread may replace while reads run. Reads acquire the database and release it afterwards. During the
/// replacement, reads wait, because a failed read logs a user out.
/// </summary>
internal sealed class CurrentDatabase
{
    /// <summary>The reason of a failure while there is no database.</summary>
    public const string Reopening = "the database is being reopened";

    private volatile RocksDatabase? _database;
    private volatile TaskCompletionSource _filled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CurrentDatabase(RocksDatabase database) => Fill(database);

    /// <summary>The database, acquired; null while there is none.</summary>
    public RocksDatabase? TryAcquire()
    {
        RocksDatabase? database = _database;
        return database is not null && database.TryAcquire() ? database : null;
    }

    /// <summary>Completes when there is a database again, or when the attempt to open it has failed.</summary>
    public Task WhenFilled => _filled.Task;

    /// <summary>Removes the database, and closes it after the last reader has released it.</summary>
    public Task EmptyAsync()
    {
        RocksDatabase? database = _database;
        if (database is null)
        {
            return Task.CompletedTask;
        }

        _filled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _database = null;
        return database.ReleaseAndCloseAsync();
    }

    public void Fill(RocksDatabase database)
    {
        _database = database;
        _filled.TrySetResult();
    }

    /// <summary>Ends the waiting of reads after a failed attempt. They are answered 'unavailable'.</summary>
    public void StayEmpty() => _filled.TrySetResult();
}

/// <summary>The backoff between attempts to reopen the database. The wait doubles after each failure.</summary>
internal sealed class RetryBackoff
{
    public static readonly TimeSpan First = TimeSpan.FromMilliseconds(100);

    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    private TimeSpan _wait = First;
    private TimeSpan _due;

    public void Failed(TimeSpan now)
    {
        _due = now + _wait;
        _wait = _wait * 2 < Longest ? _wait * 2 : Longest;
    }

    public void Succeeded() => _wait = First;

    /// <summary>The time until the next attempt; zero when it is due.</summary>
    public TimeSpan TimeUntilRetry(TimeSpan now) => _due > now ? _due - now : TimeSpan.Zero;
}

using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// For <see cref="Durability.Relaxed"/>: syncs the log to disk at a fixed interval, on a separate thread. After a failed sync, the commit thread
/// reopens the database. Until then, the log is not synced again.
/// </summary>
internal sealed class JournalSyncer(
    Journal journal,
    CurrentDatabase current,
    DatabaseRecovery recovery,
    TimeSpan interval,
    StoreMetrics metrics,
    TimeProvider time
) : IDisposable
{
    private readonly ManualResetEventSlim _stop = new();
    private Thread? _thread;

    public void Start()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "holdfast log sync" };
        _thread.Start();
    }

    public void Dispose()
    {
        _stop.Set();
        _thread?.Join();
        _stop.Dispose();
    }

    /// <summary>Syncs the log if it has unsynced writes and is not broken. The thread calls this at each interval.</summary>
    internal void SyncOnce()
    {
        using RocksDatabase? database = current.TryAcquire(); // so no reopening comes between a failure and its report
        if (database is null || !journal.HasUnsyncedWrites || recovery.IsBroken)
        {
            return;
        }

        try
        {
            long began = time.GetTimestamp();
            journal.Sync();
            metrics.Synced(time.GetElapsedTime(began));
        }
        catch (Exception error) when (error.IsDiskError())
        {
            recovery.ReportSyncFailure(error);
        }
    }

    private void Run()
    {
        while (!_stop.Wait(interval))
        {
            SyncOnce();
        }
    }
}

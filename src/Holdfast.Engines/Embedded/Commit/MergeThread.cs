using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Gives RocksDB each generation of the journal that has ended. Not a thread of the pool, because a merge blocks.</summary>
internal sealed class MergeThread(Journal journal, CurrentDatabase current, DatabaseRecovery recovery) : IDisposable
{
    private readonly AutoResetEvent _due = new(initialState: false);
    private volatile bool _stops;
    private Thread? _thread;

    public void Start()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "holdfast merge" };
        _thread.Start();
    }

    public void Wake() => _due.Set();

    /// <summary>Waits for a merge that runs.</summary>
    public void Dispose()
    {
        _stops = true;
        _due.Set();
        _thread?.Join();
        _due.Dispose();
    }

    private void Run()
    {
        while (_due.WaitOne() && !_stops)
        {
            using RocksDatabase? database = current.TryAcquire(); // so no reopening comes between a failure and its report
            try
            {
                if (database is not null && !recovery.IsBroken)
                {
                    journal.MergePrevious(database);
                }
            }
            catch (RocksDbException error)
            {
                recovery.ReportMergeFailure(error);
            }
        }
    }
}

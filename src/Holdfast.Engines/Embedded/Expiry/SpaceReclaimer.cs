using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>
/// Frees the space of expired, deleted and overwritten entries while the disk is short of it. RocksDB compacts after writes, and
/// a full disk takes none. Each table file is rewritten alone, which needs room only for its live entries. Not thread-safe.
/// </summary>
/// <remarks>If even that room is missing, a pass borrows half of the file RESERVE. The other half stays for deletes.</remarks>
/// <param name="merge">Gives RocksDB all of the journal.</param>
internal sealed class SpaceReclaimer(
    DataDirectory folder,
    CurrentDatabase current,
    DatabaseRecovery recovery,
    DiskSpaceMonitor space,
    HistoryRoom history,
    Func<Task> merge,
    TimeProvider time,
    ILogger logger
)
{
    private const long SpareBytes = 256 * 1024; // for the manifest, and for the index of the new file
    private const int PauseFactor = 4; // passes take at most a fifth of the time
    private const double SampleStep = 0.618034; // the golden ratio spreads the samples evenly over the keys

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseAfterNoGain = TimeSpan.FromMinutes(2);

    private readonly long _started = time.GetTimestamp();
    private TimeSpan _due;
    private double _position;
    private bool _warnedOfClock;
    private bool _warnedOfRoom;

    /// <summary>The <see cref="ExpirySample.Contents"/> of the last pass; null unless space is short. Any thread may read it.</summary>
    public string? Contents { get; private set; }

    private bool IsShort => space.IsShort || folder.Reserve.IsInUse || recovery.IsOutOfSpace;

    private TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Makes one pass over the files, if space is short and a pass is due.</summary>
    /// <param name="stop">Ends the pass after the current file.</param>
    public void RunIfDue(CancellationToken stop)
    {
        history.Check(IsShort);
        if (!IsShort)
        {
            _warnedOfClock = false;
            _warnedOfRoom = false;
            Contents = null;
            return;
        }

        TimeSpan began = Now;
        if (began < _due)
        {
            return;
        }

        TimeSpan pause;
        try
        {
            pause = Reclaim(stop);
        }
        catch (Exception error) when (error.IsDiskError())
        {
            EmbeddedLog.ReclaimFailed(logger, error.SafeReason());
            pause = error.IsNoSpace() || recovery.IsOutOfSpace ? Pause : PauseAfterNoGain;
        }

        if (!recovery.IsBroken)
        {
            folder.Reserve.TakeBack();
        }

        TimeSpan rest = (Now - began) * PauseFactor;
        _due = Now + (rest > pause ? rest : pause);
    }

    /// <summary>Returns the pause before the next pass.</summary>
    private TimeSpan Reclaim(CancellationToken stop)
    {
        if (ListFiles() is not [_, ..] files || Sample(files) is not { } sample)
        {
            return Pause;
        }

        Contents = sample.Contents;
        if (sample.HasUnconfirmed && !_warnedOfClock)
        {
            _warnedOfClock = true;
            EmbeddedLog.ExpiryUnconfirmed(logger, folder.Clock.Path);
        }

        if (recovery.IsBroken)
        {
            if (sample.HasGarbage && recovery.IsOutOfSpace)
            {
                folder.Reserve.Lend(); // so that the commit thread can reopen the database
            }

            return Pause;
        }

        // While values are refused, the journal does not fill up, and so RocksDB would never learn of its deletes.
        if (sample is { HasGarbage: true, DeletedBytes: > 0 } && TryMerge())
        {
            files = ListFiles() ?? files;
            sample = sample.AfterMerge(files);
        }

        if (!sample.HasRemovable)
        {
            return Pause;
        }

        (int tooLarge, int busy) = RewriteAll(files, sample, stop);
        long freed = sample.FileBytes - (ListFiles()?.Sum(file => file.Bytes) ?? sample.FileBytes);
        if (freed > SpareBytes)
        {
            EmbeddedLog.Reclaimed(logger, freed);
            return Pause;
        }

        if (tooLarge > 0)
        {
            WarnOfRoom(files.Max(file => file.Bytes));
        }

        return tooLarge == files.Count || busy > 0 ? Pause : PauseAfterNoGain;
    }

    private bool TryMerge()
    {
        long bytes = folder.Journal.UnmergedBytes;
        BorrowFor(bytes);
        if (!Fits(bytes))
        {
            WarnOfRoom(bytes);
            return false;
        }

#pragma warning disable VSTHRD002 // not a pool thread, and no context to come back to
        merge().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        return true;
    }

    private void BorrowFor(long bytes)
    {
        if (!Fits(bytes) && IsShort)
        {
            folder.Reserve.Lend();
        }
    }

    private void WarnOfRoom(long bytes)
    {
        if (!_warnedOfRoom)
        {
            _warnedOfRoom = true;
            EmbeddedLog.NoRoomToReclaim(logger, bytes + SpareBytes);
        }
    }

    /// <summary>
    /// Begins with small files, because they make room for the large ones. Returns how many files were skipped.
    /// </summary>
    private (int TooLarge, int Busy) RewriteAll(List<TableFile> files, ExpirySample sample, CancellationToken stop)
    {
        (int tooLarge, int busy) = (0, 0);
        int lowest = files.Max(file => file.Level);
        foreach (TableFile file in files.OrderBy(file => file.Bytes))
        {
            if (stop.IsCancellationRequested || recovery.IsBroken)
            {
                break;
            }

            BorrowFor(file.Bytes);

            // A wrong estimate fills the disk for a moment. That risk is taken only while values are refused anyway.
            if (Fits(IsShort ? sample.BytesAfterRewrite(file, isLowest: lowest > 0 && file.Level == lowest) : file.Bytes))
            {
                busy += TryRewrite(file) ? 0 : 1;
                Platform.Current.CommitFreedSpace(folder.Path);
            }
            else
            {
                tooLarge++;
            }
        }

        return (tooLarge, busy);
    }

    private bool Fits(long bytes) => bytes + SpareBytes <= DiskSpace.FreeBytes(folder.Path);

    // Each step acquires the database anew, because reopening waits until it is released.
    private bool TryRewrite(TableFile file)
    {
        using RocksDatabase? database = current.TryAcquire();
        try
        {
            return database?.TryRewrite(file) is true;
        }
        catch (RocksDbException error)
        {
            recovery.ReportCompactionFailure(error);
            throw;
        }
    }

    private List<TableFile>? ListFiles()
    {
        using RocksDatabase? database = current.TryAcquire();
        return database?.ListFiles();
    }

    private ExpirySample? Sample(List<TableFile> files)
    {
        using RocksDatabase? database = current.TryAcquire();
        _position = (_position + SampleStep) % 1;
        long wallMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        return database is null
            ? null
            : ExpirySample.Take(database, folder.Journal.Recent, files, _position, wallMs, folder.Clock.DroppableMs());
    }
}

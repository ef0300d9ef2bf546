using Holdfast.Embedded.Clock;
using Holdfast.Embedded.Commit;
using Holdfast.Embedded.Files;
using Holdfast.Embedded.RocksDb;
using Microsoft.Extensions.Logging;

namespace Holdfast.Embedded.Expiry;

/// <summary>
/// Frees the space of expired entries while the disk is short of it. RocksDB compacts after writes, and a full disk takes none.
/// Each table file is rewritten alone, which needs room only for its live entries (docs/internals/decisions/disk-failures.md).
/// Not thread-safe.
/// </summary>
internal sealed class SpaceReclaimer(
    CurrentDatabase current,
    DatabaseRecovery recovery,
    DiskSpaceMonitor space,
    DiskReserve reserve,
    ExpiryClock clock,
    Func<long> freeBytes,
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

    private bool IsShort => space.RefusesValues || reserve.IsInUse || recovery.IsOutOfSpace;

    private TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Makes one pass over the files, if space is short and a pass is due.</summary>
    /// <param name="stop">Ends the pass after the current file.</param>
    public void RunIfDue(CancellationToken stop)
    {
        if (!IsShort)
        {
            _warnedOfClock = false;
            _warnedOfRoom = false;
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
        catch (RocksDbException error)
        {
            Log.ReclaimFailed(logger, error.SafeMessage);
            pause = PauseAfterNoGain;
        }

        if (!recovery.IsBroken)
        {
            reserve.TakeBack();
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

        if (sample.HasUnconfirmed && !_warnedOfClock)
        {
            _warnedOfClock = true;
            Log.ExpiryUnconfirmed(logger, clock.Path);
        }

        if (recovery.IsBroken)
        {
            if (sample.HasExpired && recovery.IsOutOfSpace)
            {
                reserve.Lend(); // so that the commit thread can reopen the database
            }

            return Pause;
        }

        if (!sample.IsWorthRewriting)
        {
            return Pause;
        }

        int skipped = RewriteAll(files, sample, stop);
        long freed = sample.FileBytes - (ListFiles()?.Sum(file => file.Bytes) ?? sample.FileBytes);
        if (freed > SpareBytes)
        {
            Log.Reclaimed(logger, freed);
            return Pause;
        }

        if (skipped > 0 && sample.HasExpired && !_warnedOfRoom)
        {
            _warnedOfRoom = true;
            Log.NoRoomToReclaim(logger, files.Max(file => file.Bytes) + SpareBytes);
        }

        return skipped == files.Count ? Pause : PauseAfterNoGain;
    }

    /// <summary>
    /// Begins with small files, because they make room for the large ones. Returns how many files found no room.
    /// </summary>
    private int RewriteAll(List<TableFile> files, ExpirySample sample, CancellationToken stop)
    {
        int skipped = 0;
        int lowest = files.Max(file => file.Level);
        foreach (TableFile file in files.OrderBy(file => file.Bytes))
        {
            if (stop.IsCancellationRequested || recovery.IsBroken)
            {
                break;
            }

            if (!Fits(file.Bytes) && sample.HasExpired && IsShort)
            {
                reserve.Lend();
            }

            // A wrong estimate fills the disk for a moment. That risk is taken only while values are refused anyway.
            if (Fits(IsShort ? sample.BytesAfterRewrite(file, isLowest: lowest > 0 && file.Level == lowest) : file.Bytes))
            {
                Rewrite(file);
            }
            else
            {
                skipped++;
            }
        }

        return skipped;
    }

    private bool Fits(long bytes) => bytes + SpareBytes <= freeBytes();

    // Each step acquires the database anew, because reopening waits until it is released.
    private void Rewrite(TableFile file)
    {
        using RocksDatabase? database = current.TryAcquire();
        try
        {
            database?.Rewrite(file);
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
        return database is null ? null : ExpirySample.Take(database, files, _position, wallMs, clock.DroppableMs());
    }
}

using System.Diagnostics.Metrics;

namespace Holdfast.Engines.Embedded;

/// <summary>The metrics of the embedded store, under the meter <see cref="MeterName"/>.</summary>
internal sealed class StoreMetrics : IDisposable
{
    public const string MeterName = "Holdfast.Embedded";

    private readonly Meter? _ownMeter;
    private readonly Histogram<double> _commit;
    private readonly Histogram<double> _sync;
    private readonly Histogram<int> _batch;
    private readonly Counter<long> _failed;

    /// <param name="meters">Creates the meter; null for a meter that ends with the store.</param>
    public StoreMetrics(IMeterFactory? meters, Func<long> freeBytes, Func<long> sizeBytes, Func<string, long> property)
    {
        Meter meter = meters?.Create(MeterName) ?? (_ownMeter = new Meter(MeterName));
        InstrumentAdvice<double> disk = new()
        {
            HistogramBucketBoundaries = [.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1],
        };
        _commit = meter.CreateHistogram(
            "holdfast_embedded_commit_duration_seconds", "s", "Time for one append to the write-ahead log, including the sync unless durability is relaxed", advice: disk);
        _sync = meter.CreateHistogram(
            "holdfast_embedded_sync_duration_seconds", "s", "Duration of a background sync to disk, if durability is relaxed", advice: disk);
        _batch = meter.CreateHistogram(
            "holdfast_embedded_batch_size", "{write}", "How many clients' writes shared one disk write",
            advice: new InstrumentAdvice<int> { HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024] });
        _failed = meter.CreateCounter<long>(
            "holdfast_embedded_log_failures", "{time}", "Failed operations on the write-ahead log: write or sync");
        _ = meter.CreateObservableGauge("holdfast_embedded_disk_free_bytes", freeBytes, "By", "Free disk space, or the room left below storage.embedded.max_bytes if that is less");
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_disk_size_bytes", sizeBytes, "By", "Usable size of the disk, or storage.embedded.max_bytes if the store would reach that first");
        _ = meter.CreateObservableGauge(
            "holdfast_embedded_compaction_pending_bytes", () => property("rocksdb.estimate-pending-compaction-bytes"), "By",
            "Bytes that RocksDB's compaction has yet to rewrite");

        // Alerts need series that exist.
        LogFailed("write", 0);
        LogFailed("sync", 0);
    }

    /// <summary>Otherwise the gauges would keep a closed store in memory. A factory disposes of its own meters.</summary>
    public void Dispose() => _ownMeter?.Dispose();

    public void Committed(TimeSpan took, int writes)
    {
        _commit.Record(took.TotalSeconds);
        _batch.Record(writes);
    }

    /// <summary>Records a sync of the log that no write waited for.</summary>
    public void Synced(TimeSpan took) => _sync.Record(took.TotalSeconds);

    /// <param name="operation">write or sync.</param>
    public void LogFailed(string operation, int times = 1) => _failed.Add(times, new KeyValuePair<string, object?>("operation", operation));
}

/// <summary>Everything that the embedded store logs. Ids 200–299.</summary>
internal static partial class EmbeddedLog
{
    [LoggerMessage(230, LogLevel.Information,
        "{Path} has format {Format} from now on, which earlier versions cannot open. To go back, see docs/operate/upgrading.md#go-back")]
    public static partial void FormatUpgraded(ILogger logger, string path, int format);

    [LoggerMessage(231, LogLevel.Information,
        "Sessions are sealed by the slower cipher of .NET: this processor has no AES instructions, or libsodium is not beside the program")]
    public static partial void SlowCipher(ILogger logger);

    [LoggerMessage(232, LogLevel.Warning,
        "The journal could not be sealed ({Reason}): the next start works as after a crash. Check the disk, and copy this folder "
        + "only in full or with 'rsync --checksum'")]
    public static partial void NotSealed(ILogger logger, string reason);

    [LoggerMessage(233, LogLevel.Warning, "{Path} is damaged in unused space, at byte {Offset}. The file is replaced. Check the disk")]
    public static partial void UnusedSpaceDamaged(ILogger logger, string path, long offset);

    [LoggerMessage(200, LogLevel.Warning, "Free space is below storage.embedded.min_free_bytes ({FreeBytes} bytes left): new keys are refused, so new logins fail")]
    public static partial void SpaceLow(ILogger logger, long freeBytes);

    [LoggerMessage(241, LogLevel.Warning,
        "The store has reached storage.embedded.max_bytes: new keys are refused, so new logins fail. Raise that setting, or shorten the TTLs")]
    public static partial void BoundReached(ILogger logger);

    [LoggerMessage(242, LogLevel.Warning,
        "Existing sessions have no room either: they are neither saved nor renewed, so active users expire. Reads and deletes go on")]
    public static partial void NoRoomForSessions(ILogger logger);

    [LoggerMessage(250, LogLevel.Warning, "Space is shorter still, so the store now also refuses {Writes}. 'holdfast status' says what fills it")]
    public static partial void MoreRefused(ILogger logger, string writes);

    [LoggerMessage(201, LogLevel.Information, "Free space is back ({FreeBytes} bytes): new values are taken again")]
    public static partial void SpaceBack(ILogger logger, long freeBytes);

    [LoggerMessage(202, LogLevel.Error, "The log cannot be written ({Reason}): writes are refused until the database has been reopened")]
    public static partial void WriteFailed(ILogger logger, string reason);

    [LoggerMessage(203, LogLevel.Information, "The database was reopened: writes are taken again")]
    public static partial void Reopened(ILogger logger);

    [LoggerMessage(204, LogLevel.Warning, "The database could not be reopened ({Reason}): trying again")]
    public static partial void ReopenFailed(ILogger logger, string reason);

    [LoggerMessage(206, LogLevel.Error, "The database cannot be read ({Reason})")]
    public static partial void ReadFailed(ILogger logger, string reason);

    [LoggerMessage(207, LogLevel.Error, "The log cannot be put on disk ({Reason}): writes are refused until the database has been reopened")]
    public static partial void SyncFailed(ILogger logger, string reason);

    [LoggerMessage(208, LogLevel.Critical, "The database was closed after its log failed and is not opened again: {Reason} Reads and writes are answered 'unavailable'; trying again")]
    public static partial void ReopenRefused(ILogger logger, string reason);

    [LoggerMessage(209, LogLevel.Warning, "What a backup left that was cut off cannot be removed, and keeps room taken: {Reason}")]
    public static partial void LeftoversRemain(ILogger logger, string reason);

    [LoggerMessage(210, LogLevel.Warning, "Other accounts of this machine had access to {Count} files and folders in {Folder}: that access was removed")]
    public static partial void AccessRemoved(ILogger logger, int count, string folder);

    [LoggerMessage(211, LogLevel.Information, "Encrypting the sessions of an earlier version: {Percent} % of {Bytes} bytes")]
    public static partial void Converting(ILogger logger, long percent, long bytes);

    [LoggerMessage(212, LogLevel.Information, "The unencrypted sessions of an earlier version were deleted from {Folder}")]
    public static partial void PlainDeleted(ILogger logger, string folder);

    [LoggerMessage(213, LogLevel.Warning,
        "The last record of {Path} is incomplete, as after a power cut, and was dropped ({Bytes} bytes from byte {Offset}). "
        + "All records before it are kept. If the machine did not crash or lose power, check the disk")]
    public static partial void TornRecordDropped(ILogger logger, string path, long bytes, long offset);

    [LoggerMessage(214, LogLevel.Information, "Space is short: {Bytes} bytes of deleted, overwritten and expired sessions were removed")]
    public static partial void Reclaimed(ILogger logger, long bytes);

    [LoggerMessage(215, LogLevel.Warning,
        "Expired sessions could not be removed ({Reason}): trying again. Check the disk and its free space")]
    public static partial void ReclaimFailed(ILogger logger, string reason);

    [LoggerMessage(216, LogLevel.Warning,
        "There is no room to remove expired sessions or deleted ones. Free {Bytes} bytes on the data's filesystem")]
    public static partial void NoRoomToReclaim(ILogger logger, long bytes);

    [LoggerMessage(217, LogLevel.Warning,
        "Space is short, but expired sessions are kept for now: the clock may be ahead, because it has jumped, the machine was "
        + "off, or the store has no record of the time yet. Check the clock. If it is right and the disk is still full in ten "
        + "minutes, stop Holdfast, delete {Path}, and start it: they are removed ten minutes later")]
    public static partial void ExpiryUnconfirmed(ILogger logger, string path);

    [LoggerMessage(218, LogLevel.Warning,
        "{Path} cannot be written ({Reason}): after a restart, expired sessions may be removed later. "
        + "Check the disk and its free space")]
    public static partial void ClockNotSaved(ILogger logger, string path, string reason);

    [LoggerMessage(243, LogLevel.Warning,
        "The list of logouts in {Path} cannot be written ({Reason}): a restore or a repair may then not know them all. "
        + "Check the disk and its free space")]
    public static partial void LogoutsNotListed(ILogger logger, string path, string reason);

    [LoggerMessage(244, LogLevel.Warning,
        "{Path} cannot be written ({Reason}): if this process crashes, renewed keys can expire up to a tenth of their TTL late. "
        + "Check the disk and its free space")]
    public static partial void RenewalsNotNoted(ILogger logger, string path, string reason);
}

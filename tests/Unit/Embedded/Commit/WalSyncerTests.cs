using Holdfast.Embedded.RocksDb;
using Holdfast.Embedded.Files;
using Holdfast.Embedded.Commit;
using Holdfast.Sessions;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Embedded.Tests.Commit;

/// <summary>
/// A sync of the log that fails. The database is one that was opened for reads alone: RocksDB refuses to sync its log, as it
/// does after the disk has failed.
/// </summary>
public sealed class WalSyncerTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private readonly StoreMetrics _metrics = new(null, () => 0, () => 0, _ => 0);
    private readonly CountedFailures _failures = new();
    private readonly WriteQueue _queue = new(capacity: 16);

    public void Dispose()
    {
        _failures.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_failed_sync_stays_to_be_done_and_has_the_database_reopened()
    {
        (DataDirectory folder, RocksDatabase made) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        await made.ReleaseAndCloseAsync();
        CurrentDatabase current = new(RocksDatabase.OpenReadOnly(folder.Database));
        DatabaseRecovery recovery = DatabaseRecovery(folder);
        using WalSyncer syncer = new(current, recovery, TimeSpan.FromHours(1), _metrics, TimeProvider.System);

        syncer.SyncOnce();

        Assert.True(HasUnsyncedWrites(current));
        Assert.True(recovery.IsBroken);
        Assert.Equal(1, _failures.Of("sync"));

        syncer.SyncOnce(); // an fsync after one that failed proves nothing: it is not even tried

        Assert.True(HasUnsyncedWrites(current));
        Assert.Equal(1, _failures.Of("sync"));

        recovery.HandleSyncFailure(TimeSpan.Zero);
        Assert.NotNull(recovery.Fault);
        Assert.False(recovery.IsDue(TimeSpan.Zero));
        Assert.True(recovery.IsDue(RetryBackoff.First));
        recovery.TryReopen(current, RetryBackoff.First);
        Assert.False(recovery.IsBroken);
        Assert.Null(recovery.Fault);

        syncer.SyncOnce();

        Assert.False(HasUnsyncedWrites(current));
        Assert.Equal(1, _failures.Of("sync"));
        await current.EmptyAsync();
    }

    [Fact]
    public async Task The_writer_hears_of_it_though_nobody_writes()
    {
        (DataDirectory folder, RocksDatabase made) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        await made.ReleaseAndCloseAsync();
        CurrentDatabase current = new(RocksDatabase.OpenReadOnly(folder.Database));
        DatabaseRecovery recovery = DatabaseRecovery(folder);
        Renewals.RenewalTable renewals = new(0);
        CommitBatch batch = new(current, new ValueCache(0), renewals, null, folder.Format.RaiseTo);
        using CommitThread writer = new(
            current, recovery, batch, renewals, _queue, new DiskSpaceMonitor(0), folder.Reserve, () => long.MaxValue, _metrics,
            TimeProvider.System, NullLogger.Instance, sync: false);
        using WalSyncer syncer = new(current, recovery, TimeSpan.FromMilliseconds(10), _metrics, TimeProvider.System);
        writer.Start();
        syncer.Start();

        await Eventually.TrueAsync(() => !HasUnsyncedWrites(current), "a log on disk");

        Assert.False(writer.IsFailing);
        Assert.Equal(1, _failures.Of("sync"));
        await writer.StopAsync();
        syncer.Dispose();
        await current.EmptyAsync();
    }

    [Fact]
    public async Task No_write_succeeds_after_a_failed_sync_until_the_database_is_open_again()
    {
        (DataDirectory folder, RocksDatabase made) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        RocksDatabase readOnly = RocksDatabase.OpenReadOnly(folder.Database);
        RocksDbException failure = Assert.Throws<RocksDbException>(readOnly.SyncLog);
        await readOnly.ReleaseAndCloseAsync();
        CurrentDatabase current = new(made);
        DatabaseRecovery neverOpens = new(
            () => throw failure, () => RocksDatabase.OpenReadOnly(folder.Database), new LogCopies(folder.Database), _metrics,
            () => long.MaxValue, () => { }, NullLogger.Instance);
        Renewals.RenewalTable renewals = new(0);
        CommitBatch batch = new(current, new ValueCache(0), renewals, null, folder.Format.RaiseTo);
        using CommitThread writer = new(
            current, neverOpens, batch, renewals, _queue, new DiskSpaceMonitor(0), folder.Reserve, () => long.MaxValue, _metrics,
            TimeProvider.System, NullLogger.Instance, sync: false);
        writer.Start();
        Assert.Equal(StoreStatus.Ok, (await DeleteAsync()).Status);

        neverOpens.ReportSyncFailure(failure);

        Assert.NotEqual(StoreStatus.Ok, (await DeleteAsync()).Status);
        await writer.StopAsync();
        await current.EmptyAsync();

        Task<WriteResult> DeleteAsync()
        {
            WriteRequest request = new(new[] { new Change(ChangeKind.Delete, new SessionKey("key"u8.ToArray())) });
            Task<WriteResult> result = request.Begin(CancellationToken.None);
            _queue.Add(request);
            return result.WithinLimitAsync();
        }
    }

    private static bool HasUnsyncedWrites(CurrentDatabase current)
    {
        using RocksDatabase? database = current.TryAcquire();
        return database is null or { HasUnsyncedWrites: true };
    }

    private DatabaseRecovery DatabaseRecovery(DataDirectory folder) => new(
        folder.Reopen, () => RocksDatabase.OpenReadOnly(folder.Database), new LogCopies(folder.Database), _metrics,
        () => long.MaxValue, () => { }, NullLogger.Instance);
}

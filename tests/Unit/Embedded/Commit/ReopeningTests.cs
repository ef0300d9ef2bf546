using System.Buffers;
using System.Text;
using Holdfast.Embedded.RocksDb;
using Holdfast.Embedded.Files;
using Holdfast.Embedded.Commit;
using Holdfast.Sealing;
using Holdfast.Sessions;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Embedded.Tests.Commit;

/// <summary>A database that is opened again in process, after its log has failed.</summary>
public sealed class ReopeningTests : IDisposable
{
    private static readonly TimeSpan Later = TimeSpan.FromHours(1);

    private readonly DataFolder _folder = new();
    private readonly StoreMetrics _metrics = new(null, () => 0, () => 0, _ => 0);

    public void Dispose()
    {
        _folder.Dispose();
    }

    [Fact]
    public async Task A_log_that_RocksDB_would_silently_cut_short_is_refused_and_nobody_is_told_not_found()
    {
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        for (int i = 0; i < 50; i++)
        {
            Write(database, $"key{i}");
        }

        CurrentDatabase current = new(database);
        string log = _folder.NewestLog();
        byte[] whole = File.ReadAllBytes(log);
        byte[] flipped = [.. whole];
        flipped[5] ^= 4; // the first record's length: RocksDB takes the rest for a torn end
        File.WriteAllBytes(log, flipped);
        DatabaseRecovery recovery = Failed(new(
            folder.Reopen, () => RocksDatabase.OpenReadOnly(folder.Database), new LogCopies(folder.Database), _metrics,
            () => long.MaxValue, () => { }, NullLogger.Instance));
        Dictionary<string, string> before = _folder.Snapshot();

        recovery.TryReopen(current, Later);

        Assert.Null(current.TryAcquire());
        Assert.Equal(StoreStatus.Unavailable, recovery.Fault?.Status);
        Assert.Equal(before, _folder.Snapshot());

        File.WriteAllBytes(log, whole);
        recovery.TryReopen(current, Later + Later);

        Assert.Null(recovery.Fault);
        RocksDatabase? reopened = current.TryAcquire();
        Assert.NotNull(reopened);
        Assert.All(Enumerable.Range(0, 50), i => Assert.True(Holds(reopened, $"key{i}")));
        reopened.Dispose();
        await current.EmptyAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_log_that_the_disk_lost_after_a_failed_sync_is_restored_from_memory(bool isReadable)
    {
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        Write(database, "key");
        CurrentDatabase current = new(database);
        DatabaseRecovery recovery = Failed(new(
            folder.Reopen, () => RocksDatabase.OpenReadOnly(folder.Database),
            new LogCopies(folder.Database), _metrics, () => long.MaxValue, () => { }, NullLogger.Instance));
        string log = _folder.NewestLog();
        File.WriteAllBytes(log, new byte[new FileInfo(log).Length]);
        if (!isReadable)
        {
            File.Delete(log);
            File.CreateSymbolicLink(log, "/proc/self/mem"); // a read of its first byte fails with EIO
        }

        recovery.TryReopen(current, Later);

        Assert.Null(recovery.Fault);
        RocksDatabase? reopened = current.TryAcquire();
        Assert.NotNull(reopened);
        Assert.True(Holds(reopened, "key"));
        reopened.Dispose();
        await current.EmptyAsync();
    }

    [Fact]
    public async Task While_it_cannot_be_opened_for_writes_it_is_for_reads()
    {
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        using DataDirectory held = folder;
        Write(database, "key");
        CurrentDatabase current = new(database);
        bool mended = false;
        DatabaseRecovery recovery = Failed(new(
            () => mended ? folder.Reopen() : throw new RocksDbException("IO error: While appending to file: File too large"),
            () => RocksDatabase.OpenReadOnly(folder.Database), new LogCopies(folder.Database), _metrics, () => long.MaxValue,
            () => { }, NullLogger.Instance));

        recovery.TryReopen(current, Later);

        RocksDatabase? forReads = current.TryAcquire();
        Assert.NotNull(forReads);
        Assert.True(Holds(forReads, "key"));
        Assert.Throws<RocksDbException>(() => Write(forReads, "other"));
        forReads.Dispose();
        Assert.NotNull(recovery.Fault);

        mended = true;
        recovery.TryReopen(current, Later + Later);

        Assert.Null(recovery.Fault);
        RocksDatabase? reopened = current.TryAcquire();
        Assert.NotNull(reopened);
        Write(reopened, "other");
        reopened.Dispose();
        await current.EmptyAsync();
    }

    private static DatabaseRecovery Failed(DatabaseRecovery recovery)
    {
        recovery.Failed(new RocksDbException("IO error: While fsync: Input/output error"), TimeSpan.Zero);
        return recovery;
    }

    private static void Write(RocksDatabase database, string key)
    {
        using WriteBatch batch = new();
        batch.Put(new EntryKey(Encoding.UTF8.GetBytes(key), new byte[EntryKey.DigestBytes]), EntryHeader.For(0, 0), new ReadOnlySequence<byte>(new byte[300]));
        database.Write(batch, sync: true);
    }

    private static bool Holds(RocksDatabase database, string key)
    {
        using PinnedEntry entry = database.Get(new EntryKey(Encoding.UTF8.GetBytes(key), new byte[EntryKey.DigestBytes]));
        return !entry.Bytes.IsEmpty;
    }
}

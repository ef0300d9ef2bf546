using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Holdfast.Embedded.Backup;
using Holdfast.Embedded.RocksDb;
using Holdfast.Embedded.Expiry;
using Holdfast.Embedded.Files;
using Holdfast.Embedded.Commit;
using Holdfast.Sessions;
using Microsoft.Extensions.Logging;

namespace Holdfast.Embedded;

/// <summary>
/// Stores sessions in a RocksDB database on this machine. One thread performs all writes. A cache keeps values that are read often.
/// </summary>
public sealed class EmbeddedSessionStore : ISessionStore
{
    /// <summary>Values from this size on use pooled arrays and are not cached, because .NET frees large arrays late.</summary>
    private const int PooledBytesMin = 80 * 1024;

    // How long a read waits for a database that is being reopened; MediaWiki gives up after 3 s.
    private static readonly TimeSpan ReopenWait = TimeSpan.FromSeconds(2);

    private const string Reopening = "the database is being reopened";
    private const long NotCached = -1; // no version of the cache

    // A key that no request can name: a request's key is valid UTF-8.
    private static readonly SessionKey ReadinessKey = new((byte[])[0xFF, 0x00]);

    private readonly DataDirectory _directory;
    private readonly CurrentDatabase _current;
    private readonly ValueCache _cache;
    private readonly BlockingCollection<WriteRequest> _queue;
    private readonly DiskSpaceMonitor _space;
    private readonly CommitThread _commitThread;
    private readonly WalSyncer? _syncer;
    private readonly ExpiryThread _expiry;
    private readonly StoreMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _minFreeBytes;
    private bool _disposed;

    private EmbeddedSessionStore(
        DataDirectory folder, RocksDatabase database, EmbeddedStoreOptions options, TimeProvider time, ILogger logger, IMeterFactory? meters)
    {
        _directory = folder;
        _time = time;
        _logger = logger;
        _current = new CurrentDatabase(database);
        _cache = new ValueCache(options.CacheBytes);
        _queue = new BlockingCollection<WriteRequest>(options.MaxQueuedWrites);
        _space = new DiskSpaceMonitor(options.MinFreeBytes);
        _minFreeBytes = options.MinFreeBytes;
        _metrics = new StoreMetrics(meters, () => FreeBytes, () => SizeBytes, Property);
        DatabaseRecovery recovery = new(
            folder.Reopen, () => RocksDatabase.OpenReadOnly(folder.Database), new LogCopies(folder.Database), _metrics, () => FreeBytes,
            _cache.Clear, logger);
        if (folder.OutOfSpace is { } error)
        {
            recovery.Failed(error, now: TimeSpan.Zero); // the commit thread reopens the database when there is space
        }

        bool sync = options.Durability == Durability.Sync;
        _commitThread = new CommitThread(_current, recovery, _cache, _queue, _space, folder.Reserve, () => FreeBytes, _metrics, time, logger, sync);
        if (!sync)
        {
            _syncer = new WalSyncer(_current, recovery, options.RelaxedSyncInterval, _metrics, time);
            _syncer.Start();
        }

        SpaceReclaimer reclaimer = new(_current, recovery, _space, folder.Reserve, folder.Clock, () => FreeBytes, time, logger);
        _expiry = new ExpiryThread(folder.Clock, reclaimer, logger);
        _expiry.Start();
        _commitThread.Start();
    }

    /// <summary>Opens the store in <see cref="EmbeddedStoreOptions.Path"/>, or makes one in an absent or empty folder.</summary>
    /// <param name="options">The configuration of the store.</param>
    /// <param name="timeProvider">The clock for the expiry of sessions.</param>
    /// <param name="logger">Gets changes of the store's state, but never a key or a value.</param>
    /// <param name="meters">Creates the meter. If null, the store creates one.</param>
    /// <exception cref="StoreOpenException">The folder cannot be used as it is; its data was not changed.</exception>
    public static EmbeddedSessionStore Open(
        EmbeddedStoreOptions options, TimeProvider timeProvider, ILogger<EmbeddedSessionStore> logger, IMeterFactory? meters = null)
    {
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(options.Path, timeProvider, logger);
        try
        {
            StoreBackup.RemoveLeftovers(folder.Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.LeftoversRemain(logger, error.Message); // sessions can be served all the same
        }

        try
        {
            return new EmbeddedSessionStore(folder, database, options, timeProvider, logger, meters);
        }
        catch
        {
            database.Dispose();
            folder.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ValueCacheShard shard = _cache.ShardOf(key);
        if (shard.Find(key, out long version) is { } cached)
        {
            long nowMs = NowMs();
            return new ValueTask<ReadResult>(cached.Header.IsExpired(nowMs)
                ? ReadResult.NotFound
                : ReadResult.Found(StoredSessionValue.On(cached.Value, cached.Value.Length, isPooled: false, cached.Header.SecondsLeft(nowMs))));
        }

        using RocksDatabase? database = _current.TryAcquire();
        return database is null
            ? GetWhenReopenedAsync(key, cancellationToken)
            : new ValueTask<ReadResult>(Read(database, key, shard, version));
    }

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        Enqueue(new WriteRequest(WriteKind.Set, key, value, ttl), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        Enqueue(new WriteRequest(WriteKind.SetIfAbsent, key, value, ttl), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken)
    {
        // Most renewals write nothing. They cost a read, and never wait for the disk.
        ReadResult read = await GetAsync(key, cancellationToken);
        using (SessionValue? value = read.Value)
        {
            if (value is null)
            {
                return read.Status == StoreStatus.NotFound ? WriteResult.NotFound : WriteResult.Unavailable(read.Reason!);
            }

            if (ttl.IsMetBy(value.TtlSecondsLeft))
            {
                return WriteResult.Ok;
            }
        }

        return await Enqueue(new WriteRequest(WriteKind.Touch, key, Ttl: ttl), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<WriteResult> RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl, CancellationToken cancellationToken) =>
        ttl.IsMetBy(served.TtlSecondsLeft)
            ? new ValueTask<WriteResult>(WriteResult.Ok)
            : Enqueue(new WriteRequest(WriteKind.Renew, key, new ReadOnlySequence<byte>(served.Copy().ToArray()), ttl), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        Enqueue(new WriteRequest(WriteKind.SetIfPresent, key, value, ttl), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeleteIfPresentAsync(SessionKey key, CancellationToken cancellationToken) =>
        Enqueue(new WriteRequest(WriteKind.DeleteIfPresent, key), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) =>
        Enqueue(new WriteRequest(WriteKind.Delete, key), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        string? writeProblem = _commitThread.IsFailing ? "the log cannot be written" : _space.RefusesValues ? "too little free space" : null;
        return new(FindReadProblem() is { } readProblem ? StoreHealth.Unhealthy(writeProblem ?? readProblem)
            : writeProblem is null ? StoreHealth.Healthy : StoreHealth.Degraded(writeProblem));
    }

    /// <summary>Free bytes on the filesystem of the data.</summary>
    public long FreeBytes => DiskSpace.FreeBytes(_directory.Path);

    /// <summary>Size of the filesystem of the data, without the space that is reserved for root.</summary>
    public long SizeBytes => DiskSpace.SizeBytes(_directory.Path);

    /// <summary>Copies the running store to <paramref name="directory"/>, as of one moment, while it goes on serving. Run one backup at a time.</summary>
    /// <param name="directory">Absent or empty.</param>
    /// <param name="progress">Gets the number of bytes copied.</param>
    /// <param name="cancellationToken">Stops the backup and removes the copied files.</param>
    /// <exception cref="IOException">The copy failed, or the folder is not empty.</exception>
    public Task BackupAsync(string directory, IProgress<BackupProgress> progress, CancellationToken cancellationToken) =>
        StoreBackup.WriteAsync(_current, _directory.Path, _minFreeBytes, directory, progress, cancellationToken);

    /// <summary>Finishes the writes that wait, puts the log on disk and closes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        await _expiry.StopAsync();
        _expiry.Dispose();
        await _commitThread.StopAsync();
        _syncer?.Dispose();
        _commitThread.Dispose();
        using (RocksDatabase? database = _current.TryAcquire())
        {
            try
            {
                database?.SyncLog();
            }
            catch (RocksDbException error)
            {
                Log.SyncFailed(_logger, error.SafeMessage);
            }
        }

        await _current.EmptyAsync();
        _directory.Dispose();
    }

    /// <summary>Rewrites all files now. Only for tests of compaction.</summary>
    internal void CompactAll()
    {
        using RocksDatabase? database = _current.TryAcquire();
        database!.CompactAll();
    }

    /// <summary>Reads a key that never exists. Returns null if the database answers, or else the reason for the failure.</summary>
    private string? FindReadProblem()
    {
        using RocksDatabase? database = _current.TryAcquire();
        if (database is null)
        {
            return Reopening;
        }

        ReadResult answer = Read(database, ReadinessKey, _cache.ShardOf(ReadinessKey), NotCached);
        return answer.Status == StoreStatus.NotFound ? null : answer.Reason ?? "unexpected answer";
    }

    private long NowMs() => _time.GetUtcNow().ToUnixTimeMilliseconds();

    internal long Property(string name)
    {
        using RocksDatabase? database = _current.TryAcquire();
        return database?.Property(name) ?? 0;
    }

    private ValueTask<WriteResult> Enqueue(WriteRequest request, CancellationToken cancellationToken)
    {
        Task<WriteResult> task = request.Begin(cancellationToken);
        try
        {
            if (!_queue.TryAdd(request))
            {
                request.Refuse(WriteResult.Unavailable("too many writes wait for the disk"));
            }
        }
        catch (InvalidOperationException)
        {
            request.Refuse(WriteResult.Unavailable("the store is closing"));
        }

        return new ValueTask<WriteResult>(task);
    }

    private async ValueTask<ReadResult> GetWhenReopenedAsync(SessionKey key, CancellationToken cancellationToken)
    {
        await _current.WhenFilled.WaitAsync(ReopenWait, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        using RocksDatabase? database = _current.TryAcquire();
        return database is null ? ReadResult.Unavailable(Reopening) : Read(database, key, _cache.ShardOf(key), NotCached);
    }

    private ReadResult Read(RocksDatabase database, SessionKey id, ValueCacheShard shard, long version)
    {
        try
        {
            EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes]);
            using PinnedEntry pinned = database.Get(key);
            ReadOnlySpan<byte> entry = pinned.Bytes;
            if (entry.IsEmpty)
            {
                return ReadResult.NotFound;
            }

            EntryHeader header = EntryHeader.Read(entry);
            int length = EntryKey.ValueLength(entry);
            bool isPooled = length >= PooledBytesMin;
            byte[] value = isPooled ? ArrayPool<byte>.Shared.Rent(length) : GC.AllocateUninitializedArray<byte>(length);
            key.Decrypt(entry, value.AsSpan(0, length));
            long nowMs = NowMs();
            ReadResult result = ReadResult.Found(StoredSessionValue.On(value, length, isPooled, header.SecondsLeft(nowMs)));
            if (header.IsExpired(nowMs))
            {
                result.Value!.Dispose();
                return ReadResult.NotFound;
            }

            if (!isPooled && _cache.IsReadAgain(id))
            {
                shard.AddIfUnchanged(new CacheEntry(new SessionKey(id.Utf8.ToArray()), value, header), version);
            }

            return result;
        }
        catch (RocksDbException error)
        {
            string reason = error.SafeMessage;
            Log.ReadFailed(_logger, reason);
            return ReadResult.Unavailable(reason);
        }
    }
}

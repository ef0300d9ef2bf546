using System.Diagnostics.Metrics;
using Holdfast.Engines.Embedded.Backup;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Expiry;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Engines.Features;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded;

/// <summary>
/// Stores sessions on this machine, in a journal and a RocksDB database. One thread performs all writes. A cache keeps values that are read often.
/// </summary>
public sealed class EmbeddedSessionStore : IEntryStore, IAsyncDisposable
{
    private readonly DataDirectory _directory;
    private readonly CurrentDatabase _current;
    private readonly EntryReader _reader;
    private readonly SnapshotReader _snapshots;
    private readonly ExpiredEntries _expired;
    private readonly RenewalTable _renewals;
    private readonly WriteQueue _queue;
    private readonly DiskSpaceMonitor _space;
    private readonly KnownAbsences _absences;
    private readonly QuickRenewals _quickRenewals;
    private readonly SessionLocks _locks;
    private readonly SlackKeeper _slack;
    private readonly CommitThread _commitThread;
    private readonly JournalSyncer? _syncer;
    private readonly SpaceReclaimer _reclaimer;
    private readonly ExpiryThread _expiry;
    private readonly SpentTables _spentTables;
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
        RestoredBackupTime = BackupTime.Read(folder.Path);
        _current = new CurrentDatabase(database);
        ValueCache cache = new(options.CacheBytes);
        RenewalNotes notes = new(folder.Path, logger);
        RenewalTable renewals = _renewals = new(options.RenewalBytes, notes);
        renewals.Open(NowMs);
        RecentWrites recent = folder.Journal.Recent;
        DiskPace pace = new(TimeProvider.System); // the disk takes real time, even if a test controls the clock for expiry
        (ReadOnlyMemory<byte> secret, ReadOnlyMemory<byte> previous) = OwnSecret.Choose(options, folder.Secret);
        ValueSecrets secrets = new(options.ValueSecrets);
        IdSeal? ids = secret.IsEmpty ? null : new IdSeal(secret, previous);
        _reader = new EntryReader(_current, recent, cache, renewals, pace, time, logger) { Ids = ids, Secrets = secrets };
        _snapshots = new SnapshotReader(_reader, recent, cache, renewals, logger);
        ExpiryTally tally = new(time.GetUtcNow().ToUnixTimeMilliseconds());
        KeyListing listing = new(_current, recent, renewals, ids, secrets, tally, time);
        _queue = new WriteQueue(options.MaxQueuedWrites);
        StoreBound bound = new(folder.Path, folder.Bound, TableBytes);
        _minFreeBytes = options.MinFreeBytesOn(SizeBytes);
        _space = new DiskSpaceMonitor(_minFreeBytes, bound);
        Room = new FreeSpace(folder.Path, _minFreeBytes, bound);
        _metrics = new StoreMetrics(meters, () => Room.ReadNearestLimit().FreeBytes, () => Room.ReadNearestLimit().SizeBytes, Property);
        DatabaseRecovery recovery = new(folder.Opener.Reopen, folder.Opener.OpenForReads, _metrics, () => FreeBytes, logger);
        if (folder.OutOfSpace is { } error)
        {
            recovery.Failed(error, now: TimeSpan.Zero); // the commit thread reopens the database when there is space
        }

        bool sync = options.Durability == Durability.Sync;
        _expired = new ExpiredEntries(this, _current, recent, renewals, folder.Clock, ids, tally);
        Traits = new() { KeepsExpired = true, KeepsOwners = true };
        State = new()
        {
            IsJustRestored = RestoredBackupTime is not null && !File.Exists(folder.Clock.Path), // each start writes that file
            RepairedCollections = folder.RepairedCollections,
            IsShortOfSpace = () => _space.IsShort,
            ExpiredKeys = () => tally.Total,
            FindsExpiredByCounting = true,
        };
        Capabilities = new()
        {
            Listing = listing,
            HighDatabases = listing,
            PageOwners = new PageOwners(listing, folder.Clock),
            KeyNames = new NameRewriter(_current, recent, ids, secrets, Enqueue),
            SealedExport = listing,
            ExpiredEntries = _expired,
            FreeSpace = Room,
        };
        _slack = new(this, slack: default, WriteAsync);
        _absences = new(folder.Opener.TombstoneEndMs ?? NowMs + Tombstone.OperatorLeadMs + Tombstone.RetentionMs, new(listing));
        _quickRenewals = new(cache, _absences, pace);
        _locks = new(SessionLocks.LostUntilMs(_reader.ReadBlocking(RecordFamilies.LockHorizon.Key), NowMs), sync);
        CommitBatch batch = new(_current, recent, cache, renewals, ids) { Absences = _absences, Locks = _locks, Secrets = secrets };
        _commitThread = new CommitThread(
            folder.Journal, _current, recovery, batch, renewals, _queue, _space, pace, folder.Reserve, () => FreeBytes, _metrics, time, logger, sync)
        {
            CompletesInline = options.CompletesOnWriter,
            Logouts = new(folder.Logouts, _current, recent),
        };
        if (Cipher.Fastest is PlatformCipher)
        {
            EmbeddedLog.SlowCipher(logger);
        }

        if (!sync)
        {
            _syncer = new JournalSyncer(folder.Journal, _current, recovery, options.RelaxedSyncInterval, _metrics, time);
            _syncer.Start();
        }

        HistoryRoom history = new(folder.Clock, () => Room.BytesForValues, TableBytes, () => Room.IsBoundNearer, logger);
        _reclaimer = new(folder, _current, recovery, _space, history, MergeAsync, time, logger);
        _expiry = new ExpiryThread(folder.Clock, _reclaimer, () => notes.Sync(NowMs), logger);
        _expiry.Start();
        _commitThread.Start();
        _spentTables = new(folder.Database, () => FreeBytes - _minFreeBytes);
        _spentTables.Start();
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
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(
            options.Path, timeProvider, logger, options.History, createsSecret: options.ListsByDefault && options.ListingSecret.IsEmpty,
            bound: options.MaxBytes > 0 ? options.MaxBytes : StoreBound.None, new(options.ValueSecrets, options.Passwords), options.Site);
        try
        {
            StoreBackup.RemoveLeftovers(folder.Path);
            new RepairSwap(folder.Path).Discard();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            EmbeddedLog.LeftoversRemain(logger, error.Message); // sessions can be served all the same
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
    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public Capabilities Capabilities { get; }

    public StoreTraits Traits { get; }

    public StoreState State { get; }

    /// <inheritdoc/>
    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) => _reader.ReadAsync(key, cancellationToken);

    ValueTask<Snapshot> IEntryStore.ReadManyAsync(IReadOnlyList<SessionKey> keys, WantsValue wantsValue, CancellationToken cancellationToken) =>
        _snapshots.ReadAsync(keys, wantsValue, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        _slack.CommitAsync(changes, cancellationToken);

    private ValueTask<WriteResult> WriteAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        long nowMs = NowMs;
        foreach (ref readonly Change change in changes.Span)
        {
            // Here a broken invariant fails one request. On the commit thread, it would end the process.
            change.CheckInvariants();
            Invariant.Check(change.Kind != ChangeKind.Renew || !change.AcceptsAbsence);
            if (_locks.FindWait(change, nowMs) is { } wait)
            {
                return new(wait);
            }
        }

        bool onlyRenews = false;
        if (!cancellationToken.IsCancellationRequested && _quickRenewals.TryApply(changes.Span, nowMs, out onlyRenews))
        {
            return new ValueTask<WriteResult>(WriteResult.Ok);
        }

        return Enqueue(new WriteRequest(changes) { OnlyRenews = onlyRenews }, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        string? writeProblem = _commitThread.IsFailing ? "writes to the disk fail"
            : _space.IsAtBound ? StoreBound.Reached
            : _space.IsShort ? "too little free space" : null;
        return new(_reader.FindProblem() is { } readProblem ? StoreHealth.Unhealthy(writeProblem ?? readProblem)
            : writeProblem is null ? StoreHealth.Healthy : StoreHealth.Degraded(writeProblem));
    }

    /// <summary>Free bytes on the filesystem of the data.</summary>
    public long FreeBytes => DiskSpace.FreeBytes(_directory.Path);

    /// <summary>Size of the filesystem of the data, without the space that is reserved for root.</summary>
    public long SizeBytes => DiskSpace.SizeBytes(_directory.Path);

    internal FreeSpace Room { get; }

    /// <inheritdoc cref="Journal.HasUnsyncedWrites"/>
    internal bool HasUnsyncedWrites => _directory.Journal.HasUnsyncedWrites;

    internal LogoutList Logouts => _directory.Logouts;

    /// <summary>True while a shortage of space is the only problem of writes, and still spares the existing keys.</summary>
    internal bool SparesExistingKeys => _space is { IsShort: true, RefusesValues: false } && !_commitThread.IsFailing;

    /// <inheritdoc cref="DiskSpaceMonitor.FurtherRefusals"/>
    internal string? FurtherRefusals => _space.FurtherRefusals;

    /// <inheritdoc cref="SpaceReclaimer.Contents"/>
    internal string? Contents => _reclaimer.Contents;

    /// <summary>When the backup was made from which this store was restored; null if it was not.</summary>
    internal DateTimeOffset? RestoredBackupTime { get; }

    /// <inheritdoc cref="DiskReserve.FindProblem"/>
    internal string? FindReserveProblem() => _directory.Reserve.FindProblem();

    /// <summary>Copies the running store to <paramref name="directory"/>, as of one moment, while it goes on serving. Run one backup at a time.</summary>
    /// <param name="directory">Absent or empty.</param>
    /// <param name="progress">Gets the number of bytes copied.</param>
    /// <param name="cancellationToken">Stops the backup and removes the copied files.</param>
    /// <exception cref="IOException">The copy failed, or the folder is not empty.</exception>
    public Task BackupAsync(string directory, Action<CopyProgress> progress, CancellationToken cancellationToken) =>
        StoreBackup.WriteAsync(() => EndGenerationAsync("a backup"), _current, _directory, _minFreeBytes, _time.GetUtcNow(), directory, progress, cancellationToken);

    /// <summary>
    /// Uses the time until <see cref="DisposeAsync"/> to make it and the next start short. The store goes on serving. A renewed entry
    /// whose exact end is not written by then has that end only in the <see cref="RenewalNotes"/>.
    /// </summary>
    /// <param name="drain">The time until the stop.</param>
    internal void PrepareToStop(TimeSpan drain) => _commitThread.PrepareToStop(drain);

    /// <summary>Lets the next start open the folder's own secret for listing with other passwords.</summary>
    /// <exception cref="IOException">The secret cannot be read.</exception>
    internal void ChangePasswords(IReadOnlyList<string> passwords) => _directory.ChangePasswords(passwords);

    /// <summary>Finishes the writes that wait, puts the log on disk and closes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        _metrics.Dispose();
        await _expiry.StopAsync();
        _expiry.Dispose();
        _spentTables.Dispose();
        await _commitThread.StopAsync();
        _syncer?.Dispose();
        _commitThread.Dispose();
        _expired.Dispose();
        try
        {
            _directory.Journal.Sync();
        }
        catch (Exception error) when (error.IsDiskError())
        {
            EmbeddedLog.SyncFailed(_logger, error.SafeReason());
        }

        try
        {
            _directory.Journal.Seal(_absences.LastTombstoneEndMs);
        }
        catch (Exception error) when (error.IsDiskError())
        {
            EmbeddedLog.NotSealed(_logger, error.SafeReason());
        }

        Logouts.Mark(_directory.Journal.Recent.Active.Number, isStopped: true);
        _renewals.Close();
        await _current.EmptyAsync();
        _directory.Dispose();
    }

    /// <summary>Gives RocksDB all of the journal.</summary>
    internal async Task MergeAsync()
    {
        await EndGenerationAsync("a merge");
        using RocksDatabase database = _current.TryAcquire() ?? throw new RocksDbException(CurrentDatabase.Reopening);
        _directory.Journal.MergePrevious(database);
    }

    /// <summary>For tests that need a table file for each merge.</summary>
    internal void HoldCompactions()
    {
        using RocksDatabase? database = _current.TryAcquire();
        database?.HoldCompactions();
    }

    internal long Property(string name)
    {
        using RocksDatabase? database = _current.TryAcquire();
        return database?.Property(name) ?? 0;
    }

    private long TableBytes() => Property("rocksdb.live-sst-files-size");

    /// <summary>Continues on the thread pool, because a merge follows.</summary>
    /// <exception cref="IOException">The store takes no writes now.</exception>
    private async Task EndGenerationAsync(string purpose)
    {
        WriteResult ended = _commitThread.IsFailing
            ? WriteResult.Unavailable("writes to the disk fail")
            : await Enqueue(new WriteRequest(default) { EndsGeneration = true }, CancellationToken.None).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (ended.Status != StoreStatus.Ok)
        {
            throw new IOException($"{_directory.Path}: {purpose} cannot begin now: {ended.Reason}.");
        }
    }

    private ValueTask<WriteResult> Enqueue(WriteRequest request, CancellationToken cancellationToken)
    {
        Task<WriteResult> task = request.Begin(cancellationToken);
        if (_queue.Add(request) is { } reason)
        {
            request.Refuse(WriteResult.Unavailable(reason));
        }

        return new ValueTask<WriteResult>(task);
    }
}

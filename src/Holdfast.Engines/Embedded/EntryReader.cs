using System.Buffers;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded;

/// <summary>Reads an entry from the cache, or else from the journal, or else from the database.</summary>
/// <remarks>
/// The caller may be a thread that many sockets share. So only what is small and quick is read on it. The rest goes to the thread pool.
/// </remarks>
internal sealed class EntryReader(
    CurrentDatabase current,
    RecentWrites recent,
    ValueCache cache,
    RenewalTable renewals,
    DiskPace pace,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>Values from this size on use pooled arrays and a read does not cache them, because .NET frees large arrays late.</summary>
    private const int PooledBytesMin = 80 * 1024;

    private const long NotCached = -1; // no version of the cache

    // How long a read waits for a database that is being reopened; MediaWiki gives up after 3 s.
    private static readonly TimeSpan ReopenWait = TimeSpan.FromSeconds(2);

    // A key that no request can name: it is neither UTF-8 nor of a database.
    private static readonly SessionKey ReadinessKey = new((byte[])[0xFE]);

    private readonly MemoryOdds _memoryOdds = new();

    /// <summary>Null if no ids are stored.</summary>
    public IdSeal? Ids { get; init; }

    public required ValueSecrets Secrets { get; init; }

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (cache.ShardOf(key).Find(key, out long version) is { } cached)
        {
            return new(StoredSessionValue.ResultOf(cached.State, cached.Value, cached.Value.Length, isPooled: false, NowMs));
        }

        bool mayWait = Thread.CurrentThread.IsThreadPoolThread;
        using RocksDatabase? database = current.TryAcquire();
        if (database is not null && Read(database, key, version, mayWait) is { } result)
        {
            return new(result);
        }

        return ReadOnPoolAsync(key, version, cancellationToken);
    }

    /// <summary>Reads a key that never exists. Returns null if the database answers, or else the reason for the failure.</summary>
    public string? FindProblem() =>
        ReadBlocking(ReadinessKey) is { Status: not StoreStatus.NotFound } answer ? answer.Reason ?? "unexpected answer" : null;

    /// <summary>Reads past the cache, on this thread, however long the disk takes.</summary>
    public EntryResult ReadBlocking(SessionKey key)
    {
        using RocksDatabase? database = current.TryAcquire();
        return database is null
            ? new EntryResult(StoreStatus.Unavailable, Reason: CurrentDatabase.Reopening)
            : Read(database, key, NotCached, mayWait: true)!.Value;
    }

    /// <summary>Moves to the thread pool, and waits for a database that is being reopened. Returns null if it still is.</summary>
    public async ValueTask<RocksDatabase?> AcquireOnPoolAsync(CancellationToken cancellationToken)
    {
        await current
            .WhenFilled.WaitAsync(ReopenWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        cancellationToken.ThrowIfCancellationRequested();
        return current.TryAcquire();
    }

    private async ValueTask<EntryResult> ReadOnPoolAsync(SessionKey key, long cacheVersion, CancellationToken cancellationToken)
    {
        using RocksDatabase? database = await AcquireOnPoolAsync(cancellationToken).ConfigureAwait(false);
        return database is null
            ? new EntryResult(StoreStatus.Unavailable, Reason: CurrentDatabase.Reopening)
            : Read(database, key, cacheVersion, mayWait: true)!.Value;
    }

    /// <summary>Returns null only for a read that would take long, and may not.</summary>
    private EntryResult? Read(RocksDatabase database, SessionKey id, long cacheVersion, bool mayWait)
    {
        EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes], Secrets);
        try
        {
            while (true)
            {
                long removals = renewals.Removals;
                if (!TryGet(database, key, mayWait, out PinnedEntry found))
                {
                    return null;
                }

                using PinnedEntry pinned = found;
                ReadOnlySpan<byte> entry = pinned.Bytes;
                if (!mayWait && entry.Length >= PooledBytesMin)
                {
                    return null;
                }

                if (entry.IsEmpty)
                {
                    return new EntryResult(StoreStatus.NotFound);
                }

                EntryState state = EntryState.Of(entry, renewals);
                if (state.Renewal is not null || renewals.Removals == removals)
                {
                    return Secrets.Lacks(state.Header.SecretMark) && !state.IsLive(NowMs)
                        ? new EntryResult(StoreStatus.NotFound) { Expired = state.ToExpired() }
                        : Open(key, id, entry, state, cacheVersion, NowMs);
                }
            }
        }
        catch (RocksDbException error)
        {
            EmbeddedLog.ReadFailed(logger, error.SafeMessage);
            return EntryResult.Failed(error.ToResult());
        }
    }

    private bool TryGet(RocksDatabase database, scoped EntryKey key, bool mayWait, out PinnedEntry entry)
    {
        if (recent.TryGet(key, out entry))
        {
            return true;
        }

        if (!mayWait && !pace.IsQuick)
        {
            return _memoryOdds.IsWorthTrying() && _memoryOdds.Note(database.TryGetFromMemory(key, out entry));
        }

        long began = pace.BeginRead();
        entry = database.Get(key);
        if (!entry.Bytes.IsEmpty)
        {
            pace.EndRead(began);
            FileReads.Note();
        }

        return true;
    }

    /// <summary>Call this for each live entry that a read finds. Returns true if the entry will get a name or a secret.</summary>
    public bool NoteRead(
        EntryKey key,
        SessionKey id,
        ReadOnlySpan<byte> entry,
        in EntryState state,
        ReadOnlyMemory<byte>? value = null
    ) =>
        (Ids is not null && Ids.NoteRead(id, key.Stored[^EntrySeal.NameBytes..], entry[state.Header.SealedId]))
        | key.NoteRead(id, state.Header, value);

    /// <summary>Decrypts an entry, and offers it to the cache.</summary>
    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public EntryResult Open(
        EntryKey key,
        SessionKey id,
        ReadOnlySpan<byte> entry,
        in EntryState state,
        long cacheVersion,
        long nowMs
    )
    {
        int length = EntryKey.ValueLength(entry);
        bool isPooled = length >= PooledBytesMin;
        byte[] value = isPooled ? ArrayPool<byte>.Shared.Rent(length) : GC.AllocateUninitializedArray<byte>(length);
        key.Decrypt(entry, value.AsSpan(0, length));
        EntryResult result = StoredSessionValue.ResultOf(state, value, length, isPooled, nowMs);

        // Such an entry stays out of the cache, so that a read from the cache need not look for its name or secret.
        if (
            result.Status == StoreStatus.Ok
            && !NoteRead(key, id, entry, state, value.AsMemory(0, length))
            && !isPooled
            && cache.IsReadAgain(id)
        )
        {
            cache.ShardOf(id).AddIfUnchanged(new CacheEntry(new SessionKey(id.Utf8.ToArray()), value, state), cacheVersion);
        }

        return result;
    }
}

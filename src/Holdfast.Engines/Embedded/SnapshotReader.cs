using System.Diagnostics.CodeAnalysis;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;

namespace Holdfast.Engines.Embedded;

/// <summary>Reads several entries at one moment. If any key is not cached, all keys are read from a snapshot.</summary>
/// <remarks>An expiry that a renewal has changed only in memory is that of the moment at which its key is read.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "A SemaphoreSlim without a wait handle owns nothing.")]
internal sealed class SnapshotReader(
    EntryReader reader,
    RecentWrites recent,
    ValueCache cache,
    RenewalTable renewals,
    ILogger logger
)
{
    /// <summary>Pages have stamps, and so need no common moment. To read so many one by one costs less than a change of threads.</summary>
    private const int FewPages = 4;

    /// <summary>A read of more bytes is a long one.</summary>
    private const long MaxShortBytes = 1024 * 1024;

    /// <summary>Long reads leave one thread of the pool to short reads, new connections and health checks.</summary>
    private readonly SemaphoreSlim _longReads = new(Math.Max(1, Environment.ProcessorCount - 1));

    public ValueTask<Snapshot> ReadAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (keys.Count <= FewPages && keys.All(static key => PageKey.IsOne(key.Utf8.Span)))
        {
            return Snapshot.ReadPiecemealAsync(keys, wantsValue, reader.ReadAsync, cancellationToken);
        }

        return ReadCache(keys, wantsValue) is { } cached ? new(cached) : ReadDatabaseAsync(keys, wantsValue, cancellationToken);
    }

    /// <summary>A write removes its key from the cache. So objects that a second look still finds were all current between both looks.</summary>
    private Snapshot? ReadCache(IReadOnlyList<SessionKey> keys, WantsValue wantsValue)
    {
        CacheEntry?[] found = new CacheEntry?[keys.Count];
        for (int look = 0; look < 2; look++)
        {
            for (int index = 0; index < found.Length; index++)
            {
                CacheEntry? cached = cache.ShardOf(keys[index]).Find(keys[index], out _);
                if (cached is null || !ReferenceEquals(cached, found[index] ??= cached))
                {
                    return null;
                }
            }
        }

        long nowMs = reader.NowMs;
        Entry?[] entries = new Entry?[found.Length];
        ExpiredEntry?[]? expired = null;
        for (int index = 0; index < found.Length; index++)
        {
            (_, byte[] value, EntryState state) = found[index]!;
            EntryResult read = StoredSessionValue.ResultOf(state, value, value.Length, isPooled: false, nowMs);
            entries[index] = read.Entry?.KeepValueIf(wantsValue, index);
            if (read.Expired is not null)
            {
                (expired ??= new ExpiredEntry?[found.Length])[index] = read.Expired;
            }
        }

        return new Snapshot(WriteResult.Ok, entries) { Expired = expired };
    }

    private async ValueTask<Snapshot> ReadDatabaseAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        using RocksDatabase? database = await reader.AcquireOnPoolAsync(cancellationToken).ConfigureAwait(false);
        if (database is null)
        {
            return Snapshot.Failed(WriteResult.Unavailable(CurrentDatabase.Reopening));
        }

        if (TryRead(database, keys, wantsValue, MaxShortBytes) is { } snapshot)
        {
            return snapshot;
        }

        await _longReads.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await Task.Yield(); // to the end of the pool's queue
            return TryRead(database, keys, wantsValue, long.MaxValue)!.Value;
        }
        finally
        {
            _longReads.Release();
        }
    }

    /// <summary>Returns null if the entries have more bytes than that.</summary>
    private Snapshot? TryRead(RocksDatabase database, IReadOnlyList<SessionKey> keys, WantsValue wantsValue, long maxBytes)
    {
        while (true)
        {
            int drops = database.Drops;
            Snapshot snapshot = new(WriteResult.Ok, new Entry?[keys.Count]) { Expired = new ExpiredEntry?[keys.Count] };
            try
            {
                if (!TryFill(snapshot, database, keys, wantsValue, maxBytes))
                {
                    snapshot.DisposeValues();
                    return null;
                }
            }
            catch (RocksDbException error)
            {
                snapshot.DisposeValues();
                EmbeddedLog.ReadFailed(logger, error.SafeMessage);
                return Snapshot.Failed(error.ToResult());
            }

            if (database.Drops == drops)
            {
                return snapshot;
            }

            snapshot.DisposeValues();
        }
    }

    private bool TryFill(
        Snapshot result,
        RocksDatabase database,
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        long maxBytes
    )
    {
        // Before the snapshot, so that the cache refuses a value that has been replaced since.
        long[] cacheVersions = new long[keys.Count];
        for (int index = 0; index < keys.Count; index++)
        {
            cache.ShardOf(keys[index]).Find(keys[index], out cacheVersions[index]);
        }

        using PinnedRenewals pinnedRenewals = renewals.Pin();
        using StoreSnapshot snapshot = recent.TakeSnapshot(database);
        (long nowMs, long bytes) = (reader.NowMs, 0);
        Span<byte> digest = stackalloc byte[EntryKey.DigestBytes];
        for (int index = 0; index < keys.Count; index++)
        {
            EntryKey key = new(keys[index].Utf8.Span, digest, reader.Secrets);
            using PinnedEntry pinned = snapshot.Get(key);
            if (pinned.Bytes.IsEmpty)
            {
                continue;
            }

            // A single key would only be read twice.
            if ((bytes += pinned.Bytes.Length) > maxBytes && keys.Count > 1)
            {
                return false;
            }

            long writeId = EntryKey.WriteIdOf(pinned.Bytes);
            EntryState state = new(EntryKey.HeaderOf(pinned.Bytes), writeId, pinnedRenewals.Find(writeId));
            if (!state.IsLive(nowMs))
            {
                result.Expired![index] = state.ToExpired();
            }
            else if (wantsValue(index, EntryKey.ValueLength(pinned.Bytes)))
            {
                result.Entries[index] = reader.Open(key, keys[index], pinned.Bytes, state, cacheVersions[index], nowMs).Entry;
            }
            else
            {
                reader.NoteRead(key, keys[index], pinned.Bytes, state);
                result.Entries[index] = new Entry(state.Kind, BytesValue.Omitted, state.EndsAtMs, state.Version)
                {
                    TtlSeconds = state.Header.TtlSeconds,
                    Slack = state.Slack,
                    Owners = state.Header.Owners,
                };
            }
        }

        return true;
    }
}

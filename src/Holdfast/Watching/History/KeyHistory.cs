using System.Security.Cryptography;
using System.Text;
using Holdfast.Observing;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;

namespace Holdfast.Watching.History;

/// <summary>
/// Stores records as entries of the service. A key has up to three: its last delete, its last expiry, and its last failed
/// request. Thread-safe.
/// </summary>
/// <remarks>
/// Writes get no record, which would double the cost of SET: an expired entry itself tells its expiry and TTL until it is
/// removed. A tombstone cannot be the record of a delete, because its expiry encodes its time, a second DEL replaces it, and
/// EXPIRE 0 leaves none. The record is a put without a condition in the same commit, so it causes no conflict.
/// </remarks>
/// <param name="retention"><c>sessions.history</c>.</param>
internal sealed class KeyHistory(IEntryStore store, TimeSpan retention, TimeProvider time, ILogger logger)
{
    public const int MaxQueued = 10_000;

    private const int MaxUnhashedKeyBytes = 128;
    private const int RecordsPerCommit = 100;

    /// <summary>Many records come from a storage that is slow already.</summary>
    private const int RecordsPerSecond = 1_000;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pauseAfterFailure = TimeSpan.FromSeconds(5);

    /// <summary>The puts that no request has taken along in its commit.</summary>
    private readonly Dictionary<SessionKey, Change> _queued = [];
    private readonly RecordStore _records = new(store);
    private readonly OnceAMinute _warning = new(time);
    private readonly OnceAMinute _damageWarning = new(time);

    public long RetentionMs { get; } = (long)retention.TotalMilliseconds;

    /// <summary>False if the store needs a round trip for each record.</summary>
    public bool AreLookupsCheap => store.Supports(Need.Snapshots);

    /// <summary>How many keys a background task may look up in a second.</summary>
    public int LookupsPerSecond => AreLookupsCheap ? 256 : 16;

    public Change PutOf(in SessionKey key, KeyRecord record) =>
        new(ChangeKind.Put, PlaceOf(key, record.Kind))
        {
            Value = new(record.Encode()),
            EndsAtMs = store.NowMs + RetentionMs,
            IsRecord = true,
        };

    /// <summary>Writes a record in the background.</summary>
    public void Add(in SessionKey key, KeyRecord record) => Add(PutOf(key, record));

    /// <inheritdoc cref="Add(in SessionKey, KeyRecord)"/>
    public void Add(Change put)
    {
        lock (_queued)
        {
            if (_queued.Count < (IsOfLogout(put) ? 2 * MaxQueued : MaxQueued) || _queued.ContainsKey(put.Key))
            {
                _queued[put.Key] = put with { IsRecord = false }; // it goes without the change that it describes
                return;
            }
        }

        if (_warning.TryTake())
        {
            logger.RecordsDropped(MaxQueued);
        }
    }

    /// <summary>Returns a record or null for each key. A rename counts as a delete, and a slow request as a failed one.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task<KeyRecord?[]> ReadAsync(IEnumerable<SessionKey> keys, RecordKind kind, CancellationToken cancellationToken)
    {
        if (kind != RecordKind.Deleted || !store.Traits.KeepsOwners)
        {
            return await ReadPlacesAsync(keys, kind, cancellationToken);
        }

        // The index of users knows a session only by its stored name, and so records its delete under that name.
        var both = keys.SelectMany(key =>
            (SessionKey[])[key, Databases.DatabaseOf(key.Utf8.Span) is null ? key : StoredName.KeyOf(key)]
        );
        return
        [
            .. (await ReadPlacesAsync(both, kind, cancellationToken)).Chunk(2).Select(pair => pair.MaxBy(record => record?.AtMs)),
        ];
    }

    private async Task<KeyRecord?[]> ReadPlacesAsync(
        IEnumerable<SessionKey> keys,
        RecordKind kind,
        CancellationToken cancellationToken
    )
    {
        SessionKey[] places = [.. keys.Select(key => PlaceOf(key, kind))];
        if (places.Length == 0 || (kind == RecordKind.Expired && store.Traits.ExpiresUnseen))
        {
            return new KeyRecord?[places.Length];
        }

        var records = Array.ConvertAll(places, FindQueued); // first, because a record moves from the queue to the store
        foreach (var (index, stored) in (await _records.ReadAsync(places, cancellationToken)).Index())
        {
            records[index] ??= stored.Bytes is null ? null : KeyRecord.Decode(stored.Bytes);
        }

        return records;
    }

    /// <summary>As <see cref="ReadAsync"/>, but treats a damaged record as missing.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public Task<KeyRecord?[]> ReadIntactAsync(
        IEnumerable<SessionKey> keys,
        RecordKind kind,
        CancellationToken cancellationToken
    ) => Damage.ReadAroundAsync([.. keys], some => ReadAsync(some, kind, cancellationToken), SkipDamaged);

    /// <summary>Returns the later of the delete and the expiry of each key, or null. It skips damaged records.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public async Task<KeyRecord?[]> ReadEndsAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        var deletes = await ReadIntactAsync(keys, RecordKind.Deleted, cancellationToken);
        var expiries = await ReadIntactAsync(keys, RecordKind.Expired, cancellationToken);
        return [.. deletes.Zip(expiries, (delete, expiry) => delete is null || expiry?.AtMs > delete.AtMs ? expiry : delete)];
    }

    /// <summary>Writes the queue each second, and once more when the service stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var takesWrites = true;
        while (!stopping.IsCancellationRequested)
        {
            takesWrites = await TryWriteQueuedAsync(stopping);
            await time.DelayToTickAsync(takesWrites ? s_pause : s_pauseAfterFailure, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (takesWrites)
        {
            using CancellationTokenSource late = new(s_pause, time);
            await TryWriteQueuedAsync(late.Token);
        }
    }

    /// <summary>After a failure, the records stay in the queue. The status reports a storage that takes no writes.</summary>
    public async Task<bool> TryWriteQueuedAsync(CancellationToken cancellationToken)
    {
        Change[] due;
        lock (_queued)
        {
            due = [.. _queued.Values.OrderBy(put => (!IsOfLogout(put), put.EndsAtMs)).Take(RecordsPerSecond)];
        }

        foreach (var puts in due.Chunk(RecordsPerCommit))
        {
            if (await _records.CommitAsync(puts, cancellationToken) is { Status: not StoreStatus.Ok })
            {
                return false;
            }

            lock (_queued)
            {
                foreach (var put in puts.Where(put => _queued[put.Key].Value.First.Equals(put.Value.First)))
                {
                    _queued.Remove(put.Key);
                }
            }
        }

        return true;
    }

    /// <summary>Without these records, other instances take a logout for a loss. So they go first, and have room of their own.</summary>
    private static bool IsOfLogout(Change put) =>
        (RecordKind)put.Key.Utf8.Span[RecordFamilies.History.Prefix.Length] is RecordKind.Deleted or RecordKind.Flushed;

    private KeyRecord? SkipDamaged()
    {
        if (_damageWarning.TryTake())
        {
            logger.RecordDamaged();
        }

        return null;
    }

    private KeyRecord? FindQueued(SessionKey place)
    {
        lock (_queued)
        {
            return _queued.TryGetValue(place, out var put) ? KeyRecord.Decode(put.Value.FirstSpan) : null;
        }
    }

    /// <summary>Kask's table stores keys as text, so it gets a hash. The other stores hash every key themselves.</summary>
    private SessionKey PlaceOf(in SessionKey key, RecordKind kind)
    {
        var place = kind switch
        {
            RecordKind.Renamed => RecordKind.Deleted,
            RecordKind.Slow => RecordKind.Failed,
            RecordKind.Deleted or RecordKind.Expired or RecordKind.Flushed or RecordKind.Failed or RecordKind.Served => kind,
        };
        var name =
            !store.Traits.StoresKeysAsText && key.Utf8.Length <= MaxUnhashedKeyBytes
                ? key.Utf8.Span
                : Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(key.Utf8.Span)));
        return RecordFamilies.History.KeyOf([(byte)place, .. name]);
    }
}

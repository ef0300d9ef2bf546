using System.Collections.Concurrent;
using Holdfast.Records;
using Holdfast.Sessions;

namespace Holdfast.Transactions.Logouts;

/// <summary>Keeps the final tombstones that a full disk has refused, and stores them when it has room. Thread-safe.</summary>
/// <remarks>PostgreSQL and Cassandra have no reserve. While a tombstone does not fit, a late write through another instance hardly does.</remarks>
internal sealed class UnsavedTombstones(IEntryStore store)
{
    private const int MaxCount = 100_000;
    private const int PerCommit = 100;

    private readonly RecordStore _records = new(store);
    private readonly ConcurrentDictionary<SessionKey, long> _expiriesMs = [];

    public void Add(SessionKey tombstone, long expiresAtMs)
    {
        if (_expiriesMs.Count < MaxCount)
        {
            _expiriesMs[tombstone] = expiresAtMs;
        }
    }

    /// <summary>Returns null if there is none.</summary>
    public Tombstone? Find(SessionKey tombstone) =>
        _expiriesMs.TryGetValue(tombstone, out var expiresAtMs) && expiresAtMs > store.NowMs ? new(TombstoneKind.Final) : null;

    public void Remove(SessionKey tombstone) => _expiriesMs.TryRemove(tombstone, out _);

    /// <summary>After a failure, the rest stays for the next call.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        Forget(_expiriesMs.Where(pair => pair.Value <= store.NowMs));
        if (await SaveAsync(PerCommit, cancellationToken) == StoreStatus.OutOfSpace)
        {
            await SaveAsync(perCommit: 1, cancellationToken); // takes the gaps into which a late write would fit
        }
    }

    private async Task<StoreStatus> SaveAsync(int perCommit, CancellationToken cancellationToken)
    {
        foreach (var due in _expiriesMs.Chunk(perCommit))
        {
            var puts = Array.ConvertAll(due, pair => Tombstones.FinalPutOf(pair.Key, new(TombstoneKind.Final), pair.Value));
            var result = await _records.CommitAsync(puts, cancellationToken);
            if (result.Status != StoreStatus.Ok)
            {
                return result.Status;
            }

            Forget(due);
        }

        return StoreStatus.Ok;
    }

    /// <summary>The tombstone of a later logout stays.</summary>
    private void Forget(IEnumerable<KeyValuePair<SessionKey, long>> tombstones)
    {
        foreach (var tombstone in tombstones)
        {
            _expiriesMs.TryRemove(tombstone);
        }
    }
}

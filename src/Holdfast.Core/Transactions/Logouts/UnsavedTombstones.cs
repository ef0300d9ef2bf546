using System.Collections.Concurrent;
using Holdfast.Records;
using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>Keeps the final tombstones that a full disk has refused, and stores them when it has room. Thread-safe.</summary>
/// <remarks>PostgreSQL and Cassandra have no reserve. While a tombstone does not fit, a late write through another instance hardly does.</remarks>
public sealed class UnsavedTombstones(IEntryStore store)
{
    private const int MaxCount = 100_000;
    private const int PerCommit = 100;

    private readonly RecordStore _records = new(store);
    private readonly ConcurrentDictionary<SessionKey, Unsaved> _byKey = [];

    /// <param name="session">Only borrowed.</param>
    public void Add(SessionKey session, long expiresAtMs)
    {
        if (_byKey.Count < MaxCount)
        {
            _byKey[Tombstones.FinalKeyOf(session)] = new(new(session.Utf8.ToArray()), expiresAtMs);
        }
    }

    /// <summary>Returns null if there is none.</summary>
    public Tombstone? Find(SessionKey tombstone) =>
        _byKey.TryGetValue(tombstone, out var unsaved) && unsaved.ExpiresAtMs > store.NowMs ? new(TombstoneKind.Final) : null;

    public void Remove(SessionKey tombstone) => _byKey.TryRemove(tombstone, out _);

    /// <summary>After a failure, the rest stays for the next call.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        Forget(_byKey.Where(pair => pair.Value.ExpiresAtMs <= store.NowMs));
        if (await SaveAsync(PerCommit, cancellationToken) == StoreStatus.OutOfSpace)
        {
            await SaveAsync(perCommit: 1, cancellationToken); // takes the gaps into which a late write would fit
        }
    }

    /// <summary>A creation ends a tombstone, and can come through any instance. So a tombstone is stored only while its key is missing.</summary>
    private async Task<StoreStatus> SaveAsync(int perCommit, CancellationToken cancellationToken)
    {
        foreach (var due in _byKey.Chunk(perCommit))
        {
            var sessions = Array.ConvertAll(due, pair => pair.Value.Session);
            var read = await _records.ReadEntriesAsync(sessions, withValues: false, cancellationToken);
            var result = read.Result;
            if (result.Status == StoreStatus.Ok)
            {
                Change[] changes = [.. due.Where((_, index) => read.Entries[index] is null).SelectMany(ListChanges)];
                result = changes is [] ? result : await _records.CommitAsync(changes, cancellationToken);
            }

            if (result.Status != StoreStatus.Ok)
            {
                return result.Status;
            }

            Forget(due);
        }

        return StoreStatus.Ok;
    }

    private IEnumerable<Change> ListChanges(KeyValuePair<SessionKey, Unsaved> due)
    {
        yield return Tombstones.FinalPutOf(due.Key, new(TombstoneKind.Final), due.Value.ExpiresAtMs);
        if (store.Supports(Need.MultiKeyCommits))
        {
            yield return new(ChangeKind.Check, due.Value.Session, Condition.Absent);
        }
    }

    /// <summary>The tombstone of a later logout stays.</summary>
    private void Forget(IEnumerable<KeyValuePair<SessionKey, Unsaved>> tombstones)
    {
        foreach (var tombstone in tombstones)
        {
            _byKey.TryRemove(tombstone);
        }
    }

    private sealed record Unsaved(SessionKey Session, long ExpiresAtMs);
}

using Holdfast.Engines.Embedded.Clock;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Expiry;

/// <summary>Removes expired entries for their key events. There is no index by expiry, so a search walks over all headers.</summary>
/// <param name="ids">Null if no ids are stored.</param>
internal sealed class ExpiredEntries(
    IEntryStore store,
    CurrentDatabase current,
    RecentWrites recent,
    RenewalTable renewals,
    ExpiryClock clock,
    IdSeal? ids,
    ExpiryTally tally
) : IExpiredEntries, IDisposable
{
    private const int EntriesPerStep = 20_000;
    private const int KeysPerStep = 500;

    private static readonly TimeSpan s_retention = TimeSpan.FromMinutes(5);

    /// <summary>A commit does not tell whether it has removed an expired entry. So only one caller at a time looks and removes.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Where the running search has yet to begin or to go on, the next place on top.</summary>
    private Stack<(int Database, long Position)> _search = [];

    public bool IsClockConfirmed => clock.IsConfirmed;

    public void KeepExpired(bool keeps) => clock.Retention = keeps ? s_retention : TimeSpan.Zero;

    public async ValueTask<ExpiredKeys> TakeAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        ExpiredKeys found = await ReadAsync(database => Find(database, keys), cancellationToken).ConfigureAwait(false);
        return await RemoveAsync(found, cancellationToken).ConfigureAwait(false) with { Unconfirmed = found.Unconfirmed };
    }

    public async ValueTask<ExpiredKeys> TakeListedAsync(CancellationToken cancellationToken)
    {
        ExpiredKeys found = ids is null ? ExpiredKeys.None : await ReadAsync(Search, cancellationToken).ConfigureAwait(false);
        return await RemoveAsync(found, cancellationToken).ConfigureAwait(false) with { HasMore = found.HasMore };
    }

    public void Dispose() => _turn.Dispose();

    private async Task<ExpiredKeys> RemoveAsync(ExpiredKeys candidates, CancellationToken cancellationToken)
    {
        if (candidates.Keys.Count == 0)
        {
            return candidates;
        }

        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ExpiredKeys found = await ReadAsync(database => Find(database, candidates.Keys), cancellationToken)
                .ConfigureAwait(false);

            // A commit for each key, because a client may have written one of them again.
            WriteResult[] results = await Task.WhenAll(found.Keys.Zip(found.Entries, DeleteAsync)).ConfigureAwait(false);
            return new(
                results.FirstOrDefault(result => result.Status is not (StoreStatus.Ok or StoreStatus.Exists), found.Result),
                [.. found.Keys.Where((_, index) => results[index].Status == StoreStatus.Ok)]
            )
            {
                Entries = [.. found.Entries.Where((_, index) => results[index].Status == StoreStatus.Ok)],
            };
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<WriteResult> DeleteAsync(SessionKey key, ExpiredEntry entry)
    {
        Change[] delete = [new(ChangeKind.Delete, key, Condition.Absent)];
        if (Databases.DatabaseOf(key.Utf8.Span) is not { } database)
        {
            return await store.CommitAsync(delete, CancellationToken.None).ConfigureAwait(false);
        }

        bool isRemoved = false;
        tally.BeginRemoval(database, entry.AtMs);
        try
        {
            WriteResult result = await store.CommitAsync(delete, CancellationToken.None).ConfigureAwait(false);
            isRemoved = result.Status == StoreStatus.Ok;
            return result;
        }
        finally
        {
            tally.EndRemoval(database, entry.AtMs, isRemoved);
        }
    }

    /// <summary>Runs on the thread pool, because it may need the disk.</summary>
    private Task<ExpiredKeys> ReadAsync(Func<RocksDatabase, ExpiredKeys> read, CancellationToken cancellationToken) =>
        Task.Run(
            () =>
            {
                using RocksDatabase? database = current.TryAcquire();
                try
                {
                    return database is null ? new(WriteResult.Unavailable(CurrentDatabase.Reopening), []) : read(database);
                }
                catch (RocksDbException error)
                {
                    return new ExpiredKeys(error.ToResult(), []);
                }
            },
            cancellationToken
        );

    private ExpiredKeys Find(RocksDatabase database, IReadOnlyList<SessionKey> keys)
    {
        (long nowMs, long certainMs) = (store.NowMs, clock.CertainMs());
        (List<SessionKey> expired, List<SessionKey> unconfirmed, List<ExpiredEntry> entries) = ([], [], []);
        Span<byte> digest = stackalloc byte[EntryKey.DigestBytes];
        foreach (SessionKey key in keys.Distinct())
        {
            using PinnedEntry entry = recent.Get(database, new EntryKey(key.Utf8.Span, digest));
            EntryState state = EntryState.Of(entry.Bytes, renewals);
            if (entry.Bytes.IsEmpty || state.IsLive(nowMs))
            {
                continue;
            }

            if (state.IsLive(certainMs))
            {
                unconfirmed.Add(key);
            }
            else
            {
                expired.Add(key);
                entries.Add(state.ToExpired());
            }
        }

        return new(WriteResult.Ok, expired) { Entries = entries, Unconfirmed = unconfirmed };
    }

    private ExpiredKeys Search(RocksDatabase database)
    {
        using StoreSnapshot snapshot = recent.TakeSnapshot(database);
        if (_search.Count == 0)
        {
            IEnumerable<int> databases = Enumerable.Range(0, Databases.Count).Concat(snapshot.FindHighDatabases());
            _search = new(databases.Reverse().Select(number => (number, 0L)));
        }

        // Taken first, so that a damaged entry does not hold up the other databases for ever.
        (int searched, long from) = _search.Pop();
        (KeyRange range, long certainMs) = (new(searched), clock.CertainMs());
        List<SessionKey> keys = [];
        int visited = 0;
        snapshot.Walk(range, from, Visit);
        return new(WriteResult.Ok, keys, HasMore: _search.Count > 0);

        bool Visit(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
        {
            if (++visited > EntriesPerStep || keys.Count == KeysPerStep)
            {
                _search.Push((searched, range.PositionOf(storedKey)));
                return false;
            }

            EntryState state = EntryState.Of(entry, renewals);
            if (!state.IsLive(certainMs) && ids!.Open(storedKey[range.PrefixBytes..], entry[state.Header.SealedId]) is { } id)
            {
                keys.Add(new SessionKey(id));
            }

            return true;
        }
    }
}

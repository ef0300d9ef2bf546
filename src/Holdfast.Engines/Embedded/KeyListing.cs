using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Expiry;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded;

/// <summary>Counts, lists and exports by walking over the headers of a database. One walk runs at a time, so that walks cannot crowd out reads.</summary>
/// <param name="ids">Null if no ids are stored.</param>
internal sealed class KeyListing(
    CurrentDatabase current,
    RecentWrites recent,
    RenewalTable renewals,
    IdSeal? ids,
    ValueSecrets secrets,
    ExpiryTally tally,
    TimeProvider time
) : IKeyListing, ISealedExport, IHighDatabases
{
    private readonly TaskScheduler _oneAtATime = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    private delegate bool Visit(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry, EntryState state);

    public bool CanList => ids is not null;

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        RunAsync(() => Count(database), cancellationToken);

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        RunAsync(() => List(new KeyRange(database), cursor, count), cancellationToken);

    public ValueTask<SealedPage> ExportAsync(int database, long cursor, CancellationToken cancellationToken) =>
        RunAsync(() => Export(new KeyRange(database), cursor), cancellationToken);

    public ValueTask<(WriteResult Result, IReadOnlyList<int> Databases)> FindHighAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<int> found = [];
        return RunAsync(() => (Read(snapshot => found = [.. snapshot.FindHighDatabases()]), found), cancellationToken);
    }

    public ValueTask<T> RunAsync<T>(Func<T> walk, CancellationToken cancellationToken) =>
        new(Task.Factory.StartNew(walk, cancellationToken, TaskCreationOptions.RunContinuationsAsynchronously, _oneAtATime));

    /// <summary>Keys are hashes, so the position at which the exact count ends tells which share of the database it has seen.</summary>
    private KeyCount Count(int database)
    {
        long keys = 0;
        long expiring = 0;
        long bytes = 0;
        long expired = 0;
        double share = 1;
        (long nowMs, long afterMs, long untilMs) = (time.GetUtcNow().ToUnixTimeMilliseconds(), 0, 0);
        KeyRange range = new(database);
        WriteResult result = Read(BeginCount, snapshot => snapshot.Walk(range, 0, Visit));
        tally.EndCount(result.Status == StoreStatus.Ok ? (long)(expired / share) : null);
        return new KeyCount(result, (long)(keys / share), (long)(expiring / share)) { Bytes = (long)(bytes / share) };

        StoreSnapshot BeginCount(RocksDatabase files)
        {
            (StoreSnapshot snapshot, afterMs, untilMs) = tally.BeginCount(database, nowMs, () => recent.TakeSnapshot(files));
            return snapshot;
        }

        bool Visit(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
        {
            EntryState state = EntryState.Of(entry, renewals);
            if (!state.IsLive(nowMs))
            {
                expired += state.EndsAtMs > afterMs && state.EndsAtMs <= untilMs ? 1 : 0;
                return true;
            }

            keys++;
            bytes += storedKey.Length + entry.Length;
            expiring += state.EndsAtMs == 0 ? 0 : 1;
            share = keys > KeyCount.ExactUpTo ? (range.PositionOf(storedKey) + 1.0) / KeyRange.Positions : 1;
            return keys <= KeyCount.ExactUpTo;
        }
    }

    private KeyPage List(KeyRange range, long cursor, int count)
    {
        KeyPageBuilder page = new(ids, secrets, count);
        return page.ToPage(
            Walk(range, cursor, (storedKey, entry, state) =>
                page.TryAdd(range.PositionOf(storedKey), storedKey, state.EndsAtMs, entry)
            )
        );
    }

    private SealedPage Export(KeyRange range, long cursor)
    {
        SealedPageBuilder page = new();
        return page.ToPage(
            Walk(range, cursor, (storedKey, entry, state) =>
                page.TryAdd(range.PositionOf(storedKey), storedKey[range.PrefixBytes..], state.EndsAtMs, entry)
            )
        );
    }

    /// <summary>Visits the live entries from a position on, until the visitor returns false.</summary>
    private WriteResult Walk(KeyRange range, long from, Visit visit)
    {
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        return Read(snapshot => snapshot.Walk(range, Math.Clamp(from, 0, KeyRange.Positions), VisitLive));

        bool VisitLive(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
        {
            EntryState state = EntryState.Of(entry, renewals);
            return !state.IsLive(nowMs) || visit(storedKey, entry, state);
        }
    }

    public WriteResult Read(Action<StoreSnapshot> read) => Read(recent.TakeSnapshot, read);

    private WriteResult Read(Func<RocksDatabase, StoreSnapshot> takeSnapshot, Action<StoreSnapshot> read)
    {
        using RocksDatabase? database = current.TryAcquire();
        if (database is null)
        {
            return WriteResult.Unavailable(CurrentDatabase.Reopening);
        }

        try
        {
            using StoreSnapshot snapshot = takeSnapshot(database);
            read(snapshot);
            return WriteResult.Ok;
        }
        catch (RocksDbException error)
        {
            return error.ToResult();
        }
    }
}

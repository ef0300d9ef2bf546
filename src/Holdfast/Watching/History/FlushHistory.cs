using Holdfast.Observing;
using Holdfast.Storage;

namespace Holdfast.Watching.History;

/// <summary>Knows the last flush of each database through any instance, and logs those through this one. Thread-safe.</summary>
internal sealed class FlushHistory(KeyHistory history, IEntryStore store, ILogger logger, int databaseCount)
{
    /// <summary>Each flush replaces this record too, so that the instances poll one entry for all databases.</summary>
    private static readonly SessionKey s_anyDatabase = new("any"u8.ToArray());

    private readonly KeyRecord?[] _last = new KeyRecord?[Databases.MaxCount];
    private volatile KeyRecord? _polled;
    private long _count;

    /// <summary>The flushes of clients through this instance.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Null if the database was not flushed within <c>sessions.history</c>.</summary>
    public KeyRecord? LastOf(int database) =>
        Volatile.Read(ref _last[database]) is { } flush && flush.AtMs > store.NowMs - history.RetentionMs ? flush : null;

    public List<FlushReport> Report() =>
        [
            .. from database in Enumerable.Range(0, databaseCount)
            let flush = LastOf(database)
            where flush is not null
            orderby flush.AtMs descending
            select new FlushReport(
                database,
                Wording.DateOf(flush.AtMs),
                flush.By,
                flush.Keys,
                Wording.Flush(database, flush, store.NowMs)
            ),
        ];

    /// <param name="flushes">The record of each database.</param>
    public List<Change> PutsOf(IDictionary<int, KeyRecord> flushes) =>
        [
            .. flushes.Where(HasEndedKeys).Select(flush => history.PutOf(KeyOf(flush.Key), flush.Value)),
            history.PutOf(s_anyDatabase, flushes.Values.First()),
        ];

    /// <inheritdoc cref="PutsOf"/>
    public void NoteCommitted(IDictionary<int, KeyRecord> flushes)
    {
        foreach (var (database, flush) in flushes.Where(HasEndedKeys))
        {
            Remember(database, flush);
        }

        // The operator's command has a log line of its own.
        if (flushes.Values.First().By is var by and not Origins.Operator)
        {
            var isAll = flushes.Count == databaseCount;
            var keys = Wording.Keys(flushes.Values.Aggregate((long?)0, (sum, flush) => sum + flush.Keys));
            var databases = isAll ? "all databases" : $"database {string.Join(" and ", flushes.Keys)}";
            Interlocked.Increment(ref _count);
            logger.Flushed(isAll ? "FLUSHALL" : "FLUSHDB", by, databases, keys);
        }
    }

    /// <summary>The operator has emptied a store that cannot flush in a commit.</summary>
    public void NoteTruncation()
    {
        KeyRecord truncation = new(RecordKind.Flushed, store.NowMs) { By = Origins.Operator };
        var flushes = Enumerable
            .Range(0, databaseCount)
            .Where(database => database == 0 || store.Supports(KeyOf(database), Need.Key))
            .ToDictionary(database => database, _ => truncation);
        PutsOf(flushes).ForEach(history.Add);
        NoteCommitted(flushes);
    }

    /// <summary>Learns of the flushes through other instances, and of those before the start.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (
            await history.ReadIntactAsync([s_anyDatabase], RecordKind.Flushed, cancellationToken) is not [{ } latest]
            || latest == _polled
        )
        {
            return;
        }

        // Cassandra needs a round trip for each record, so the reads of many databases overlap.
        var reads = Enumerable
            .Range(0, databaseCount)
            .Select(KeyOf)
            .Chunk(Databases.Count)
            .Select(keys => history.ReadIntactAsync(keys, RecordKind.Flushed, cancellationToken));
        foreach (var (database, flush) in (await Task.WhenAll(reads)).SelectMany(flushes => flushes).Index())
        {
            Remember(database, flush);
        }

        _polled = latest;
    }

    /// <summary>A second flush of an empty database must not hide the one that has ended the sessions.</summary>
    private static bool HasEndedKeys(KeyValuePair<int, KeyRecord> flush) => flush.Value.Keys != 0;

    private static SessionKey KeyOf(int database) => Databases.KeyOf(database, default);

    private void Remember(int database, KeyRecord? flush)
    {
        lock (_last)
        {
            _last[database] =
                flush?.AtMs > (_last[database]?.AtMs ?? 0) ? flush with { SeenAtMs = store.NowMs } : _last[database];
        }
    }
}

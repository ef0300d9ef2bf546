using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Counts, lists and flushes a database that lies wholly in the atomic table.</summary>
/// <param name="nowMs">The time by which entries end.</param>
internal sealed class AtomicDatabases(AtomicTable table, AtomicEntries entries, Func<long> nowMs) : ISlowListing
{
    /// <summary>A cursor is a token without so many of its low bits, because it must stay below 2^53.</summary>
    private const int DroppedBits = 13;

    private const int DeletesAtOnce = 16;

    public bool CanList => true;

    public async ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken)
    {
        try
        {
            (long keys, long expiring) = (0, 0);
            await foreach (List<RowHead> page in table.ReadAllAsync(cancellationToken))
            {
                List<RowHead> live = page.FindAll(row => row.IsLiveIn(database, nowMs()));
                keys += live.Count;
                expiring += live.Count(row => row.EndsAtMs != 0);
            }

            return new KeyCount(WriteResult.Ok, keys, expiring);
        }
        catch (ClusterFailedException failure)
        {
            return new KeyCount(failure.Result);
        }
    }

    /// <summary>A full page leaves its last position to the next one, so that no key comes twice.</summary>
    public async ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken)
    {
        try
        {
            long afterToken = unchecked((cursor << DroppedBits) + long.MinValue - (cursor == 0 ? 0 : 1));
            List<RowHead> page = await table.ReadPageAsync(afterToken, cancellationToken);
            long next = page.Count == AtomicTable.RowsPerPage ? PositionOf(page[^1]) : 0;
            IEnumerable<RowHead> listed = page.Where(row =>
                row.IsLiveIn(database, nowMs()) && (next == 0 || PositionOf(row) < next)
            );
            return new KeyPage(WriteResult.Ok, [.. listed.Select(row => (row.Key, row.Kind))], next);
        }
        catch (ClusterFailedException failure)
        {
            return new KeyPage(failure.Result, []);
        }
    }

    /// <summary>Deletes key by key. One that is written meanwhile may stay.</summary>
    /// <exception cref="ClusterFailedException">Some keys may be gone.</exception>
    public async Task FlushAsync(int database, CancellationToken cancellationToken)
    {
        await foreach (List<RowHead> page in table.ReadAllAsync(cancellationToken))
        {
            foreach (RowHead[] rows in page.Where(row => row.IsLiveIn(database, nowMs())).Chunk(DeletesAtOnce))
            {
                await Task.WhenAll(
                    rows.Select(row => entries.ApplyAsync(new Change(ChangeKind.Delete, row.Key), cancellationToken).AsTask())
                );
            }
        }
    }

    private static long PositionOf(RowHead row) => unchecked(row.Token - long.MinValue) >>> DroppedBits;
}

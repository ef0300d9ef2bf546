using System.Security.Cryptography;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>Turns the rows of sorted sets into those of deleted entries, for a downgrade to version 0.3.</summary>
/// <remarks>That version fails on such a row even after its expiry (<see cref="KindColumn"/>), and no command lists an expired key.</remarks>
internal sealed class SortedSetRemoval
{
    private const int RowsAtOnce = 16;

    private readonly CassandraStoreOptions _options;
    private readonly AtomicStatements _atomic;
    private readonly TimeProvider _time;

    public SortedSetRemoval(CassandraStoreOptions options, TimeProvider time)
    {
        // Version 0.3 would still fail in a data centre that has missed a removal.
        SessionStatements plain = new(options with { DeleteFallback = false });
        (_options, _atomic, _time, Probe) = (options, new(options, plain), time, plain.Get);
    }

    private enum Fate
    {
        /// <summary>A client has replaced or deleted it meanwhile.</summary>
        Gone,
        Removed,
        Kept,
    }

    /// <summary>For the options of the client.</summary>
    public CqlStatement Probe { get; }

    /// <summary>Those that the client must know.</summary>
    public IReadOnlyList<CqlStatement> Statements => [Probe, .. _atomic.All];

    /// <summary>Searches the whole atomic table. It can be repeated, and instances may serve meanwhile.</summary>
    /// <param name="deadline">The time for one row.</param>
    /// <param name="deletesLive">False to remove only expired sorted sets.</param>
    /// <exception cref="ClusterFailedException">Some rows may be done.</exception>
    public async Task<(int Removed, int Kept)> RunAsync(
        CqlCluster cluster,
        TimeSpan deadline,
        bool deletesLive,
        CancellationToken cancellationToken
    )
    {
        if (!await new PatternTable(cluster, _atomic, _options).ExistsAsync(cancellationToken))
        {
            return default;
        }

        AtomicTable table = new(cluster, _atomic, new EachQuorumReads(cluster, _time), deleteFallback: null, deadline, _time);
        (int removed, int kept) = (0, 0);
        await foreach (List<RowHead> page in table.ReadAllAsync(cancellationToken))
        {
            foreach (RowHead[] rows in page.Where(row => row.Kind == EntryKind.SortedSet).Chunk(RowsAtOnce))
            {
                Fate[] fates = await Task.WhenAll(
                    rows.Select(row => RemoveAsync(table, row.Key, deletesLive, cancellationToken))
                );
                removed += fates.Count(fate => fate == Fate.Removed);
                kept += fates.Count(fate => fate == Fate.Kept);
            }
        }

        return (removed, kept);
    }

    /// <summary>The row keeps the receipts of the instances, and still hides an older value in Kask's table.</summary>
    private async Task<Fate> RemoveAsync(AtomicTable table, SessionKey key, bool deletesLive, CancellationToken cancellationToken)
    {
        (long began, long version) = (_time.GetTimestamp(), BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))));
        while (true)
        {
            AtomicRow row = await table.ReadAsync(key, began, cancellationToken);
            if (row.Kind != EntryKind.SortedSet)
            {
                await table.ConfirmDeleteAsync(key, began, cancellationToken);
                return row.Version == version ? Fate.Removed : Fate.Gone;
            }

            if (!deletesLive && row.EntryAt(_time.GetUtcNow().ToUnixTimeMilliseconds()) is not null)
            {
                return Fate.Kept;
            }

            AtomicRow deleted = row.After(new Change(ChangeKind.Delete, key)) with { Version = version };
            if (await table.SwapAsync(key, row.Version, deleted, began, cancellationToken))
            {
                return Fate.Removed;
            }
        }
    }
}

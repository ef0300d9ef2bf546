using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>
/// Makes the owners' records of a repaired store fit its roots and pages. A lost or outdated record would leak pages, or let the sweeper
/// take those of a live collection. Only a client's key opens the pages, so each record also asks the server for a check.
/// </summary>
/// <param name="generations">The part of the journal that the repair has merged, the older one first.</param>
internal sealed class OwnerRepair(List<Generation> generations)
{
    /// <summary>No entry has this name, so the sweeper takes the pages.</summary>
    private static readonly byte[] s_noRoot = new byte[EntrySeal.NameBytes];

    private readonly Dictionary<string, long> _sequencesOfRoots = [];

    /// <summary>Call this for each row of the old table files.</summary>
    public void Note(Row row)
    {
        if (EntrySeal.CollectionOf(row.Value.Span) is not null)
        {
            _sequencesOfRoots[Convert.ToHexString(row.Key.Span)] = row.Sequence;
        }
    }

    public void Apply(RocksDatabase database, CancellationToken cancellationToken)
    {
        Dictionary<long, long> lastNumbers = [];
        Dictionary<long, long> sizes = [];
        List<(long Collection, byte[] Key)> found = [];
        database.ReadAll(Visit);

        // A compaction can set the sequence numbers of both names of a rename to 0. The old record then decides.
        Dictionary<long, PageOwner> owners = [];
        if (found.CountBy(root => root.Collection).Any(names => names.Value > 1))
        {
            OwnEntries.ReadOwners(database, (collection, owner) => owners[collection] = owner);
        }

        ILookup<long, byte[]> roots = found
            .OrderByDescending(root => OrderOf(root.Key))
            .ThenByDescending(root =>
                owners.GetValueOrDefault(root.Collection)?.Name.SequenceEqual(root.Key.AsSpan(^EntrySeal.NameBytes))
            )
            .ToLookup(root => root.Collection, root => root.Key);
        using WriteBatch batch = new();
        foreach ((long collection, long lastNumber) in lastNumbers)
        {
            // After a lost rename, the old name has a root too. Two keys must not share pages.
            roots[collection].Skip(1).ToList().ForEach(older => batch.Delete(older));
            byte[] root = roots[collection].FirstOrDefault(s_noRoot);
            Change put = new PageOwner(KeyRange.Of(root).Number, root[^EntrySeal.NameBytes..], lastNumber)
            {
                NeedsCheck = true,
                Bytes = sizes.GetValueOrDefault(collection),
            }.ToPut(collection);
            batch.Put(new EntryKey(put.Key.Utf8.Span, new byte[EntryKey.DigestBytes]), default, put.Value);
        }

        database.Write(batch);

        void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (EntrySeal.CollectionOf(entry) is { } rooted)
            {
                found.Add((rooted, key.ToArray()));
                lastNumbers.TryAdd(rooted, 0);
            }
            else if (
                KeyRange.Of(key).Database is null
                && PageKey.Parse(key[^EntrySeal.NameBytes..]) is (long collection, long number)
            )
            {
                lastNumbers[collection] = Math.Max(number, lastNumbers.GetValueOrDefault(collection));
                sizes[collection] = sizes.GetValueOrDefault(collection) + entry.Length;
            }
        }
    }

    /// <summary>A later write has a higher result.</summary>
    private (long Generation, long Sequence) OrderOf(byte[] key) =>
        generations.FindLast(generation => generation.Find(key, generation.Count) is not null) is { } last
            ? (last.Number, last.Find(key, last.Count)!.Sequence)
            : (-1, _sequencesOfRoots[Convert.ToHexString(key)]);
}

using System.Collections;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// Bloom filters of the final tombstones in the store. Each save of a session checks for one, and this saves that read of the database.
/// Only the commit thread adds to them, and every thread may ask.
/// </summary>
/// <remarks>
/// The tombstones of an earlier process are known only by their stored keys, which cost a hash for each check. So they have a filter of their
/// own, which is asked only until they have expired.
/// </remarks>
internal sealed class FinalTombstoneFilter(KeyListing listing)
{
    /// <summary>A store with more records than this is not searched, because a stop would have to wait for the search.</summary>
    private const int MostRecordsSearched = 2_000_000;

    private readonly Lock _beginning = new();

    /// <summary>Begins at the first check. Its result is null if the search has failed.</summary>
    private volatile Task<Filter?>? _earlier;
    private long _earlierEndMs;

    /// <summary>New tombstones go here. A filter cannot forget one key, so the two take turns.</summary>
    private volatile Filter? _current;
    private volatile Filter? _previous;

    /// <summary>Whether the change checks for a final tombstone that is known not to exist.</summary>
    public bool Satisfies(in Change change, long nowMs) =>
        change is { Kind: ChangeKind.Check, Condition: Condition.Absent }
        && RecordFamilies.FinalTombstone.Contains(change.Key)
        && change.Key.GetHashCode() is var hash
        && _current?.MayHave(hash) is not true
        && _previous?.MayHave(hash) is not true
        && !MayBeOfEarlierProcess(change.Key, nowMs);

    /// <summary>Call this for each put.</summary>
    public void Add(in Change put, long nowMs)
    {
        if (RecordFamilies.FinalTombstone.Contains(put.Key))
        {
            if (_current is null || !(_previous?.LastEndMs >= nowMs))
            {
                (_previous, _current) = (_current, new());
            }

            _current.Add(put.Key.GetHashCode(), put.EndsAtMs == 0 ? long.MaxValue : put.EndsAtMs);
        }
    }

    private static int HashOfStored(ReadOnlySpan<byte> storedKey) => BitConverter.ToInt32(storedKey[^sizeof(int)..]);

    private bool MayBeOfEarlierProcess(in SessionKey key, long nowMs)
    {
        if (_earlier is null)
        {
            BeginSearch(nowMs);
        }

        return nowMs <= _earlierEndMs
            && (
                _earlier is not { IsCompletedSuccessfully: true, Result: { } found }
                || (
                    nowMs <= found.LastEndMs
                    && found.MayHave(HashOfStored(new EntryKey(key.Utf8.Span, stackalloc byte[EntryKey.DigestBytes]).Stored))
                )
            );
    }

    private void BeginSearch(long nowMs)
    {
        lock (_beginning)
        {
            if (_earlier is null)
            {
                _earlierEndMs = nowMs + Tombstone.LongestFinalMs;
                _earlier = Task.Run(() => Search(nowMs));
            }
        }
    }

    /// <summary>A stored key does not show its family. So this takes each record that is as small as a final tombstone, and expires as soon.</summary>
    private Filter? Search(long nowMs)
    {
        var (found, records) = (new Filter(), 0);
        var result = listing.Read(snapshot => snapshot.Walk(new KeyRange(Database: null), fromPosition: 0, Visit));
        return result.Status == StoreStatus.Ok && records <= MostRecordsSearched ? found : null;

        bool Visit(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
        {
            var endsAtMs = EntryKey.HeaderOf(entry).ExpiresAtMs;
            if (
                EntrySeal.ValueLength(entry) <= Tombstone.MostFinalBytes
                && endsAtMs > nowMs
                && endsAtMs <= nowMs + (2 * Tombstone.LongestFinalMs)
            )
            {
                found.Add(HashOfStored(storedKey), endsAtMs);
            }

            return ++records <= MostRecordsSearched;
        }
    }

    private sealed class Filter
    {
        /// <summary>With a million tombstones, one check in 25 reads the database in vain.</summary>
        private const int Bits = 1 << 23;

        /// <summary>So few that they stay in the processor's cache. They answer most checks while there are only thousands of tombstones.</summary>
        private const int FirstBits = 1 << 16;

        private readonly BitArray _first = new(FirstBits);
        private readonly BitArray _bits = new(Bits);

        public long LastEndMs { get; private set; }

        public bool MayHave(int hash) =>
            _first[hash & (FirstBits - 1)] && _bits[hash & (Bits - 1)] && _bits[HashCode.Combine(hash) & (Bits - 1)];

        public void Add(int hash, long endsAtMs)
        {
            _first[hash & (FirstBits - 1)] = _bits[hash & (Bits - 1)] = _bits[HashCode.Combine(hash) & (Bits - 1)] = true;
            LastEndMs = Math.Max(LastEndMs, endsAtMs);
        }
    }
}

using System.Collections;
using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>
/// A Bloom filter of the final tombstones that this process has written. Each save of a session checks for one, and this saves that read of
/// the database. Only the commit thread uses this class.
/// </summary>
/// <remarks>The stored keys are hashes, so the tombstones of an earlier process cannot be found. The filter waits until they have expired.</remarks>
/// <param name="isNewStore">True if no earlier process has written to the store.</param>
internal sealed class FinalTombstoneFilter(bool isNewStore)
{
    /// <summary>With a million tombstones, one check in 25 reads the database in vain.</summary>
    private const int Bits = 1 << 23;

    private long? _completeFromMs = isNewStore ? 0 : null;

    /// <summary>New tombstones go here. A filter cannot forget one key, so the two take turns.</summary>
    private Part? _current;
    private Part? _previous;

    /// <summary>Whether the change checks for a final tombstone that is known not to exist.</summary>
    public bool Satisfies(in Change change, long nowMs)
    {
        _completeFromMs ??= nowMs + Tombstone.LongestFinalMs;
        return change is { Kind: ChangeKind.Check, Condition: Condition.Absent }
            && nowMs >= _completeFromMs
            && RecordFamilies.FinalTombstone.Contains(change.Key)
            && _current?.MayHave(change.Key) is not true
            && _previous?.MayHave(change.Key) is not true;
    }

    /// <summary>Call this for each put.</summary>
    public void Add(in Change put, long nowMs)
    {
        if (RecordFamilies.FinalTombstone.Contains(put.Key))
        {
            if (_current is null || !(_previous?.LastEndMs >= nowMs))
            {
                (_previous, _current) = (_current, new());
            }

            _current.Add(put.Key, put.EndsAtMs == 0 ? long.MaxValue : put.EndsAtMs);
        }
    }

    private sealed class Part
    {
        private readonly BitArray _bits = new(Bits);

        public long LastEndMs { get; private set; }

        public bool MayHave(in SessionKey key) => PlacesOf(key) is var (first, second) && _bits[first] && _bits[second];

        public void Add(in SessionKey key, long endsAtMs)
        {
            var (first, second) = PlacesOf(key);
            (_bits[first], _bits[second], LastEndMs) = (true, true, Math.Max(LastEndMs, endsAtMs));
        }

        private static (int First, int Second) PlacesOf(in SessionKey key)
        {
            var hash = key.GetHashCode();
            return (hash & (Bits - 1), HashCode.Combine(hash) & (Bits - 1));
        }
    }
}

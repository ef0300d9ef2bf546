using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Answers the usual guards of a commit without a read: that there is no later tombstone, no final tombstone, and no fence.</summary>
/// <remarks>
/// Only the commit thread changes it, and every thread may ask. That thread notes a write before readers can see it, so no answer is outdated.
/// </remarks>
/// <param name="lastTombstoneEndMs">No tombstone of an earlier process expires later.</param>
internal sealed class KnownAbsences(long lastTombstoneEndMs, FinalTombstoneFilter finalTombstones)
{
    private const int MaxFences = 16_384;

    /// <summary>The fences of proxies that have no entry. The record of <c>sessions end-all</c> is a fence for each save of a session.</summary>
    private readonly HashSet<SessionKey> _fences = [];

    private readonly Lock _fencesLock = new();
    private long _lastTombstoneEndMs = lastTombstoneEndMs;

    /// <summary>No tombstone expires later, so a write reads its key's tombstone only if a logout has overtaken it.</summary>
    public long LastTombstoneEndMs => Volatile.Read(ref _lastTombstoneEndMs);

    /// <summary>Whether the condition of a change is known to hold.</summary>
    public bool Satisfy(in Change change, long nowMs) =>
        change.Condition == Condition.Always
        || (change.IgnoresUpToMs > 0 && change.IgnoresUpToMs >= LastTombstoneEndMs)
        || finalTombstones.Satisfies(change, nowMs)
        || (IsCheckOfFence(change) && HasFence(change.Key));

    /// <summary>Notes that the key of a change has no entry.</summary>
    public void NoteAbsent(in Change change)
    {
        if (IsCheckOfFence(change))
        {
            lock (_fencesLock)
            {
                if (_fences.Count == MaxFences)
                {
                    _fences.Clear();
                }

                _fences.Add(new SessionKey(change.Key.Utf8.ToArray()));
            }
        }
    }

    /// <summary>Call this for each put.</summary>
    public void NotePut(in Change put, long nowMs)
    {
        if (Tombstone.IsKey(put.Key))
        {
            Volatile.Write(ref _lastTombstoneEndMs, Math.Max(_lastTombstoneEndMs, put.EndsAtMs));
        }
        else if (IsFence(put.Key))
        {
            lock (_fencesLock)
            {
                _fences.Remove(put.Key);
            }
        }

        finalTombstones.Add(put, nowMs);
    }

    /// <summary>Call this after a failed commit, which may have deleted a fence that is now back.</summary>
    public void ForgetFences()
    {
        lock (_fencesLock)
        {
            _fences.Clear();
        }
    }

    private static bool IsCheckOfFence(in Change change) =>
        change is { Kind: ChangeKind.Check, Condition: Condition.Absent } && IsFence(change.Key);

    private static bool IsFence(in SessionKey key) => Fence.IsKey(key) || RecordFamilies.EndedKeysIndex.Contains(key);

    private bool HasFence(in SessionKey key)
    {
        lock (_fencesLock)
        {
            return _fences.Contains(key);
        }
    }
}

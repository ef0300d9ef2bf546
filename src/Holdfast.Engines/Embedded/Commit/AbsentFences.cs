using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// The fences that have no entry. Each write from a proxy checks its <see cref="Fence"/>, and this saves that read of the database. The
/// record of <c>sessions end-all</c> is a fence for each save of a session. Only the commit thread uses this class.
/// </summary>
internal sealed class AbsentFences
{
    private const int MaxKeys = 16_384;

    private readonly HashSet<SessionKey> _keys = [];

    /// <summary>Whether the change checks a fence that is known to have no entry.</summary>
    public bool Satisfies(in Change change) => IsCheckOfFence(change) && _keys.Contains(change.Key);

    /// <summary>Notes that the key of a change has no entry.</summary>
    public void Add(in Change change)
    {
        if (IsCheckOfFence(change))
        {
            if (_keys.Count == MaxKeys)
            {
                Clear();
            }

            _keys.Add(new SessionKey(change.Key.Utf8.ToArray()));
        }
    }

    /// <summary>Call this for each write.</summary>
    public void Remove(SessionKey key)
    {
        if (IsFence(key))
        {
            _keys.Remove(key);
        }
    }

    public void Clear() => _keys.Clear();

    private static bool IsCheckOfFence(in Change change) =>
        change is { Kind: ChangeKind.Check, Condition: Condition.Absent } && IsFence(change.Key);

    private static bool IsFence(in SessionKey key) => Fence.IsKey(key) || RecordFamilies.EndedKeysIndex.Contains(key);
}

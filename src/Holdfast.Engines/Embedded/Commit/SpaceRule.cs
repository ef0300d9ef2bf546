using Holdfast.Storage;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Decides which changes a <see cref="Shortage"/> refuses. This class does no I/O.</summary>
/// <remarks>
/// Strangers can cause any number of new sessions, counters and tombstones, and can make their own sessions grow. All of these stop before a
/// logged-in user notices anything.
/// </remarks>
internal static class SpaceRule
{
    private const int MostShortLivedBytes = 128;
    private const long LongestShortTtlMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>Whether a value is as small and expires as soon as a lock, or the counter of a rate limit.</summary>
    public static bool IsShortLived(long valueBytes, long endsAtMs, long nowMs) =>
        valueBytes <= MostShortLivedBytes && endsAtMs != 0 && endsAtMs <= nowMs + LongestShortTtlMs;

    /// <summary>Returns the first stage of a shortage that refuses a put or a renewal.</summary>
    /// <param name="storedBytes">The size of the key's live value; null if the key is new.</param>
    public static Shortage FirstRefusal(in Change change, int? storedBytes, long nowMs)
    {
        bool isShortLived = IsShortLived(change.Value.Length, change.EndsAtMs, nowMs);
        bool isSpared = change.IsNeededByUser || IsBoundedRecord(change.Key);
        if (storedBytes is null)
        {
            return !isShortLived ? Shortage.NewKeys
                : isSpared ? Shortage.AllValues
                : Shortage.ShortLivedKeys;
        }

        bool grows = change.Kind == ChangeKind.Put && change.Value.Length > storedBytes;
        return grows && !isShortLived && !isSpared ? Shortage.Growth : Shortage.AllValues;
    }

    /// <summary>True for a record such as a proxy's receipt. The requests of clients do not multiply these, unlike tombstones.</summary>
    private static bool IsBoundedRecord(SessionKey key) =>
        RecordFamilies.Of(key) is { Fate: not RecordFate.FollowsCollection } family
        && family != RecordFamilies.Tombstone
        && family != RecordFamilies.FinalTombstone
        && family != RecordFamilies.History;
}

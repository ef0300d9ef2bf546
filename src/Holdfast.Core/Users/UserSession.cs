using Holdfast.Storage;

namespace Holdfast.Users;

/// <summary>A row of the index together with what the session's entry shows now. This class does no I/O.</summary>
public sealed class UserSession
{
    /// <summary>The session is live, and has this user.</summary>
    private UserSession(IndexedSession row, in Entry entry, long nowMs)
    {
        var ttlSeconds = entry.TtlSeconds > 0 ? entry.TtlSeconds : row.TtlSeconds;
        Row = row with { End = null, ExpiresAtMs = entry.EndsAtMs, TtlSeconds = ttlSeconds };
        LastUsedMs =
            entry.EndsAtMs == 0 || ttlSeconds == 0
                ? null
                : Math.Min(Math.Max(entry.EndsAtMs - (ttlSeconds * 1000L), StartedMs ?? 0), nowMs);
    }

    private UserSession(IndexedSession row, SessionEnd end) => Row = row with { End = row.End ?? end };

    /// <summary>It has an end exactly if the session is not live.</summary>
    public IndexedSession Row { get; }

    public bool IsLive => Row.End is null;

    /// <summary>True if its id has no entry. It may still come back through a late save.</summary>
    public bool IsMissing { get; private init; }

    /// <summary>The time of the login; null for a session that is older than its row.</summary>
    public long? StartedMs => Row.HasEnteredAtLogin ? Row.EnteredMs : null;

    /// <summary>The last save or renewal of a live session, as its expiry shows. Null if it has no TTL.</summary>
    public long? LastUsedMs { get; }

    /// <summary>For a store that keeps keys as text: whether its delete needs a timestamp in the future to be final.</summary>
    public bool NeedsLaterDelete { get; init; }

    public static UserSession Live(IndexedSession row, in Entry entry, long nowMs, bool needsLaterDelete) =>
        new(row, entry, nowMs) { NeedsLaterDelete = needsLaterDelete };

    /// <summary>For an id whose entry has another user, or none, and for an id with a later row.</summary>
    public static UserSession Replaced(IndexedSession row, bool hasOtherUser, long nowMs) =>
        new(row, new SessionEnd(hasOtherUser ? EndCause.NewLogin : EndCause.UserRemoved, nowMs, IsExact: false));

    /// <param name="expired">Null unless the store still knows when the entry has expired.</param>
    public static UserSession Missing(IndexedSession row, ExpiredEntry? expired, long nowMs)
    {
        SessionEnd end =
            expired is not null ? new(EndCause.Expiry, expired.AtMs)
            : row.ExpiresAtMs is > 0 and var expiry && expiry <= nowMs
                ? new(EndCause.Expiry, Math.Min(Math.Max(row.CoveredUntilMs, expiry), nowMs), IsExact: false)
            : new(EndCause.Unknown, nowMs, IsExact: false);
        return new(row, end) { IsMissing = true };
    }

    /// <summary>Those that a limit ends to make room for one more session, the least recently used first.</summary>
    public static IEnumerable<UserSession> BeyondLimit(IEnumerable<UserSession> others, int limit) =>
        others
            .Where(session => session.IsLive)
            .OrderBy(session => session.LastUsedMs ?? session.Row.EnteredMs)
            .SkipLast(limit - 1);
}

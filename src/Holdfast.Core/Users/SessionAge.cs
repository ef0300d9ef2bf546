namespace Holdfast.Users;

/// <summary>Decides which sessions of a user go back to a login before a given time. This class does no I/O.</summary>
/// <remarks>
/// A framework changes the id of a session by deleting it and saving a new one, which looks like a logout and a login. A thief's session
/// must not escape that way. So a session counts as old if it began when an old one was deleted.
/// </remarks>
public static class SessionAge
{
    /// <summary>A page can save the new session so long before or after it has deleted the old one.</summary>
    private const long SamePageMs = TimeSpan.MillisecondsPerMinute;

    /// <param name="rows">All rows of the user, the oldest first.</param>
    public static List<IndexedSession> FindOlder(IReadOnlyList<IndexedSession> rows, long beforeMs, long nowMs)
    {
        // The record may have lost the sessions from which the others descend.
        var knownFromMs =
            rows.Count(row => row.End is not null) >= UserRecord.MaxEndedRows ? nowMs : nowMs - Coverage.HistoryMs + SamePageMs;
        List<IndexedSession> old = [];
        foreach (var row in rows)
        {
            if (
                !row.HasEnteredAtLogin
                || row.EnteredMs < Math.Max(beforeMs, knownFromMs)
                || old.Exists(earlier => MayHaveReplaced(row, earlier))
            )
            {
                old.Add(row);
            }
        }

        return old;
    }

    private static bool MayHaveReplaced(IndexedSession row, IndexedSession earlier) =>
        earlier.End is { Cause: EndCause.Logout or EndCause.UserRemoved, IsExact: true } end
        && Math.Abs(row.EnteredMs - end.AtMs) <= SamePageMs;
}

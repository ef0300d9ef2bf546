using Holdfast.Observing;
using Holdfast.Transactions.Indexing;
using Holdfast.Users;
using Holdfast.Watching.Stories;
using static Holdfast.Watching.Wording;

namespace Holdfast.Admin;

/// <summary>The answer of <c>holdfast sessions why --user</c> from the index of users. This class does no I/O.</summary>
/// <param name="flush">The last flush of the application's database; null if none is known.</param>
/// <param name="bulkEnd"><inheritdoc cref="IndexHead" path="/param[@name='BulkEnd']"/></param>
internal sealed class UserStory(UserSessions found, Labels labels, KeyRecord? flush, BulkEnd bulkEnd)
{
    /// <summary>A login deletes the browser's old session within so long before or after it saves the new one.</summary>
    private const long SameLoginMs = 2_000;

    /// <summary>Those that were too old for the last end of older sessions.</summary>
    private List<IndexedSession> OlderRows =>
        field ??= SessionAge.FindOlder([.. found.Sessions.Select(session => session.Row)], bulkEnd.BeforeMs, bulkEnd.AtMs);

    /// <summary>Returns null if the answer has all sessions of the user.</summary>
    public static string? DescribeGap(UserSessions found) =>
        found.HasOverflowed
            ? $"This may be incomplete, because the user has had more than the {UserRecord.MaxRows} sessions that the index takes."
        : found.IsComplete ? null
        : $"This may be incomplete{Until(found.CompleteFromMs, found.NowMs)}, because a session from before the index enters it only at its next use.";

    public static string Until(long completeFromMs, long nowMs) =>
        completeFromMs == IndexHead.NotExamined ? "" : $" until {Time(completeFromMs, nowMs)}";

    public SessionStory Tell()
    {
        var sessions = found
            .Sessions.Where(session =>
                session.Row.End is not { Cause: EndCause.Renamed } && session.Row.KeptUntilMs > found.NowMs || session.IsLive
            )
            .OrderByDescending(session => session.IsLive)
            .ThenByDescending(session => session.LastUsedMs ?? session.Row.End?.AtMs ?? session.Row.EnteredMs)
            .Select(Describe)
            .ToList();
        var (live, application) = (sessions.FindAll(session => session.EndedBy is null), found.User!.Value.Application);
        var state = sessions switch
        {
            [] => "unknown",
            [{ EndedBy: null }, ..] => "live",
            [{ EndedBy: "expiry" }, ..] => "expired",
            [{ EndedBy: "flush" }, ..] => "flushed",
            [{ EndedBy: "unknown" }, ..] => "unknown",
            _ => "deleted",
        };
        var count = live.Count switch
        {
            0 when sessions is [] => "no live session, and Holdfast knows of no ended one",
            0 => "no live session",
            1 => "1 live session",
            var several => $"{several} live sessions",
        };
        string[] gap = DescribeGap(found) is { } sentence ? [sentence] : [];
        return new(
            state,
            $"The user has {count}, under the {application}.",
            [.. sessions.Select(session => session.Summary), .. gap]
        )
        {
            Database = application.Database,
            ExpiresAt = live.Exists(session => session.ExpiresAt is null) ? null : live.Max(session => session.ExpiresAt),
            EndedAt = live is [] ? sessions.FirstOrDefault()?.EndedAt : null,
            Sessions = sessions,
            IsComplete = found.IsComplete,
        };
    }

    private SessionOfUser Describe(UserSession session)
    {
        var (row, label) = (session.Row, labels.Open(session.Row.Label));
        var (cause, sentence) = row.End is { } end ? Explain(row, end) : (null, DescribeLive(session));
        var name = label is null ? row.Handle : $"{row.Handle} ({label.ReplaceLineEndings(" ")})";
        var start = session.StartedMs is { } startedMs ? $"Started at {At(startedMs)}" : $"Started before {At(row.EnteredMs)}";
        return new(row.Handle, $"{name}: {start}. {sentence}.")
        {
            Label = label,
            StartedAt = session.StartedMs is { } started ? DateOf(started) : null,
            LastUsedAt = session.LastUsedMs is { } used ? DateOf(used) : null,
            ExpiresAt = session.IsLive && row.ExpiresAtMs != 0 ? DateOf(row.ExpiresAtMs) : null,
            EndedAt = row.End is { IsExact: true } exact ? DateOf(exact.AtMs) : null,
            EndedBy = cause,
        };
    }

    private string DescribeLive(UserSession session) =>
        (session.LastUsedMs is { } usedMs ? $"Last saved or renewed at {At(usedMs)}, and live " : "Live ")
        + (session.Row.ExpiresAtMs == 0 ? "without a TTL" : $"until {At(session.Row.ExpiresAtMs)}");

    private (string? Cause, string Sentence) Explain(IndexedSession row, SessionEnd end)
    {
        var when = end.IsExact ? $"at {At(end.AtMs)}" : $"before {At(end.AtMs)}";
        var ttl = row.TtlSeconds > 0 ? $", with a TTL of {Duration(row.TtlSeconds)}" : "";
        var isFlushed = !end.IsExact && WasLiveAt(row, flush?.AtMs ?? 0);
        var isEndedAsOld = !end.IsExact && WasLiveAt(row, bulkEnd.AtMs) && OlderRows.Contains(row);
        return end.Cause switch
        {
            EndCause.Unknown or EndCause.Expiry when isEndedAsOld && !(isFlushed && flush!.AtMs < bulkEnd.AtMs) => (
                "operator",
                $"Ended at {At(bulkEnd.AtMs)} by an operator, together with all older sessions"
            ),
            EndCause.Unknown or EndCause.Expiry when isFlushed && flush!.By == Origins.Operator => (
                "operator",
                $"Ended at {At(flush.AtMs)} by {flush.By}"
            ),
            EndCause.Unknown or EndCause.Expiry when isFlushed => ("flush", $"Flushed at {At(flush!.AtMs)} by {flush.By}"),
            EndCause.Logout when IsFollowedByLogin(row, end) => (
                "login",
                $"Deleted {when}, when a new session of this user began. A new login or a new id has probably replaced it"
            ),
            EndCause.Logout or EndCause.Renamed => ("logout", $"Logged out {when}"),
            EndCause.UserRemoved => ("logout", $"Logged out {when}, by a save without the user"),
            EndCause.NewLogin => ("login", $"Replaced by the login of another user {when}"),
            EndCause.Expiry when end.IsExact => ("expiry", $"Expired {when}{ttl}"),
            EndCause.Expiry => ("expiry", $"Expired between {At(row.ExpiresAtMs)} and {At(end.AtMs)}{ttl}"),
            EndCause.Limit => ("limit", $"Ended {when} by a further login, because of sessions.max_per_user"),
            EndCause.Application => ("application", $"Ended {when} by the application"),
            EndCause.Operator => ("operator", $"Ended {when} by an operator"),
            EndCause.Unknown => ("unknown", $"Gone {when}, without a record of the cause"),
        };
    }

    private static bool WasLiveAt(IndexedSession row, long atMs) =>
        row.EnteredMs <= atMs && atMs <= row.End!.Value.AtMs && (row.ExpiresAtMs == 0 || atMs < row.ExpiresAtMs);

    private bool IsFollowedByLogin(IndexedSession row, SessionEnd end) =>
        found.Sessions.Any(other => other.StartedMs > row.EnteredMs && Math.Abs(other.StartedMs.Value - end.AtMs) <= SameLoginMs);

    private string At(long ms) => Time(ms, found.NowMs);
}

using Holdfast.Sessions;
using Holdfast.Users.Recognition;
using Holdfast.Users.Sampling;
using static Holdfast.Users.Spans;

namespace Holdfast.Users.Losses;

/// <summary>The pages of one session, as they were at one moment.</summary>
internal sealed class Visit(WatchedSession session)
{
    public WatchedSession Session { get; } = session;

    public long BeginMs { get; } = session.LoginMs ?? session.FirstUseMs;

    public (IReadOnlyList<Page> Pages, long? EndMs) Course { get; } = session.ReadCourse();

    public long? DeletedElsewhereMs { get; } =
        session is { IsLive: true, End: null } && session.DeletedAtMs >= session.LastUseMs ? session.DeletedAtMs : null;

    /// <summary>Django reads a session, and deletes it if another secret has signed its login. Its logout can look the same.</summary>
    public bool MayBeRejected => Session is { IsLive: false, IsEndedByPage: true } && IsOfDjango;

    private bool IsOfDjango => KeyNames.IsOfDjango(Databases.NameOf(Session.Key).Span);

    /// <summary>Returns when its user has logged out through another instance, or null. Before a cut, a delete is no rejection.</summary>
    public long? LogoutElsewhere(long cutMs) => DeletedElsewhereMs <= cutMs || !IsOfDjango ? DeletedElsewhereMs : null;

    /// <summary>Returns 0 if the client has served no page of the session.</summary>
    /// <param name="client">Null for any.</param>
    public long LastPageOf(string? client) =>
        Course.Pages.Where(page => page.Client == (client ?? page.Client)).Select(page => page.AtMs).DefaultIfEmpty().Max();
}

/// <summary>A moment since which one web server, or all of them, have served no session from before it.</summary>
/// <param name="visits">In the order of their beginnings.</param>
internal sealed class Cut(Population users, List<Visit> visits, long atMs)
{
    public long AtMs => atMs;

    /// <summary>The rules compare so much time after the cut with as much before it.</summary>
    public long SpanMs => Math.Min(users.NowMs - atMs, 3 * MinuteMs);

    /// <summary>Whether a class may have left, and another come. That shows in logouts, in pages that dwindle, or in a break.</summary>
    public bool MayBeChangeOfUsers => HasLogouts() || HasLogoutsOfOldSessions() || HasDwindled() || HasBreak();

    /// <param name="client">Null for all.</param>
    public static IEnumerable<Cut> Find(Population users, List<Visit> visits, string? client)
    {
        // Visits that overlap form a run, and a cut ends a run of several. A new client has a cut before its first run.
        var (reachMs, run) = (0L, 0);
        foreach (var visit in visits.Where(one => one.LastPageOf(client) > 0))
        {
            var atMs = reachMs == 0 ? visit.BeginMs - 1 : reachMs;
            if (visit.BeginMs > reachMs && run is 0 or >= SessionSample.Several && users.CanCompareAt(atMs))
            {
                yield return new(users, visits, atMs);
            }

            (reachMs, run) = (Math.Max(reachMs, visit.LastPageOf(client)), visit.BeginMs > reachMs ? 1 : run + 1);
        }
    }

    /// <summary>
    /// The sessions whose last page lies in a span before the cut, and that have met no logout and no other loss. On an ordinary day, as
    /// many users return in the same span after the cut.
    /// </summary>
    public List<WatchedSession> ListSilent(long spanMs, string? client = null) =>
        [
            .. from visit in visits
            let lastMs = visit.LastPageOf(client)
            where lastMs <= atMs && lastMs > atMs - spanMs && visit.Session is { IsLost: false, Miss: null }
            where visit.Course.EndMs is { } endMs ? endMs > atMs && visit.MayBeRejected : visit.Session.IsLive
            where visit.LogoutElsewhere(atMs) is null
            select visit.Session,
        ];

    /// <summary>Whether unusually many users have logged out around the cut.</summary>
    public bool HasLogouts()
    {
        var endsMs = visits
            .Where(one => one.Course.EndMs is not null && !one.Session.HasSuccessor)
            .ToLookup(one => one.Course.EndMs > atMs && one.MayBeRejected, one => one.Course.EndMs!.Value);
        List<long> logoutsMs = [.. endsMs[false], .. visits.Select(one => one.LogoutElsewhere(atMs)).OfType<long>()];
        var logouts = Math.Max(
            users.CountExtra(logoutsMs, atMs - (2 * MinuteMs), atMs + MinuteMs, deviations: 1.5),
            users.CountExtra(logoutsMs, atMs - (MinuteMs / 4), atMs + (MinuteMs / 4), deviations: 1.5)
        );

        return logouts > 1 + (ListSilent(2 * MinuteMs).Count / 10) || AreTooFast(MinuteMs / 10) || AreTooFast(MinuteMs / 4);

        // Rejections come no faster than pages. This instance cannot count the pages of other instances.
        // But their rejections would go on in the next span, and a burst of logouts would not.
        bool AreTooFast(long spanMs)
        {
            var (pages, here) = (ListSilent(spanMs).Count, endsMs[true].Count(ms => ms <= atMs + spanMs));
            var everywhere = here + CountElsewhere(atMs, spanMs);
            return IsClearlyMore(here, pages)
                || IsClearlyMore(everywhere, Math.Max(pages, 3 * CountElsewhere(atMs + spanMs, spanMs)));
        }

        int CountElsewhere(long sinceMs, long spanMs) =>
            visits.Count(one => one.DeletedElsewhereMs > sinceMs && one.DeletedElsewhereMs <= sinceMs + spanMs);
    }

    private static bool IsClearlyMore(int count, int other) => count - other > 2.5 * Math.Sqrt(count + other);

    /// <summary>A user who was thrown out has no reason to log out. The deletes of this instance are a sample of all deletes.</summary>
    private bool HasLogoutsOfOldSessions()
    {
        var ended = visits.FindAll(one => one.BeginMs <= atMs && one.Course.EndMs > atMs && !one.Session.HasSuccessor);
        var rejections = ended.Count(one => one.MayBeRejected);
        return ended.Count - rejections > rejections + 1;
    }

    /// <summary>If all users are thrown out at once, the last pages are densest just before the cut.</summary>
    private bool HasDwindled()
    {
        var upTo = Enumerable.Range(1, 3).Select(steps => ListSilent(steps * MinuteMs / 3).Count).ToList();
        return IsClearlyMore(upTo[1] - upTo[0], upTo[0]) || IsClearlyMore(upTo[2] - upTo[1], upTo[0]);
    }

    private bool HasBreak() => users.CountExtraLogins(atMs, atMs + MinuteMs, deviations: 0) < ListSilent(MinuteMs).Count / 10.0;
}

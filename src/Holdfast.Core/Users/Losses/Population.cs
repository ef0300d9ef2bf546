using Holdfast.Users.Recognition;
using Holdfast.Users.Sampling;
using static Holdfast.Users.Spans;

namespace Holdfast.Users.Losses;

/// <summary>The watched sessions of one database at one moment, with the measures that the rules share.</summary>
internal sealed class Population(List<WatchedSession> sessions, long nowMs)
{
    /// <summary>Below one half, so that one of three web servers is enough.</summary>
    private const double MinShare = 0.2;

    private readonly long _firstUseMs = sessions.Min(one => one.FirstUseMs);
    private readonly List<long> _loginsMs =
    [
        .. sessions.Where(one => !one.HasSuccessor).SelectMany(one => (long?[])[one.LoginMs, one.LoginAgainMs]).OfType<long>(),
    ];

    public List<WatchedSession> Sessions => sessions;

    public long NowMs => nowMs;

    /// <summary>The moments at which a loss that is still news can have begun.</summary>
    public IEnumerable<long> Moments => Enumerable.Range(1, 50).Select(steps => nowMs - (steps * InUseMs / 50));

    private Dictionary<(string?, KeyShape), long> LastPages =>
        field ??= (
            from session in sessions
            from page in session.ReadCourse().Pages
            group page.AtMs by ((string?)page.Client, session.Shape)
        ).ToDictionary(timesMs => timesMs.Key, timesMs => timesMs.Max());

    /// <summary>When a client has last found any session with such a key; null for never.</summary>
    public long? LastPageOf(string? client, KeyShape shape) => LastPages.TryGetValue((client, shape), out var atMs) ? atMs : null;

    /// <summary>Whether a moment is recent, and the time before it shows what is usual. When the first users come, every login is unusual.</summary>
    public bool CanCompareAt(long atMs) => nowMs - atMs <= InUseMs && atMs - _firstUseMs >= 2 * MinuteMs;

    /// <summary>How many more of some events came in a span than the minutes before it predict, beyond so many standard deviations.</summary>
    public double CountExtra(List<long> timesMs, long sinceMs, long untilMs, double deviations)
    {
        // Without the busiest of five minutes, an earlier rush does not hide a loss.
        var usualPerMinute = Enumerable
            .Range(1, 5)
            .Select(back => sinceMs - (back * MinuteMs))
            .Where(ms => ms + MinuteMs > _firstUseMs)
            .Select(ms => Count(ms, ms + MinuteMs))
            .Order()
            .SkipLast(1)
            .DefaultIfEmpty()
            .Average();
        var minutes = (double)(untilMs - sinceMs) / MinuteMs;
        var usual = usualPerMinute * minutes;
        return Count(sinceMs, untilMs) - usual - (deviations * Math.Sqrt((usual + 1) * (1 + (minutes / 4))));

        int Count(long fromMs, long toMs) => timesMs.Count(ms => ms >= fromMs && ms < toMs);
    }

    /// <summary>Users who were thrown out log in again. Users who have left do not.</summary>
    public double CountExtraLogins(long sinceMs, long untilMs, double deviations) =>
        CountExtra(_loginsMs, sinceMs, Math.Min(untilMs, nowMs), deviations);

    /// <summary>Returns a loss only if several users are lost, and they make up a large share of the active users. Users who have left do not count.</summary>
    /// <param name="lost">For how many of the suspects there is evidence.</param>
    public MassLoss? Judge(Loss example, IReadOnlyCollection<WatchedSession> suspects, double lost, long sinceMs)
    {
        var kept = sessions.Count(IsFoundSince) - suspects.Count(IsFoundSince);
        return lost >= SessionSample.Several && lost >= MinShare * (lost + kept)
            ? new(example, sessions[0].Shape.Database, (long)lost, kept) { SinceMs = sinceMs }
            : null;

        // A session that only Holdfast has found counts if its user was still there.
        bool IsFoundSince(WatchedSession session) =>
            session.FirstUseMs < sinceMs && session.LastHitMs >= sinceMs - (session.CheckedAtMs >= sinceMs ? MinuteMs / 2 : 0);
    }
}

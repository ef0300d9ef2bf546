using Holdfast.Watching.Sampling;
using static Holdfast.Watching.Spans;

namespace Holdfast.Watching.Losses;

/// <summary>The watched sessions of one kind in one database, at one moment. It has the measures that the rules share.</summary>
internal sealed class Population(List<WatchedSession> sessions, long nowMs)
{
    /// <summary>A loss pages from this share of the active users. It is well below a third, so that one of three web servers is enough.</summary>
    private const double MinLostShare = 0.2;

    /// <summary>Fewer logins above the usual rate prove nothing.</summary>
    private const int MinExtraLogins = 3;

    /// <summary>Some users who are thrown out leave, and an instance sees only its part of the others.</summary>
    private const double MinShareThatLogsIn = 0.1;

    /// <summary>The rules ask again and again, so chance must rarely exceed this: three standard deviations, in one of 700 cases.</summary>
    private const double NoiseDeviations = 3;

    private readonly List<long> _loginsMs =
    [
        .. sessions.Where(one => !one.HasSuccessor).Select(one => one.LoginMs).OfType<long>(),
    ];

    public List<WatchedSession> Sessions => sessions;

    public long NowMs => nowMs;

    /// <summary>The moments at which a loss that is still news can have begun.</summary>
    public IEnumerable<long> Moments => Enumerable.Range(1, (int)(InUseMs / StepMs)).Select(steps => nowMs - (steps * StepMs));

    /// <summary>The time within which most users load their next page: twice the median pause, but at most two minutes.</summary>
    public long ReturnMs { get; } =
        Math.Clamp(2 * Median(sessions.Select(one => one.PauseUntil(nowMs))), 2 * StepMs, 2 * MinuteMs);

    /// <summary>Returns null if nobody has logged in since.</summary>
    public long? FirstLoginAfter(long sinceMs) => _loginsMs.Where(ms => ms > sinceMs).Min(ms => (long?)ms);

    /// <summary>Users who were thrown out log in again. Users who have left do not.</summary>
    /// <remarks>The usual rate is the median of the five minutes before, so that an earlier rush hides nothing.</remarks>
    public bool HaveLoginsRisen(long sinceMs, int lost)
    {
        var minutes = Enumerable.Range(1, (int)(InUseMs / MinuteMs)).Select(back => sinceMs - (back * MinuteMs));
        var usual = Median(minutes.Select(ms => Count(ms, ms + MinuteMs))) * (double)(nowMs - sinceMs) / MinuteMs;
        return Count(sinceMs, nowMs) - usual - (NoiseDeviations * Math.Sqrt(usual))
            >= Math.Max(MinExtraLogins, MinShareThatLogsIn * lost);

        long Count(long fromMs, long toMs) => _loginsMs.Count(ms => ms >= fromMs && ms < toMs);
    }

    /// <summary>Returns a loss only if several users are lost, and they make up a large share of the active users. Users who have left do not count.</summary>
    /// <param name="sinceMs">When the loss has begun.</param>
    public MassLoss? Judge(Loss example, IReadOnlyCollection<WatchedSession> lost, long sinceMs)
    {
        // A session that only Holdfast has found counts if its user was still there.
        var kept = sessions
            .Except(lost)
            .Count(one => one.FirstUseMs < sinceMs && one.LastHitMs >= sinceMs - (one.CheckedAtMs >= sinceMs ? ReturnMs : 0));
        return lost.Count >= SessionSample.Several && lost.Count >= MinLostShare * (lost.Count + kept)
            ? new(example, sessions[0].Shape.Database, lost.Count, kept, sinceMs)
            : null;
    }

    /// <summary>Returns 0 for no values.</summary>
    public static long Median(IEnumerable<long> values) =>
        values.Order().ToList() is [_, ..] sorted ? sorted[sorted.Count / 2] : 0;
}

using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>
/// Decides whether many users have lost their sessions at once. For each recent moment, the rule counts the older
/// sessions that were lost since then, and the older sessions that were found. A user who has left is neither. This class does no I/O.
/// </summary>
/// <remarks>
/// The limits come from SimulatedDayTests. Rates would raise false alarms: bots raise the share of misses, and a lunch break
/// lowers the hits. A dropped cookie leaves no miss, so it needs two signs: silence, and more logins than before. If nearly all
/// users leave within one page, and as many others log in within a minute, that looks like a new cookie secret.
/// </remarks>
internal sealed class LossRule
{
    private const int MinLost = 10;

    /// <summary>Below one half, so that a sample still shows the loss of half of the users.</summary>
    private const double MinShare = 0.25;

    /// <summary>Without a miss or a failure, only this tells a loss from a change of shifts.</summary>
    private const double MinShareOfSilent = 0.9;

    /// <summary>Not every user logs in again, or does so through this instance.</summary>
    private const int UsersPerLogin = 3;

    private const long StepMs = 5_000;
    private const long AtOnceMs = 120_000;
    private const long MinSilenceMs = 8_000;
    private const long MaxSilenceMs = 60_000;
    private const long SettledMs = 30_000;

    private readonly List<WatchedKey> _sessions;
    private readonly long _nowMs;

    /// <summary>Most users load their next page within this time.</summary>
    private readonly long _silenceMs;

    private readonly List<(WatchedKey Session, Loss Loss)> _missed;
    private readonly List<WatchedKey> _silent;
    private readonly List<long> _loginsMs;

    private LossRule(List<WatchedKey> sessions, long nowMs)
    {
        (_sessions, _nowMs) = (sessions, nowMs);
        var gapsMs = sessions.Where(one => one.Pages > 1).Select(one => (one.LastHitMs - one.FirstUseMs) / (one.Pages - 1));
        _silenceMs = Math.Clamp(2 * Median(gapsMs), MinSilenceMs, MaxSilenceMs);
        _silent = sessions.FindAll(one =>
            one is { IsLive: true, Loss: null } && IsOverdue(Math.Max(one.LastHitMs, one.FailedAtMs))
        );
        _loginsMs = [.. sessions.Where(one => one.IsNew).Select(one => one.FirstUseMs)];

        // A short-lived key with the id of a session that is still found, such as a flash message, is no session.
        var byId = sessions.ToLookup(one => one.Id);
        _missed =
        [
            .. from session in sessions
            let loss = session.Loss
            where loss is not null && (!loss.IsElsewhere || IsOverdue(loss.AtMs))
            where
                !byId[session.Id]
                    .Any(twin =>
                        twin is { IsLive: true, Loss: null } && twin.FirstUseMs < loss.AtMs && twin.LastHitMs >= session.LastHitMs
                    )
            select (session, loss),
        ];
    }

    /// <summary>Returns the largest loss, or null.</summary>
    /// <param name="sessions">Of one database, and sampled at one rate.</param>
    public static MassLoss? Find(List<WatchedKey> sessions, long nowMs)
    {
        LossRule rule = new(sessions, nowMs);
        var moments = Enumerable.Range(2, (int)(SessionSample.InUseMs / StepMs) - 2).Select(steps => nowMs - (steps * StepMs));
        return Largest(rule.FindMissed) ?? Largest(rule.FindDropped) ?? Largest(rule.FindReplaced);

        MassLoss? Largest(Func<long, MassLoss?> find) => moments.Select(find).MaxBy(found => found?.Lost ?? 0);
    }

    private static long Median(IEnumerable<long> values) =>
        values.Order().ToList() is [_, ..] sorted ? sorted[sorted.Count / 2] : 0;

    private bool IsOverdue(long ms) => _nowMs - ms >= _silenceMs;

    /// <summary>Users came back with their cookies, and the application did not find their sessions.</summary>
    private MassLoss? FindMissed(long sinceMs)
    {
        var lost = _missed.FindAll(one => one.Session.FirstUseMs < sinceMs && one.Loss.AtMs >= sinceMs);
        if (lost.Count < MinLost || _nowMs - sinceMs > AtOnceMs)
        {
            return null;
        }

        var proven = lost.Count(one => !one.Loss.MayBeLogout) + CountUnlikeLogouts(sinceMs);
        var commonest = lost.Select(one => one.Loss).GroupBy(loss => loss.Cause).MaxBy(losses => losses.Count())!;
        return Judge(commonest.MaxBy(loss => loss.AtMs)!, [.. lost.Select(one => one.Session)], proven, sinceMs, MinShare);
    }

    /// <summary>Logouts without a record come at a steady rate, or their users stay away. Lost users vanish at once, and log in again.</summary>
    private int CountUnlikeLogouts(long sinceMs)
    {
        var extra = CountVanished(sinceMs) - CountVanished(sinceMs - _silenceMs);
        var logins = CountExtraLogins(sinceMs, Math.Min(_nowMs, sinceMs + (2 * _silenceMs)), deviations: 3);
        return (int)Math.Max(0, Math.Min(extra, UsersPerLogin * logins));

        int CountVanished(long fromMs) =>
            _missed.Count(one =>
                one.Loss.MayBeLogout
                && one.Session.FirstUseMs < fromMs
                && one.Loss.AtMs >= fromMs
                && one.Loss.AtMs < fromMs + _silenceMs
            );
    }

    /// <summary>Sessions fell silent after a failed request, and new ones took their place.</summary>
    private MassLoss? FindDropped(long sinceMs)
    {
        var lost = _silent.FindAll(one => one.FirstUseMs < sinceMs && one.FailedAtMs >= sinceMs);

        // Users need time to come back after the outage. The first login shows its end.
        var outageMs = Median(lost.Select(one => one.FailedAtMs));
        if (lost.Count < MinLost || !_loginsMs.Exists(ms => ms > outageMs && IsOverdue(ms)))
        {
            return null;
        }

        var replaced = (int)Math.Min(lost.Count, UsersPerLogin * CountExtraLogins(sinceMs, _nowMs, deviations: 1));
        return Judge(new(LossCause.DroppedCookies, lost.Max(one => one.FailedAtMs)), lost, replaced, sinceMs, MinShare);
    }

    /// <summary>Nearly all sessions fell silent at one moment, and new ones took their place.</summary>
    private MassLoss? FindReplaced(long beforeMs)
    {
        var settled = _silent.FindAll(one => FellSilent(one, beforeMs) && one.LastHitMs - one.FirstUseMs >= SettledMs);
        if (settled.Count < MinLost || !IsOverdue(beforeMs) || _nowMs - beforeMs > AtOnceMs)
        {
            return null;
        }

        var sinceMs = settled.Max(one => one.LastHitMs) + 1;
        var lost = _silent.FindAll(one => FellSilent(one, sinceMs));
        var cause = 2 * lost.Count(one => one.FailedAtMs > 0) > lost.Count ? LossCause.DroppedCookies : LossCause.ChangedCookies;

        // Behind a balancer without stickiness, this instance sees only a part of its users log in.
        var expected = Math.Max(lost.Count(one => one.IsNew), lost.Count / UsersPerLogin);
        return CountExtraLogins(sinceMs, Math.Min(_nowMs, sinceMs + MaxSilenceMs), deviations: 4) >= expected / 2.0
            ? Judge(new(cause, sinceMs), lost, lost.Count, sinceMs, MinShareOfSilent)
            : null;
    }

    private bool FellSilent(WatchedKey session, long atMs) => session.LastHitMs < atMs && session.LastHitMs >= atMs - _silenceMs;

    /// <summary>The logins beyond the rate of the time before, and beyond so many standard deviations.</summary>
    private double CountExtraLogins(long sinceMs, long untilMs, int deviations)
    {
        const long BucketMs = 2 * StepMs;
        const int Buckets = 6;
        var before = Enumerable
            .Range(1, Buckets)
            .Select(back => sinceMs - (back * BucketMs))
            .Select(ms => Count(ms, ms + BucketMs));
        var buckets = (double)(untilMs - sinceMs) / BucketMs;
        var usual = Median(before) * buckets;
        return Count(sinceMs, untilMs) - usual - (deviations * Math.Sqrt((usual + 1) * (1 + (buckets / Buckets))));

        long Count(long fromMs, long toMs) => _loginsMs.Count(ms => ms >= fromMs && ms < toMs);
    }

    /// <param name="lost">For how many of the suspects there is evidence.</param>
    private MassLoss? Judge(Loss example, List<WatchedKey> suspects, int lost, long sinceMs, double minShare)
    {
        var kept = _sessions.Count(IsFoundSince) - suspects.Count(IsFoundSince);
        return lost >= MinLost && lost >= minShare * (lost + kept) ? new(example, _sessions[0].Database, lost, kept) : null;

        // A session that only Holdfast has found counts if its user was still there.
        bool IsFoundSince(WatchedKey session) =>
            session.FirstUseMs < sinceMs && session.LastHitMs >= sinceMs - (session.CheckedAtMs >= sinceMs ? _silenceMs / 2 : 0);
    }
}

using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>Finds sessions that were flushed, or that the application has missed when their users came back.</summary>
internal static class SeenLosses
{
    public static MassLoss? Find(Population users)
    {
        // The page that has missed a twin may still find the session.
        var lost = users.Sessions.FindAll(one => users.NowMs - one.Loss?.AtMs >= Spans.PageMs);
        if (lost.Count < SessionSample.Several)
        {
            return null;
        }

        var shape = lost.MinBy(one => one.FirstUseMs)!.Shape;
        return LossRule.Largest(
            from session in lost
            let loss = session.Loss
            where loss is not null
            let sincePageMs = loss.IsElsewhere ? loss.AtMs - users.LastPageOf(loss.Client, shape) : null
            group new Victim(session, loss, sincePageMs) by loss.Cause into ofCause
            from sinceMs in users.Moments
            select Find(users, [.. ofCause], sinceMs)
        );
    }

    private static MassLoss? Find(Population users, List<Victim> all, long sinceMs)
    {
        var lost = all.FindAll(one =>
            one.Loss.AtMs >= sinceMs && (one.Session.FirstUseMs < sinceMs || one.Loss.Cause == LossCause.Flush)
        );
        if (lost.Count < SessionSample.Several)
        {
            return null;
        }

        // A miss under another prefix can be meant for something else with the same id, also some seconds after a page.
        // It is not if its client has long stopped finding sessions. It probably is if that client goes on finding them.
        var sure = lost.Count(one => !one.Loss.IsDoubtful || one.SincePageMs >= Spans.MinuteMs / 4);
        var plausible = lost.Count(one => !(one.SincePageMs < 0));

        // Harmless cases come at a steady rate, or their sessions go on, or nobody logs in after them.
        var firstMs = lost.Min(one => one.Loss.AtMs);
        var doubtful = all.Where(one => one.Loss.IsDoubtful).Select(one => one.Loss.AtMs).ToList();
        var unusual = Math.Min(lost.Count, users.CountExtra(doubtful, firstMs, users.NowMs, deviations: 1));
        var goesOn = 3 * lost.Count(one => one.Loss.IsElsewhere && one.Session.LastHitMs > one.Loss.AtMs) > lost.Count;
        var replaced = goesOn ? 0 : Math.Min(unusual, 3 * users.CountExtraLogins(firstMs, users.NowMs, deviations: 2.5));
        var example = lost.GroupBy(one => one.Loss.Client).MaxBy(ofClient => ofClient.Count())!.MaxBy(one => one.Loss.AtMs)!.Loss;
        var suspects = lost.ConvertAll(one => one.Session);
        return Judge(Math.Max(sure, Math.Min(plausible, replaced)))
            ?? (
                example.HasVanished
                    ? Judge(unusual)?.Doubted("But they may have logged out through that program.")
                    : Judge(replaced)?.Doubted("But that client still finds other sessions.")
            );

        MassLoss? Judge(double count) => users.Judge(example, suspects, count, sinceMs);
    }

    /// <param name="SincePageMs">
    /// For a session that was sought elsewhere: how long after its client has last found any session. Negative if the client has found one since.
    /// </param>
    private sealed record Victim(WatchedSession Session, Loss Loss, long? SincePageMs);
}

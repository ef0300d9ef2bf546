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
        var lastPageMs = users
            .Sessions.Where(one => one.Shape == shape)
            .SelectMany(one => one.ReadCourse().Pages)
            .GroupBy(page => page.Client)
            .ToDictionary(pages => pages.Key, pages => pages.Max(page => page.AtMs));
        return LossRule.Largest(
            from session in lost
            let loss = session.Loss
            where loss is not null
            group (session, loss) by loss.Cause into ofCause
            from sinceMs in users.Moments
            select Find(users, [.. ofCause], sinceMs, lastPageMs)
        );
    }

    private static MassLoss? Find(
        Population users,
        List<(WatchedSession Session, Loss Loss)> all,
        long sinceMs,
        Dictionary<string, long> lastPageMs
    )
    {
        var lost = all.FindAll(one =>
            one.Loss.AtMs >= sinceMs && (one.Session.FirstUseMs < sinceMs || one.Loss.Cause == LossCause.Flush)
        );
        if (lost.Count < SessionSample.Several)
        {
            return null;
        }

        // A miss under another prefix can be meant for something else with the same id. It is not if its client has stopped finding sessions.
        var firstMs = lost.Min(one => one.Loss.AtMs);
        var sure = lost.Count(one =>
            !one.Loss.IsDoubtful
            || (one.Loss.Client is { } client && lastPageMs.GetValueOrDefault(client, long.MaxValue) < firstMs)
        );

        // Harmless cases come at a steady rate, or their sessions go on, or nobody logs in after them.
        var doubtful = all.Where(one => one.Loss.IsDoubtful).Select(one => one.Loss.AtMs).ToList();
        var unusual = Math.Min(lost.Count, users.CountExtra(doubtful, firstMs, users.NowMs, deviations: 1));
        var goesOn = 3 * lost.Count(one => one.Loss.IsElsewhere && one.Session.LastHitMs > one.Loss.AtMs) > lost.Count;
        var replaced = goesOn ? 0 : Math.Min(unusual, 3 * users.CountExtraLogins(firstMs, users.NowMs, deviations: 2.5));
        var example = lost.GroupBy(one => one.Loss.Client).MaxBy(ofClient => ofClient.Count())!.MaxBy(one => one.Loss.AtMs).Loss;
        var suspects = lost.ConvertAll(one => one.Session);
        return users.Judge(example, suspects, Math.Max(sure, replaced), sinceMs)
            ?? (example.HasVanished ? users.Judge(example, suspects, unusual, sinceMs) : null)?.Doubted(
                "But they may have logged out through that program."
            );
    }
}

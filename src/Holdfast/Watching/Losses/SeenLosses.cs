using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Finds sessions that were flushed, or that the application has missed when their users came back.</summary>
internal static class SeenLosses
{
    /// <summary>A web server that serves pages finds some session within this time.</summary>
    private const long ClientSilenceMs = 15_000;

    /// <summary>Two TTLs come from the same setting if they differ by at most this share. Renewal slack adds up to a tenth.</summary>
    private const double TtlTolerance = 0.125;

    public static MassLoss? Find(Population users)
    {
        // A client with a new prefix soon finds new sessions there. That does not show that it still finds the old ones.
        var elsewhere = users.Sessions.Select(one => one.Loss?.Elsewhere?.Shape).ToHashSet();
        var lastHitsMs = users
            .Sessions.Where(one => !elsewhere.Contains(one.Shape))
            .ToLookup(one => one.LastClient, one => one.LastHitMs)
            .ToDictionary(hits => hits.Key ?? "", hits => hits.Max());
        return LossRule.Largest(
            from session in users.Sessions
            let loss = session.Loss
            where users.NowMs - loss?.AtMs >= Spans.PageMs // the page that has missed a twin may still find the session
            where loss is not { IsDoubtful: true, Elsewhere.ReadsBesideSessions: >= SessionSample.Several }
            let hasSameTtl = Math.Abs(loss.Elsewhere?.TtlMs - session.Ttl?.Ms ?? long.MaxValue) <= TtlTolerance * session.Ttl?.Ms
            let lastHitMs = lastHitsMs.GetValueOrDefault(loss.Client ?? "")

            // A key with another prefix can be something else with the same id. It is a session if it gets the TTL of one,
            // or if its client used to find sessions. But that client must have stopped finding them.
            let hasClientMoved = loss.Elsewhere is not null
                && lastHitMs <= loss.AtMs
                && (
                    hasSameTtl ? users.NowMs
                    : lastHitMs > 0 ? loss.AtMs
                    : 0
                ) - lastHitMs
                    >= ClientSilenceMs
            where !loss.IsDoubtful || loss.HasVanished || hasSameTtl || hasClientMoved
            group new Victim(session, loss, IsSure: !loss.IsDoubtful || hasClientMoved) by loss.Cause into ofCause
            where ofCause.Count() >= SessionSample.Several
            from sinceMs in users.Moments
            select Find(users, [.. ofCause.Where(one => one.IsLostSince(sinceMs))], sinceMs)
        );
    }

    private static MassLoss? Find(Population users, List<Victim> victims, long sinceMs)
    {
        if (victims.Count < SessionSample.Several)
        {
            return null;
        }

        var example = victims
            .GroupBy(one => one.Loss.Client)
            .MaxBy(ofClient => ofClient.Count())!
            .MaxBy(one => one.Loss.AtMs)!
            .Loss;
        var doubt = example.HasVanished
            ? "But they may have logged out through that program."
            : "But that client still finds other sessions.";
        return Judge(victims.Where(one => one.IsSure))
            ?? (
                Judge(victims) is not { } all ? null
                : example.HasVanished && users.HaveLoginsRisen(victims.Min(one => one.Loss.AtMs), victims.Count) ? all
                : all with { Doubt = doubt }
            );

        MassLoss? Judge(IEnumerable<Victim> lost) => users.Judge(example, [.. lost.Select(one => one.Session)], sinceMs);
    }

    private sealed record Victim(WatchedSession Session, Loss Loss, bool IsSure)
    {
        /// <summary>A flush ends a session at once, so even one that is a moment old counts.</summary>
        public bool IsLostSince(long sinceMs) =>
            Loss.AtMs >= sinceMs && (Session.FirstUseMs < sinceMs || Loss.Cause == LossCause.Flush);
    }
}

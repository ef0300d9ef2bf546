using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>Finds sessions that fell silent after a failed request, and whose place new ones took.</summary>
internal static class DroppedCookies
{
    public static MassLoss? Find(Population users)
    {
        var failed = users.Sessions.FindAll(one =>
            one is { IsLive: true, IsLost: false } && users.NowMs - one.FailedAtMs <= Spans.InUseMs
        );
        if (failed.Count < SessionSample.Several)
        {
            return null;
        }

        // Users who have kept their cookies need time to come back.
        var lastMs = failed.Select(one => one.FailedAtMs).Order().ElementAt(failed.Count / 2);
        var pausesMs = users
            .Sessions.Where(one => one.PageCount > 1)
            .Select(one => (one.LastHitMs - one.FirstUseMs) / (one.PageCount - 1))
            .Order()
            .ToList();
        var waitMs = Math.Clamp(2 * pausesMs.ElementAtOrDefault(pausesMs.Count / 2), 4 * Spans.PageMs, 2 * Spans.MinuteMs);
        var loginsMs = users.Sessions.Select(one => one.LoginMs).Where(ms => ms > lastMs);
        if (!(users.NowMs - loginsMs.Min() >= waitMs))
        {
            return null;
        }

        // The logins that the outage has held up come all at once, so count from its beginning.
        // Not every user logs in again, or does so through this instance.
        var sinceMs = failed.Min(one => one.FailedAtMs - one.WaitedMs);
        var replaced = Math.Min(failed.Count, 3 * users.CountExtraLogins(sinceMs, users.NowMs, deviations: 1));
        return users.Judge(new(LossCause.DroppedCookies, failed.Max(one => one.FailedAtMs)), failed, replaced, sinceMs);
    }
}

using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Finds sessions that are still stored, but whose cookies no longer arrive, while their users log in again.</summary>
internal static class Silence
{
    /// <summary>On an ordinary day, up to half of the users pause for longer than <see cref="Population.ReturnMs"/>, or have left.</summary>
    private const double MinSilentShare = 0.8;

    /// <summary>Without a lost read as evidence, fewer users can pause together by chance.</summary>
    private const int MinSilentSessions = 10;

    /// <summary>One or two new users can meet an instance by chance.</summary>
    private const int MinNewSessions = 3;

    /// <summary>A restart or a failover silences all sessions for a shorter time.</summary>
    private const long MinSilenceMs = 30_000;

    /// <summary>While a deployment rolls out, the old web servers still serve old sessions, and the new ones begin new sessions.</summary>
    private const long RolloutMs = 15_000;

    /// <summary>Some frameworks drop the cookie after a read that they have lost.</summary>
    public static MassLoss? FindAfterLostReads(Population users)
    {
        var affected = (
            from session in users.Sessions
            let read = session.LostRead
            where users.NowMs - read?.EndedMs <= Spans.InUseMs && session.Kind.Framework?.MayDropCookie is not false
            select (Session: session, Read: read)
        ).ToList();
        var silent = affected.FindAll(one => one.Session.LastSeenMs <= one.Read.EndedMs);

        // The first login shows that the outage is over. Users who have kept their cookies then need time to come back.
        var overMs = users.FirstLoginAfter(Population.Median(silent.Select(one => one.Read.EndedMs)));
        if (silent.Count < Math.Max(1, MinSilentShare * affected.Count) || !(users.NowMs - overMs >= users.ReturnMs))
        {
            return null;
        }

        // The logins that the outage has held up come all at once, so count from its beginning.
        var sinceMs = silent.Min(one => one.Read.BeganMs);
        Loss example = new(LossCause.DroppedCookies, silent.Max(one => one.Read.EndedMs));
        return users.HaveLoginsRisen(sinceMs, silent.Count) && !AreOthersSilentToo(users, sinceMs, overMs!.Value)
            ? users.Judge(example, silent.ConvertAll(one => one.Session), sinceMs)
            : null;
    }

    /// <summary>The older sessions fall silent, and logins rise. That follows a new secret or name of the cookie, but also a change of users.</summary>
    /// <remarks>A visitor who has loaded only one page has not fallen silent.</remarks>
    public static MassLoss? FindOfOlderSessions(Population users) =>
        LossRule.Largest(
            from cutMs in users.Moments
            where users.NowMs - cutMs >= Math.Max(MinSilenceMs, users.ReturnMs)
            let beganMs = cutMs - RolloutMs
            let older = users.Sessions.FindAll(one =>
                one.FirstUseMs < beganMs
                && one.SecondPageMs <= cutMs
                && one.LastSeenMs > beganMs - users.ReturnMs
                && !one.HasSuccessor
            )
            let silent = older.Count(one => IsSilentSince(one, cutMs))
            where silent >= Math.Max(MinSilentSessions, MinSilentShare * older.Count) && users.HaveLoginsRisen(beganMs, silent)
            where AreNewSessionsInUse(users, beganMs, cutMs)
            select new MassLoss(
                new(LossCause.ChangedCookies, cutMs),
                older[0].Shape.Database,
                silent,
                older.Count - silent,
                cutMs
            )
        );

    /// <summary>If users who have lost no read stay away too, the machine is overloaded, or their connections have moved to another instance.</summary>
    private static bool AreOthersSilentToo(Population users, long beganMs, long overMs)
    {
        var others = users.Sessions.FindAll(one =>
            one is { IsLive: true, LostRead: null } && one.SecondPageMs < beganMs && one.LastSeenMs > beganMs - users.ReturnMs
        );
        return others.Count >= SessionSample.Several
            && others.Count(one => one.LastSeenMs <= overMs) >= MinSilentShare * others.Count;
    }

    /// <summary>If the new sessions are silent too, the application has only turned to another instance.</summary>
    private static bool AreNewSessionsInUse(Population users, long beganMs, long cutMs) =>
        users.Sessions.Count(one => one.LoginMs >= beganMs && one.IsLive && one.LastHitMs > cutMs) >= MinNewSessions;

    /// <summary>A user who has logged out is not lost. But Django also deletes a session whose login it rejects.</summary>
    private static bool IsSilentSince(WatchedSession session, long cutMs) =>
        session.EndedAtMs > 0
            ? session.Kind.Framework is { DeletesRejectedSessions: true } && session.EndedAtMs > cutMs - RolloutMs
            : session is { IsLive: true, Loss: null or { IsDoubtful: true } } && session.LastSeenMs <= cutMs;
}

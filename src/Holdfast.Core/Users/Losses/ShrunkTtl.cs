using Holdfast.Users.History;
using Holdfast.Users.Sampling;

namespace Holdfast.Users.Losses;

/// <summary>Finds sessions that have run out since a client gives only short TTLs. In Laravel and Django, the cookie expires too, so no read misses them.</summary>
internal static class ShrunkTtl
{
    public static MassLoss? Find(Population users)
    {
        // Keys of a shape that always had a short TTL, such as the state of a login, are meant to expire.
        var expired = users
            .Sessions.GroupBy(one => one.Shape)
            .Where(ofShape => ofShape.Any(one => one.HadLongTtl))
            .SelectMany(ListShortened)
            .Where(ttl => ttl.AtMs + ttl.Ms <= users.NowMs && users.NowMs - ttl.AtMs <= Spans.InUseMs)
            .ToList();
        if (expired.MaxBy(ttl => ttl.AtMs) is not { } last)
        {
            return null;
        }

        // All sessions are suspects, because those with the old TTL only get their turn later.
        KeyRecord expiry = new(RecordKind.Expired, last.AtMs + last.Ms) { Seconds = (int)Math.Round(last.Ms / 1000.0) };
        Loss example = new(LossCause.ShortTtl, expiry.AtMs, expiry) { Client = last.Client };
        return users.Judge(example, users.Sessions, expired.Count, expired.Min(ttl => ttl.AtMs));
    }

    /// <summary>The short TTLs that each client has given since its last long one.</summary>
    private static IEnumerable<GivenTtl> ListShortened(IEnumerable<WatchedSession> sessions)
    {
        var longMs = sessions.Select(one => one.LastLongTtl).OfType<GivenTtl>().ToLookup(ttl => ttl.Client, ttl => ttl.AtMs);
        return from session in sessions
            let ttl = session.Ttl
            where ttl is { IsShort: true } && session.End is null
            group (session, ttl) by ttl.Client into ofClient
            let lastLongMs = longMs[ofClient.Key].DefaultIfEmpty().Max()
            select ofClient.Where(one => one.ttl.AtMs > lastLongMs).ToList() into shortened

            // Some applications end a session with a short TTL, but begin none with it.
            where shortened.Exists(one => one.session is { LoginMs: not null, HadLongTtl: false })
            from one in shortened
            select one.ttl;
    }
}

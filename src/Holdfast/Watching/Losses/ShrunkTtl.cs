using Holdfast.Observing;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching.Losses;

/// <summary>Finds sessions that have run out since a client gives only short TTLs. In Laravel and Django, the cookie expires too, so no read misses them.</summary>
internal static class ShrunkTtl
{
    public static MassLoss? Find(Population users)
    {
        var expired = (
            from session in users.Sessions
            let ttl = session.Ttl
            where ttl is not null
            group (Session: session, Ttl: ttl) by (session.Shape, ttl.Client) into given

            // Keys of a shape that always had a short TTL, such as the state of a login, are meant to expire.
            where
                given.Any(one => one.Ttl.IsShort) && users.Sessions.Exists(one => one.Shape == given.Key.Shape && one.HadLongTtl)
            let lastLongMs = given.Max(one => one.Ttl is { IsShort: false, Ms: > 0 } ? one.Ttl.AtMs : 0)
            let shortened = given
                .Where(one => one.Ttl.IsShort && one.Ttl.AtMs > lastLongMs && one.Session.EndedAtMs == 0)
                .ToList()

            // Some applications end a session with a short TTL, but begin none with it.
            where shortened.Exists(one => one.Session is { LoginMs: not null, HadLongTtl: false })
            from one in shortened
            where one.Ttl.AtMs + one.Ttl.Ms <= users.NowMs && users.NowMs - one.Ttl.AtMs <= Spans.InUseMs
            orderby one.Ttl.AtMs
            select one
        ).ToList();
        if (expired is not [var (_, first), .., var (_, last)])
        {
            return null;
        }

        KeyRecord expiry = new(RecordKind.Expired, last.AtMs + last.Ms) { Seconds = (int)Math.Round(last.Ms / 1000.0) };
        Loss example = new(LossCause.ShortTtl, expiry.AtMs, expiry) { Client = last.Client };
        var loss = users.Judge(example, expired.ConvertAll(one => one.Session), first.AtMs);

        // Only a session that had a long TTL before shows that the TTL has shrunk.
        return loss is null || expired.Exists(one => one.Session.HadLongTtl)
            ? loss
            : loss with
            {
                Doubt = "But only new sessions get that TTL, so they may be those of guests.",
            };
    }
}

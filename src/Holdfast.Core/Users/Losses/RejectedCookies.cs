using Holdfast.Users.Sampling;
using static Holdfast.Users.Sampling.SessionSample;
using static Holdfast.Users.Spans;

namespace Holdfast.Users.Losses;

/// <summary>Finds a <see cref="Cut"/> after which users log in again. That follows a new secret or name of the cookie.</summary>
internal sealed class RejectedCookies(Population users)
{
    private readonly List<Visit> _visits = [.. users.Sessions.Select(one => new Visit(one)).OrderBy(one => one.BeginMs)];

    public MassLoss? Find()
    {
        if (users.Sessions.Count(IsSoughtElsewhere) > 1)
        {
            return null; // the same users show a new prefix or database soon
        }

        // Only a client that serves new users can have thrown the old ones out.
        var ofClients =
            from logins in _visits
                .Where(one => users.NowMs - one.Session.LoginMs <= InUseMs)
                .SelectMany(one => one.Course.Pages)
                .CountBy(page => page.Client)
                .OrderByDescending(logins => logins.Value)
                .Take(8 * Several)
            from cut in Cut.Find(users, _visits, logins.Key)
            select JudgeOne(logins.Key, cut);
        return LossRule.Largest(Cut.Find(users, _visits, client: null).Select(JudgeAll)) ?? LossRule.Largest(ofClients);
    }

    /// <summary>A user who has only just come may never return. Of several who have returned before, some would do so again.</summary>
    private static int CountMissed(List<WatchedSession> silent) =>
        silent.Count(one => one.LastHitMs - (one.LoginMs ?? one.FirstUseMs) > PageMs);

    /// <summary>Other instances may have seen most of the failures.</summary>
    private static bool HadOutage(Cut cut) =>
        cut.ListSilent(cut.SpanMs) is var silent && Several * silent.Count(one => one.FailedAtMs > 0) > silent.Count;

    /// <summary>A client that goes on finding sessions has probably missed something else, such as a cart.</summary>
    private bool IsSoughtElsewhere(WatchedSession session) =>
        session is { IsLost: true, Loss: { IsElsewhere: true } loss }
        && users.NowMs - loss.AtMs is >= PageMs and <= InUseMs
        && !(loss.IsDoubtful && users.LastPageOf(loss.Client, session.Shape) > loss.AtMs);

    private MassLoss? JudgeAll(Cut cut)
    {
        var silent = cut.ListSilent(cut.SpanMs);
        var missed = CountMissed(silent);
        if (cut.SpanMs < MinuteMs / 2 || missed < Several || !LogInAgain(deviations: 1.5))
        {
            return null;
        }

        Loss example = new(HadOutage(cut) ? LossCause.DroppedCookies : LossCause.ChangedCookies, cut.AtMs);
        var loss = users.Judge(example, users.Sessions, silent.Count, cut.AtMs);
        var areReplaced = LogInAgain(deviations: 3) && HasNewVisitsFor(silent.Count, cut);

        // This instance may have served just the users who have left. In the first minute, a few users may also pause together.
        var areFew = missed < (cut.SpanMs < MinuteMs ? 4 : 2) * Several;
        return cut.MayBeChangeOfUsers || !areReplaced || areFew
            ? loss?.Doubted("But they may have left, and others may have come.")
            : loss;

        // This instance may see only a part of the logins.
        bool LogInAgain(double deviations) =>
            users.CountExtraLogins(cut.AtMs, cut.AtMs + cut.SpanMs, deviations) >= Math.Max(Several / 2.0, silent.Count / 10.0);
    }

    /// <summary>This instance may see many logins by chance. But it sees most visits, wherever their logins were.</summary>
    private bool HasNewVisitsFor(int silent, Cut cut)
    {
        List<long> beginsMs = [.. _visits.Where(one => !one.Session.HasSuccessor).Select(one => one.BeginMs)];
        return 2 * _visits.Count(one => one.BeginMs > cut.AtMs) >= silent
            && users.CountExtra(beginsMs, cut.AtMs, cut.AtMs + cut.SpanMs, deviations: 1.5) >= 0;
    }

    private MassLoss? JudgeOne(string client, Cut cut)
    {
        var own = _visits.FindAll(one => one.Session.LoginMs > cut.AtMs && one.LastPageOf(client) > 0);
        var shared = _visits
            .Where(one => one.BeginMs > cut.AtMs && one.Course.Pages.Count > 1)
            .ToLookup(one => one.LastPageOf(client) > 0);
        var (sharedWithIt, sharedWithoutIt) = (shared[true].Count(), shared[false].Count());

        // The change comes a moment after the cut, so this client can share a few new sessions with the others.
        if (cut.SpanMs < MinuteMs || own.Count < 2 || sharedWithIt > (sharedWithoutIt / 8) + (own.Count / 30))
        {
            return null;
        }

        // Another application in the same database has keys of another shape.
        var older = _visits.FindAll(one => one.BeginMs <= cut.AtMs && one.Session.Shape == own[0].Session.Shape);
        var pagesOfOthers = older.SelectMany(one => one.Course.Pages).Where(page => page.AtMs > cut.AtMs).ToList();
        var logins = users.CountExtraLogins(cut.AtMs, cut.AtMs + cut.SpanMs, deviations: 2);
        if (
            pagesOfOthers.Count(page => page.AtMs > cut.AtMs + (cut.SpanMs / 2)) < 2
            || logins < 1
            || cut.HasLogouts()
            || HadOutage(cut)
        )
        {
            return null;
        }

        Loss example = new(LossCause.ChangedCookies, cut.AtMs) { Client = client };
        var isSticky = 2 * older.Count(one => one.Course.Pages.Count > 1) <= older.Count(one => one.Session.PageCount > 2);
        if (isSticky)
        {
            return JudgeSticky(example, cut, older, own.Count, logins);
        }

        // The balancer could have sent each of these pages to this client. With nine for each client, chance misses it once in 8,000 times.
        var chances = pagesOfOthers.Count + (2 * sharedWithoutIt);
        var clients = pagesOfOthers.DistinctBy(page => page.Client).Count() + 1;
        var loss = chances >= 9 * clients ? users.Judge(example, users.Sessions, Math.Max(Several, logins), cut.AtMs) : null;
        var isNew = !older.Exists(one => one.LastPageOf(client) > 0);
        return isNew && logins < Several ? loss?.Doubted("But the balancer may give it only new users.") : loss;
    }

    /// <summary>A sticky balancer keeps each user on one web server. This method blames a web server if only its users fall silent.</summary>
    private MassLoss? JudgeSticky(Loss example, Cut cut, List<Visit> older, int ownLogins, double extraLogins)
    {
        var (silent, allSilent) = (cut.ListSilent(cut.SpanMs, example.Client), cut.ListSilent(cut.SpanMs).Count);
        var areOthersSilentToo = allSilent - silent.Count > 4 * CountReturnedSince(cut.AtMs + (cut.SpanMs / 2));
        if (CountMissed(silent) < Several || areOthersSilentToo)
        {
            return null;
        }

        // In a rush or a change of shifts, all clients get new users. So find the chance that none of the returning users is this client's by luck.
        var (returned, own) = (CountReturnedSince(cut.AtMs), silent.Count + ownLogins);
        var all = returned + allSilent + _visits.Count(one => one.Session.LoginMs > cut.AtMs);
        var chance = Enumerable
            .Range(0, returned)
            .Aggregate(1.0, (product, drawn) => product * (1 - ((double)own / (all - drawn))));
        var loss = users.Judge(example, silent, Math.Min(silent.Count, 3 * extraLogins), cut.AtMs);
        return chance > 1.0 / 100_000 ? loss?.Doubted("But its few users may have left by chance.") : loss;

        int CountReturnedSince(long sinceMs) => older.Count(one => one.LastPageOf(null) > sinceMs);
    }
}

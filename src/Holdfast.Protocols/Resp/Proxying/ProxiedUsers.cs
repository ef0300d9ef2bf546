using Holdfast.Observing;
using static System.FormattableString;

namespace Holdfast.Protocols.Resp.Proxying;

/// <summary>Turns the <see cref="UserReport"/> of each instance into that of a proxy.</summary>
public static class ProxiedUsers
{
    /// <summary>For a probe without a login. It builds a new report, so that a field that is added later stays private.</summary>
    public static UserReport Anonymize(UserReport users) =>
        new(users.InUse, users.Logins, users.Logouts, users.Misses)
        {
            IsEstimate = users.IsEstimate,
            Loss = users.Loss is { } loss ? Anonymize(loss, loss.Cause == UserLoss.Inferred ? "may have" : "have") : null,
            Suspicion = users.Suspicion is { } suspicion ? Anonymize(suspicion, "may have") : null,
            Flushes = [.. users.Flushes.Select(Anonymize)],
        };

    /// <summary>Adds up the counters. The sessions in use are those of the busiest instance, because a user's pages reach all instances.</summary>
    public static UserReport? Combine(IReadOnlyList<UserReport> all)
    {
        if (all.Count == 0)
        {
            return null;
        }

        MissCounts misses = new(
            all.Sum(one => one.Misses.Expired),
            all.Sum(one => one.Misses.Deleted),
            all.Sum(one => one.Misses.Flushed),
            all.Sum(one => one.Misses.Unknown)
        );
        return new(all.Max(one => one.InUse), all.Sum(one => one.Logins), all.Sum(one => one.Logouts), misses)
        {
            IsEstimate = all.Any(one => one.IsEstimate) || all.Count(one => one.InUse > 0) > 1,
            Loss = all.Select(one => one.Loss)
                .OfType<UserLoss>()
                .MaxBy(loss => (loss.IsActive, loss.Cause != UserLoss.Inferred, loss.Since)),
            Suspicion = all.Select(one => one.Suspicion).OfType<UserLoss>().MaxBy(loss => loss.Since),
            SessionKeys =
            [
                .. all.SelectMany(one => one.SessionKeys)
                    .OrderByDescending(keys => keys.InUse)
                    .DistinctBy(keys => (keys.Database, keys.Pattern, keys.Framework)),
            ],
            Flushes =
            [
                .. all.SelectMany(one => one.Flushes).OrderByDescending(flush => flush.At).DistinctBy(flush => flush.Database),
            ],
        };
    }

    private static UserLoss Anonymize(UserLoss loss, string verb)
    {
        var summary =
            $"Many users {verb} lost their sessions. Likely cause: {loss.Cause.Replace('_', ' ')}. "
            + "Run 'holdfast status' on an instance for the details and the remedy.";
        return new(loss.Cause, summary, loss.Since, loss.IsActive);
    }

    private static FlushReport Anonymize(FlushReport flush)
    {
        var when = Invariant($"Database {flush.Database} was flushed at {flush.At.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
        var keys = flush.Keys is { } count ? Invariant($", which ended {count:N0} {(count == 1 ? "key" : "keys")}") : "";
        return new(
            flush.Database,
            flush.At,
            "not disclosed",
            flush.Keys,
            $"{when}{keys}. 'holdfast status' on an instance says by whom."
        );
    }
}

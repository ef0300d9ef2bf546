using Holdfast.Observing;

namespace Holdfast.Health;

/// <param name="At">Its begin.</param>
/// <param name="Errors">Those that were answered with 5xx.</param>
/// <param name="P99">The time in milliseconds within which 99 % were answered; null without requests, and in a proxy.</param>
public sealed record HistoryStep(DateTimeOffset At, long Requests, long Errors, double? P99, Dictionary<string, string> Hosts)
{
    public double Seconds { get; init; }

    public UserStep? Users { get; init; }
}

/// <summary>The sessions in use at the end of a step, and the counts within it.</summary>
public sealed record UserStep(long InUse, long Logins, long Logouts, MissCounts Misses)
{
    public static UserStep Between(UserReport start, UserReport end)
    {
        return new(
            end.InUse,
            Rise(one => one.Logins),
            Rise(one => one.Logouts),
            new(
                Rise(one => one.Misses.Expired),
                Rise(one => one.Misses.Deleted),
                Rise(one => one.Misses.Flushed),
                Rise(one => one.Misses.Unknown)
            )
        );

        // The counters of a proxy come from its instances, so they can fall when an instance restarts.
        long Rise(Func<UserReport, long> counter) => Math.Max(0, counter(end) - counter(start));
    }
}

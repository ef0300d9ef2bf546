namespace Holdfast.Telemetry;

/// <summary>All requests since the start.</summary>
/// <param name="Bounds">Upper bounds of the buckets, ascending.</param>
/// <param name="Buckets">Requests by duration, with one more bucket for longer ones.</param>
/// <param name="Errors">Requests that were answered with 5xx.</param>
public sealed record RequestTotals(IReadOnlyList<TimeSpan> Bounds, IReadOnlyList<long> Buckets, long Errors)
{
    public long Requests => Buckets.Sum();

    /// <summary>
    /// The duration that a share of the requests since <paramref name="before"/> did not exceed, with the precision of the buckets. Null
    /// without requests, or if their durations are not measured.
    /// </summary>
    public TimeSpan? PercentileSince(RequestTotals before, double share)
    {
        if (Bounds.Count == 0)
        {
            return null;
        }

        var rank = (Requests - before.Requests) * share;
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            var count = Buckets[bucket] - before.Buckets[bucket];
            if (count > 0 && rank <= count)
            {
                var from = bucket == 0 ? TimeSpan.Zero : Bounds[bucket - 1];
                return bucket == Bounds.Count ? from : from + ((Bounds[bucket] - from) * (rank / count));
            }

            rank -= count;
        }

        return null;
    }
}

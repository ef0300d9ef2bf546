using System.Diagnostics.Metrics;
using Holdfast.Observing;
using Holdfast.Telemetry;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching;

/// <summary>The <see cref="UserReport"/> as metrics.</summary>
internal static class UserMetrics
{
    public static void Register(IMeterFactory meters, UserWatch users)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        meter.CreateObservableGauge(
            "holdfast_active_sessions",
            () => users.Read().InUse,
            null,
            "Sessions that this instance has served in the last five minutes."
        );
        meter.CreateObservableCounter(
            "holdfast_logins_total",
            () => users.Read().Logins,
            null,
            "Logins. Holdfast counts one when a client reads a newly created session."
        );
        meter.CreateObservableCounter(
            "holdfast_logouts_total",
            () => users.Read().Logouts,
            null,
            "Logouts. Holdfast counts one when a client deletes a session in use."
        );
        meter.CreateObservableCounter(
            "holdfast_flushes_total",
            () => users.Flushes.Count,
            null,
            "FLUSHDB and FLUSHALL commands that took effect."
        );
        meter.CreateObservableCounter(
            "holdfast_misses_total",
            () => Measure(users.Read().Misses),
            null,
            "Reads that found no key, by cause: expired, deleted, flushed or unknown."
        );
        meter.CreateObservableGauge(
            "holdfast_users_lost",
            () => Measure(users.Read().Loss),
            null,
            "1 while many users have just been logged out, by likely cause: flush, bulk_delete, changed_prefix, "
                + "changed_database, short_ttl, lost_writes, dropped_cookies or changed_cookies."
        );
    }

    private static IEnumerable<Measurement<long>> Measure(MissCounts misses) =>
        [
            Of("expired", misses.Expired),
            Of("deleted", misses.Deleted),
            Of("flushed", misses.Flushed),
            Of("unknown", misses.Unknown),
        ];

    private static IEnumerable<Measurement<long>> Measure(UserLoss? loss) =>
        from cause in Enum.GetValues<LossCause>()
        let label = Loss.LabelOf(cause)
        select Of(label, loss is { IsActive: true } && loss.Cause == label ? 1 : 0);

    private static Measurement<long> Of(string cause, long value) =>
        new(value, new KeyValuePair<string, object?>("cause", cause));
}

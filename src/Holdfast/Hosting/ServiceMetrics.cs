using System.Diagnostics.Metrics;
using Holdfast.Health;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Logging;

namespace Holdfast.Hosting;

/// <summary>Metrics of the service as a whole: the build, the readiness, the log and the certificates.</summary>
internal static class ServiceMetrics
{
    public static void Register(
        IMeterFactory meters,
        ServiceHealth health,
        ConsoleLoggerProvider log,
        ServerCertificate? certificate,
        Func<IReadOnlyList<(string Setting, DateTime Expiry)>>? engineExpiries
    )
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_ready",
            () => health.IsInUse ? 1 : 0,
            null,
            "1 while the instance is ready for requests."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_depooled",
            () => new Measurement<int>(health.DepoolReason is null ? 0 : 1, [new("reason", health.DepoolReason ?? "")]),
            null,
            "1 while 'holdfast depool' keeps the instance out of use. The label is the operator's --reason."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_storage_ready",
            () => health.IsStorageReady ? 1 : 0,
            null,
            "1 if the storage answered the last check."
        );

        RegisterProcess(meters, log, () => (engineExpiries?.Invoke() ?? []).Concat(certificate?.Expiries ?? []));
    }

    /// <summary>The part that a proxy has too.</summary>
    public static void RegisterProcess(
        IMeterFactory meters,
        ConsoleLoggerProvider log,
        Func<IEnumerable<(string Setting, DateTime Expiry)>> expiries
    )
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        KeyValuePair<string, object?>[] build =
        [
            new("version", BuildInfo.Version),
            new("build_date", BuildInfo.Date),
            new("build_host", BuildInfo.Host),
            new("go_version", BuildInfo.Runtime),
        ];
        _ = meter.CreateObservableGauge("kask_build_info", () => new Measurement<int>(1, build), null, "Holdfast's version");
        LogLevel[] levels = [LogLevel.Debug, LogLevel.Information, LogLevel.Warning, LogLevel.Error, LogLevel.Critical];
        _ = meter.CreateObservableCounter(
            "holdfast_log_messages_total",
            () => levels.Select(level => new Measurement<long>(log.Count(level), [new("level", JsonLogFormatter.Name(level))])),
            null,
            "Log messages, including suppressed ones, by level: DEBUG, INFO, WARNING, ERROR or FATAL."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_certificate_expiry_timestamp_seconds",
            () =>
                expiries()
                    .Select(one => new Measurement<double>(
                        new DateTimeOffset(one.Expiry).ToUnixTimeSeconds(),
                        [new("setting", one.Setting)]
                    )),
            null,
            "When a certificate expires, as a Unix time. The label is its setting, such as tls.cert."
        );
    }
}

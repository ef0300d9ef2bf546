using System.Diagnostics.Metrics;
using Holdfast.Telemetry;
using OpenTelemetry.Metrics;

namespace Holdfast.Hosting;

/// <summary>Selects the meters, and exports them as Prometheus text, with Kask's names unchanged.</summary>
internal static class MetricsExport
{
    private static readonly string[] s_meters =
    [
        RequestMetrics.MeterName,
        "Holdfast.*", // the stores and their clients
        "Microsoft.AspNetCore.Server.Kestrel",
        "System.Runtime",
    ];

    /// <summary>
    /// The maximum number of series for metrics with several series per coordinator. The SDK's default of 2,000 is enough for 142
    /// coordinators, and series of removed coordinators are never freed. This limit is enough for 1,170 addresses. Later coordinators share
    /// one overflow series. The limit costs 1.6 MiB for each metric, and the default 0.3 MiB.
    /// </summary>
    private const int SeriesMax = 16_384;

    private static readonly string[] s_perCoordinator =
    [
        "holdfast_coordinator_attempts",
        "holdfast_coordinator_contradictions",
        "holdfast_coordinator_state",
        "holdfast_coordinator_transitions",
        "holdfast_canary_runs",
    ];

    public static void AddMetricsExport(this IServiceCollection services) =>
        services
            .AddOpenTelemetry()
            .WithMetrics(metrics =>
                metrics
                    .AddMeter(s_meters)
                    .OfThisServer()
                    .AddView(instrument =>
                        s_perCoordinator.Contains(instrument.Name)
                            ? new MetricStreamConfiguration { CardinalityLimit = SeriesMax }
                            : null
                    )
                    .AddPrometheusExporter(exporter =>
                    {
                        exporter.ScopeInfoEnabled = false;
                        exporter.TargetInfoEnabled = false;
                    })
            );

    /// <summary>OpenTelemetry selects meters by name alone. A second server in the same process, as in tests, has the same names.</summary>
    private static MeterProviderBuilder OfThisServer(this MeterProviderBuilder metrics) =>
        ((IDeferredMeterProviderBuilder)metrics).Configure(
            (services, builder) =>
            {
                var own = services.GetService<IMeterFactory>();
                builder.AddView(instrument =>
                    own is null || instrument.Meter.Scope is null || instrument.Meter.Scope == own
                        ? null
                        : MetricStreamConfiguration.Drop
                );
            }
        );
}

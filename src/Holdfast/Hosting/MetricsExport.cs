using System.Diagnostics.Metrics;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Prefixes;
using OpenTelemetry.Metrics;

namespace Holdfast.Hosting;

/// <summary>Selects the meters, and exports them as Prometheus text, with Kask's names unchanged.</summary>
internal static class MetricsExport
{
    /// <summary>The only meter that belongs to the process, and not to a server.</summary>
    private const string RuntimeMeter = "System.Runtime";

    private static readonly string[] s_meters =
    [
        RequestMetrics.MeterName,
        "Holdfast.*", // the stores and their clients
        "Microsoft.AspNetCore.Server.Kestrel",
        RuntimeMeter,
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
                    .AddViewOfThisServer()
                    .AddPrometheusExporter(exporter =>
                    {
                        exporter.ScopeInfoEnabled = false;
                        exporter.TargetInfoEnabled = false;
                    })
            );

    /// <summary>There must be only one view, because OpenTelemetry exports an instrument if any view keeps it.</summary>
    private static MeterProviderBuilder AddViewOfThisServer(this MeterProviderBuilder metrics) =>
        ((IDeferredMeterProviderBuilder)metrics).Configure(
            (services, builder) =>
            {
                var own = services.GetRequiredService<IMeterFactory>();
                builder.AddView(instrument => ChooseStream(instrument, own));
            }
        );

    /// <summary>
    /// OpenTelemetry selects meters by name alone. Another server or store in the same process, as in tests, has the same names.
    /// </summary>
    /// <returns>Null for the default stream.</returns>
    private static MetricStreamConfiguration? ChooseStream(Instrument instrument, IMeterFactory own)
    {
        if (instrument.Meter.Scope != own && instrument.Meter.Name != RuntimeMeter)
        {
            return MetricStreamConfiguration.Drop;
        }

        if (instrument.Name == PrefixMetrics.Saves)
        {
            return new MetricStreamConfiguration { CardinalityLimit = PrefixMetrics.MaxSeriesOfSaves };
        }

        return s_perCoordinator.Contains(instrument.Name) ? new MetricStreamConfiguration { CardinalityLimit = SeriesMax } : null;
    }
}

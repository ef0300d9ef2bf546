using System.Globalization;
using Holdfast.Configuration;
using Holdfast.Telemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Holdfast.Hosting;

/// <summary>Sends metrics and traces to a collector.</summary>
internal static class OtlpExport
{
    /// <summary>OpenTelemetry's variable for the time between two exports of metrics. The default is a minute.</summary>
    private const string IntervalVariable = "OTEL_METRIC_EXPORT_INTERVAL";

    private static readonly TimeSpan s_exportTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_shutdownTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Exports to a collector, if the configuration has one. Background threads send batches from bounded queues. A full queue drops data, so a
    /// slow or unreachable collector never delays a request.
    /// </summary>
    /// <param name="logger">Called before the first log line.</param>
    public static void AddOtlpExport(this IServiceCollection services, HoldfastOptions options, Func<ILogger> logger)
    {
        var telemetry = options.Telemetry;
        if (telemetry.OtlpEndpoint is null)
        {
            return;
        }

        services
            .AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService(options.Service.ServiceName, serviceVersion: BuildInfo.Version))
            .WithMetrics(metrics =>
                metrics.AddOtlpExporter(
                    (exporter, reader) =>
                    {
                        Configure(exporter, telemetry, "metrics", logger);
                        if (
                            int.TryParse(
                                Environment.GetEnvironmentVariable(IntervalVariable),
                                CultureInfo.InvariantCulture,
                                out var milliseconds
                            )
                        )
                        {
                            reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = milliseconds;
                        }
                    }
                )
            )
            .WithTracing(traces =>
                traces
                    .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(telemetry.TraceSampleRatio)))
                    .AddSource(RequestTracing.SourceName, "Holdfast.*") // the doors, and the stores with their clients
                    .AddOtlpExporter(exporter =>
                    {
                        Configure(exporter, telemetry, "traces", logger);
                        exporter.BatchExportProcessorOptions = new() { MaxQueueSize = 2048, ScheduledDelayMilliseconds = 1000 };
                    })
            );
    }

    /// <summary>Sends the remaining data, for at most two seconds. Does nothing without a collector.</summary>
    public static Task ShutdownAsync(IServiceProvider services)
    {
        var most = (int)s_shutdownTimeout.TotalMilliseconds;

        // Shutdown blocks its thread, so both calls run on the thread pool at the same time.
        return services.GetService<TracerProvider>() is not { } traces
            ? Task.CompletedTask
            : Task.WhenAll(
                Task.Run(() => traces.Shutdown(most)),
                Task.Run(() => services.GetRequiredService<MeterProvider>().Shutdown(most))
            );
    }

    private static void Configure(OtlpExporterOptions exporter, TelemetryOptions options, string signal, Func<ILogger> logger)
    {
        var endpoint = options.OtlpEndpoint!;
        exporter.Protocol = options.OtlpProtocol;
        exporter.Endpoint =
            options.OtlpProtocol == OtlpExportProtocol.Grpc
                ? endpoint
                : new Uri($"{endpoint.AbsoluteUri.TrimEnd('/')}/v1/{signal}");
        exporter.TimeoutMilliseconds = (int)s_exportTimeout.TotalMilliseconds;
        exporter.Headers = options.OtlpHeaders ?? exporter.Headers;
        exporter.HttpClientFactory = () =>
        {
            SocketsHttpHandler sockets = new()
            {
                // The headers may contain credentials, which a redirect must not send to another address.
                AllowAutoRedirect = false,
                ConnectTimeout = s_exportTimeout,
                PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            };
            return new HttpClient(new OtlpExportMonitor(sockets, signal, endpoint, logger)) { Timeout = s_exportTimeout };
        };
    }
}

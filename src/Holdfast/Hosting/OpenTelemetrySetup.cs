using System.Diagnostics.Metrics;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Configuration;
using Holdfast.Health;
using Holdfast.Http;
using Holdfast.Operations;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Logging;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Holdfast.Hosting;

/// <summary>Exports the meters as Prometheus text, with Kask's names unchanged, and metrics and traces by OTLP.</summary>
internal static class OpenTelemetrySetup
{
    private static readonly string[] s_meters =
    [
        RequestMetrics.MeterName,
        "Holdfast.Embedded",
        "Holdfast.Cql",
        "Holdfast.Cassandra",
        "Microsoft.AspNetCore.Server.Kestrel",
        "System.Runtime",
    ];

    /// <summary>
    /// The maximum number of series for metrics with several series per coordinator. The SDK's default of 2,000 is enough for 142
    /// coordinators, and series of removed coordinators are never freed. This limit is enough for 1,170 addresses. Later coordinators share
    /// one overflow series. The limit costs 1.6 MiB for each metric, and the default 0.3 MiB.
    /// </summary>
    private const int SeriesMax = 16_384;

    /// <summary>The memory for answers on the main listener that their clients have not read.</summary>
    private const long UnsentBytesMax = 16 * 1024 * 1024;

    /// <summary>OpenTelemetry's variable for the time between two exports of metrics. The default is a minute.</summary>
    private const string IntervalVariable = "OTEL_METRIC_EXPORT_INTERVAL";

    private static readonly TimeSpan s_exportTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_shutdownTimeout = TimeSpan.FromSeconds(2);

    private static readonly string[] s_perCoordinator =
    [
        "holdfast_coordinator_attempts", "holdfast_coordinator_contradictions", "holdfast_coordinator_state", "holdfast_coordinator_transitions",
        "holdfast_canary_runs",
    ];

    public static void AddMetricsExport(this IServiceCollection services) => services
        .AddOpenTelemetry()
        .WithMetrics(metrics => metrics
            .AddMeter(s_meters)
            .OfThisServer()
            .AddView(instrument => s_perCoordinator.Contains(instrument.Name) ? new MetricStreamConfiguration { CardinalityLimit = SeriesMax } : null)
            .AddPrometheusExporter(exporter =>
            {
                exporter.ScopeInfoEnabled = false;
                exporter.TargetInfoEnabled = false;
            }));

    /// <summary>OpenTelemetry selects meters by name alone. A second server in the same process, as in tests, has the same names.</summary>
    private static MeterProviderBuilder OfThisServer(this MeterProviderBuilder metrics) => ((IDeferredMeterProviderBuilder)metrics).Configure(
        (services, builder) =>
        {
            var own = services.GetService<IMeterFactory>();
            builder.AddView(instrument => own is null || instrument.Meter.Scope is null || instrument.Meter.Scope == own ? null : MetricStreamConfiguration.Drop);
        });

    /// <summary>
    /// The exporter's middleware has a separate pipeline, so that it does not run for other requests. It writes into memory: otherwise a
    /// client that does not read its answer would delay all other scrapes.
    /// </summary>
    public static RequestDelegate ScrapeEndpoint(IServiceProvider services, Func<HttpContext, bool> isAdmin)
    {
        BufferBudget unsent = new(UnsentBytesMax);
        var pipeline = new ApplicationBuilder(services);
        pipeline.UseOpenTelemetryPrometheusScrapingEndpoint(
            services.GetRequiredService<MeterProvider>(), _ => true, path: null, configureBranchedPipeline: null, optionsName: null);
        var scrape = pipeline.Build();
        return async context =>
        {
            context.Response.Headers.CacheControl = HeaderValues.NoStore;
            var body = context.Response.Body;
            using MemoryStream text = new();
            context.Response.Body = text;
            await scrape(context);
            context.Response.Body = body;
            long reserved = 0;
            if (!isAdmin(context) && !unsent.TryCover(ref reserved, text.Length, exemptBytes: 0)) // the admin listener has few connections
            {
                context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                return;
            }

            try
            {
                context.Response.ContentLength = text.Length;
                await body.WriteAsync(text.GetBuffer().AsMemory(0, (int)text.Length), context.RequestAborted);
            }
            finally
            {
                unsent.Release(reserved);
            }
        };
    }

    /// <summary>Metrics of the service as a whole: the build, the readiness and the log.</summary>
    public static void RegisterServiceMetrics(
        IMeterFactory meters,
        ServiceHealth health,
        ConsoleLoggerProvider log,
        ServerCertificate? certificate,
        CassandraOptions? cassandra)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        KeyValuePair<string, object?>[] build =
        [
            new("version", BuildInfo.Version),
            new("build_date", BuildInfo.Date),
            new("build_host", BuildInfo.Host),
            new("go_version", BuildInfo.Runtime),
        ];
        _ = meter.CreateObservableGauge("kask_build_info", () => new Measurement<int>(1, build), null, "Build information");
        _ = meter.CreateObservableGauge("holdfast_ready", () => health.IsInUse ? 1 : 0, null, "1 while the service asks for requests.");
        _ = meter.CreateObservableGauge(
            "holdfast_depooled", () => new Measurement<int>(health.DepoolReason is null ? 0 : 1, [new("reason", health.DepoolReason ?? "")]), null,
            "1 while an operator keeps the instance out of use.");
        _ = meter.CreateObservableGauge("holdfast_storage_ready", () => health.IsStorageReady ? 1 : 0, null, "1 when the storage answered when last asked.");
        LogLevel[] levels = [LogLevel.Debug, LogLevel.Information, LogLevel.Warning, LogLevel.Error, LogLevel.Critical];
        _ = meter.CreateObservableCounter(
            "holdfast_log_messages_total",
            () => levels.Select(level => new Measurement<long>(log.Count(level), [new("level", JsonLogFormatter.Name(level))])),
            null, "Log messages by level, including those that repetition kept from being written.");

        // The Cassandra client reads its certificates only at the start.
        (string Setting, DateTime Expiry)[] fixedExpiries =
            [.. ReadExpiry("cassandra.tls.ca", cassandra?.TlsCaPath), .. ReadExpiry("cassandra.tls.cert", cassandra?.TlsCertificatePath)];
        _ = meter.CreateObservableGauge(
            "holdfast_certificate_expiry_timestamp_seconds",
            () => fixedExpiries.Concat(certificate?.Expiries ?? []).Select(one =>
                new Measurement<double>(new DateTimeOffset(one.Expiry).ToUnixTimeSeconds(), [new("setting", one.Setting)])),
            null, "When the certificate in use expires, as a Unix time.");
    }

    private static IEnumerable<(string Setting, DateTime Expiry)> ReadExpiry(string setting, string? path)
    {
        X509Certificate2Collection certificates = [];
        if (path is not null)
        {
            certificates.ImportFromPemFile(path);
        }

        return certificates.Count == 0 ? [] : [(setting, certificates.Min(one => one.NotAfter))];
    }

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

        services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService(options.Service.ServiceName, serviceVersion: BuildInfo.Version))
            .WithMetrics(metrics => metrics.AddOtlpExporter((exporter, reader) =>
            {
                Configure(exporter, telemetry, "metrics", logger);
                if (int.TryParse(Environment.GetEnvironmentVariable(IntervalVariable), CultureInfo.InvariantCulture, out var milliseconds))
                {
                    reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = milliseconds;
                }
            }))
            .WithTracing(traces => traces
                .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(telemetry.TraceSampleRatio)))
                .AddSource(RequestTracing.SourceName, Cql.CqlCluster.ActivitySourceName)
                .AddOtlpExporter(exporter =>
                {
                    Configure(exporter, telemetry, "traces", logger);
                    exporter.BatchExportProcessorOptions = new() { MaxQueueSize = 2048, ScheduledDelayMilliseconds = 1000 };
                }));
    }

    /// <summary>Sends the remaining data, for at most two seconds. Does nothing without a collector.</summary>
    public static Task ShutdownAsync(IServiceProvider services)
    {
        var most = (int)s_shutdownTimeout.TotalMilliseconds;

        // Shutdown blocks its thread, so both calls run on the thread pool at the same time.
        return services.GetService<TracerProvider>() is not { } traces ? Task.CompletedTask : Task.WhenAll(
            Task.Run(() => traces.Shutdown(most)),
            Task.Run(() => services.GetRequiredService<MeterProvider>().Shutdown(most)));
    }

    private static void Configure(OtlpExporterOptions exporter, TelemetryOptions options, string signal, Func<ILogger> logger)
    {
        var endpoint = options.OtlpEndpoint!;
        exporter.Protocol = options.OtlpProtocol;
        exporter.Endpoint = options.OtlpProtocol == OtlpExportProtocol.Grpc ? endpoint : new Uri($"{endpoint.AbsoluteUri.TrimEnd('/')}/v1/{signal}");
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

/// <summary>Logs when the collector stops accepting one signal, and when it accepts the signal again.</summary>
internal sealed class OtlpExportMonitor(HttpMessageHandler inner, string signal, Uri collector, Func<ILogger> logger) : DelegatingHandler(inner)
{
    private bool _isFailing;

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Note(base.Send(request, cancellationToken));
        }
        catch (Exception failure)
        {
            Note(failure);
            throw;
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return Note(await base.SendAsync(request, cancellationToken));
        }
        catch (Exception failure)
        {
            Note(failure);
            throw;
        }
    }

    private HttpResponseMessage Note(HttpResponseMessage response)
    {
        // A gRPC error has the HTTP status 200 and a separate gRPC status.
        var status = response.Headers.TryGetValues("grpc-status", out var values) ? values.FirstOrDefault() : null;
        Note(response.IsSuccessStatusCode && status is null or "0" ? null
            : status is null ? $"HTTP {(int)response.StatusCode}" : $"gRPC status {status}");
        return response;
    }

    private void Note(Exception failure) =>
        Note(failure is HttpRequestException { HttpRequestError: var error } ? error.ToString() : failure.GetType().Name);

    /// <param name="problem">Null after a success.</param>
    private void Note(string? problem)
    {
        if (Interlocked.Exchange(ref _isFailing, problem is not null) == problem is not null)
        {
            return;
        }

        if (problem is null)
        {
            logger().CollectorReached(signal, collector.AbsoluteUri);
        }
        else
        {
            logger().CollectorFails(signal, collector.AbsoluteUri, problem);
        }
    }
}

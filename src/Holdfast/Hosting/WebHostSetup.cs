using Holdfast.Configuration;
using Holdfast.Options;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Logging;

namespace Holdfast.Hosting;

/// <summary>Builds the host of ASP.NET Core with Kestrel, the log and the export of metrics.</summary>
internal static class WebHostSetup
{
    public static ConsoleLoggerProvider CreateLog(ServiceOptions service, ConsoleLogWriter output, TimeProvider time) =>
        new(service.IsLogText ? TextLogFormatter.Format : new JsonLogFormatter(service.ServiceName).Format, output, time);

    /// <param name="logger">Called before the first log line of the export.</param>
    public static WebApplication Build(
        HoldfastOptions options,
        IListeners kestrel,
        ConsoleLoggerProvider log,
        RecentEvents events,
        Func<ILogger> logger
    )
    {
        // ASP.NET Core would put the path of each request into its trace, and the path has the session's key.
        AppContext.SetSwitch("Microsoft.AspNetCore.Hosting.SuppressActivityOpenTelemetryData", true);

        // The empty builder has no configuration sources, log providers, middleware or signal handlers. The code below adds only the parts
        // in use.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel.Configure).UseSockets(kestrel.Configure);
        builder.Services.AddSingleton(kestrel.CreateSockets);
        if (options.Service.TlsCertificatePath is not null)
        {
            builder.WebHost.UseKestrelHttpsConfiguration();
        }

        log.AddTo(builder.Logging, options.Service.LogLevel);
        builder.Logging.AddProvider(events);
        builder.Logging.AddFilter<RecentEvents>(
            (category, level) =>
                level >= LogLevel.Information && category?.StartsWith("Holdfast", StringComparison.Ordinal) is true
        );

        builder.Services.AddMetricsExport();
        builder.Services.AddOtlpExport(options, logger);
        builder.Services.AddSingleton<IHostLifetime, OwnLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        return builder.Build();
    }

    /// <summary>The host is started and stopped by its server alone.</summary>
    private sealed class OwnLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

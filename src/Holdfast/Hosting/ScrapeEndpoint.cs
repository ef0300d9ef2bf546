using Holdfast.Limiting;
using Holdfast.Protocols.Http;
using OpenTelemetry.Metrics;

namespace Holdfast.Hosting;

/// <summary>Answers <c>/metrics</c>.</summary>
internal static class ScrapeEndpoint
{
    /// <summary>The memory for answers on the main listener that their clients have not read.</summary>
    private const long UnsentBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The exporter's middleware has a separate pipeline, so that it does not run for other requests. It writes into memory: otherwise a
    /// client that does not read its answer would delay all other scrapes.
    /// </summary>
    public static RequestDelegate Create(IServiceProvider services, Func<HttpContext, bool> isAdmin)
    {
        BufferBudget unsent = new(UnsentBytesMax);
        var pipeline = new ApplicationBuilder(services);
        pipeline.UseOpenTelemetryPrometheusScrapingEndpoint(
            services.GetRequiredService<MeterProvider>(),
            _ => true,
            path: null,
            configureBranchedPipeline: null,
            optionsName: null
        );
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
}

using Holdfast.Health;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>GET /: the status page. The other paths return its graphs, events and tables as JSON.</summary>
internal static class PageEndpoints
{
    /// <param name="status">Where the page finds the status. An instance and a proxy differ in that.</param>
    public static IEnumerable<AdminEndpoint> Create(
        AdminCall status,
        StatusHistory history,
        RecentEvents events,
        Func<Report> tables
    ) =>
        [
            new("GET", "/", context => SendPageAsync(context, status.Path)),
            AdminApi.RecentHistory.Serve(history.ReadRecent),
            AdminApi.History.Serve(history.Read),
            AdminApi.Events.Serve(events.Read),
            AdminApi.Tables.Serve(tables),
        ];

    private static async Task SendPageAsync(HttpContext context, string statusPath)
    {
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.ContentSecurityPolicy =
            "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; frame-ancestors 'none'";
        using StreamReader file = new(typeof(PageEndpoints).Assembly.GetManifestResourceStream("Holdfast.Admin.status.html")!);
        var page = await file.ReadToEndAsync(context.RequestAborted);
        await context.Response.WriteAsync(
            page.Replace("data-status=\"admin/status\"", $"data-status=\"{statusPath[1..]}\"", StringComparison.Ordinal),
            context.RequestAborted
        );
    }
}

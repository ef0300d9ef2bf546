using Holdfast.Health;
using Holdfast.Protocols.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>GET /: the status page. The other paths return its graphs and its events as JSON.</summary>
internal static class PageEndpoints
{
    /// <param name="statusPath">Where the page finds the status. An instance and a proxy differ in that.</param>
    public static IEnumerable<AdminEndpoint> Create(string statusPath, StatusHistory history, RecentEvents events) =>
        [
            new("GET", "/", context => SendPageAsync(context, statusPath)),
            new("GET", "/admin/history/recent", context =>
                AdminHttp.AnswerAsync(context, history.ReadRecent(), AdminJson.Default.IReadOnlyListHistoryStep)
            ),
            new("GET", "/admin/history", context =>
                AdminHttp.AnswerAsync(context, history.Read(), AdminJson.Default.IReadOnlyListHistoryStep)
            ),
            new("GET", "/admin/events", context =>
                AdminHttp.AnswerAsync(context, events.Read(), AdminJson.Default.IReadOnlyListRecentEvent)
            ),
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

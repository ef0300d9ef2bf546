using Holdfast.Health;
using Holdfast.Http;
using Holdfast.Telemetry;

namespace Holdfast.Admin;

/// <summary>GET /: the status page. The other paths return its graphs and its events as JSON.</summary>
internal static class PageEndpoints
{
    public static IEnumerable<AdminEndpoint> Create(StatusHistory history, RecentEvents events) =>
        [
            new("GET", "/", SendPageAsync),
            new(
                "GET",
                "/admin/history",
                context => AdminHttp.AnswerAsync(context, history.Read(), AdminJson.Default.IReadOnlyListHistoryStep)
            ),
            new(
                "GET",
                "/admin/events",
                context => AdminHttp.AnswerAsync(context, events.Read(), AdminJson.Default.IReadOnlyListRecentEvent)
            ),
        ];

    private static async Task SendPageAsync(HttpContext context)
    {
        context.Response.ContentType = "text/html; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.ContentSecurityPolicy =
            "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; frame-ancestors 'none'";
        await using var page = typeof(PageEndpoints).Assembly.GetManifestResourceStream("Holdfast.Admin.status.html")!;
        await page.CopyToAsync(context.Response.Body, context.RequestAborted);
    }
}

using Holdfast.Admin;
using Holdfast.Protocols.Http;

namespace Holdfast.Proxying;

/// <summary>Answers the admin port of a proxy. No request changes anything.</summary>
internal sealed class ProxyEndpoints
{
    private readonly Dictionary<string, RequestDelegate> _byPath;

    /// <param name="listenAddress">Of the admin port.</param>
    /// <param name="isDraining">Only that makes a proxy unready. All proxies share the instances, so their state would take out all pods at once.</param>
    public ProxyEndpoints(string listenAddress, RequestDelegate scrape, IEnumerable<AdminEndpoint> admin, Func<bool> isDraining)
    {
        _byPath = new()
        {
            ["/healthz"] = context => SayAsync(context, StatusCodes.Status200OK, "alive"),
            ["/readyz"] = context =>
                isDraining()
                    ? SayAsync(context, StatusCodes.Status503ServiceUnavailable, "draining")
                    : SayAsync(context, StatusCodes.Status200OK, "ready"),
            ["/metrics"] = scrape,
        };
        AdminGuard guard = new(listenAddress, isSocket: _ => false);
        foreach (var endpoint in admin)
        {
            _byPath[endpoint.Path] = guard.Protect(endpoint).HandleAsync;
        }
    }

    public Task HandleAsync(HttpContext context) =>
        context.Request.IsHttps && context.Request.Path != "/metrics"
            ? AdminProblem.NotFound("This port has only /metrics.").SendAsync(context)
        : _byPath.TryGetValue(context.Request.Path.Value ?? "", out var handle) ? handle(context)
        : AdminProblem
            .NotFound($"This is the admin port of a proxy. It has only {string.Join(", ", _byPath.Keys)}.")
            .SendAsync(context);

    private static Task SayAsync(HttpContext context, int code, string status)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (code, "application/json");
        context.Response.Headers.CacheControl = HeaderValues.NoStore;
        return context.Response.WriteAsync($"{{\"status\":\"{status}\"}}", context.RequestAborted);
    }
}

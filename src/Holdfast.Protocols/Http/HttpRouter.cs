using System.Net;
using System.Text;
using Holdfast.Limiting;
using Holdfast.Options;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Protocols.Http;

/// <summary>An endpoint for operators. The listener for sessions does not have it.</summary>
/// <param name="Method">The HTTP method, in capitals.</param>
/// <param name="Path">The exact path, such as <c>/admin/backup</c>.</param>
public sealed record AdminEndpoint(string Method, string Path, RequestDelegate HandleAsync);

/// <summary>Sends each request to the sessions, to an endpoint for operators, or to an admin action, by its listener and path.</summary>
/// <param name="isAdminOnly">Whether only the admin listener has the endpoints for operators.</param>
/// <param name="sessions">Everything under the base URI.</param>
/// <param name="operators">Health, metrics and the API description, by path.</param>
/// <param name="actions">Actions of the admin listener.</param>
public sealed class HttpRouter(
    ServiceOptions options,
    bool isAdminOnly,
    SessionEndpoint sessions,
    IReadOnlyDictionary<string, RequestDelegate> operators,
    IEnumerable<AdminEndpoint> actions,
    Func<HttpContext, bool> isAdmin,
    Refusals refusals,
    ILogger logger)
{
    private const int LongestPath = 64;

    private static ReadOnlySpan<byte> KaskBase => "/v1/"u8;

    private readonly byte[] _base = Encoding.UTF8.GetBytes(options.BaseUri);
    private readonly bool _acceptsKaskPath = options.AcceptsKaskPath;
    private readonly Dictionary<(string Method, string Path), AdminEndpoint> _actions = actions.ToDictionary(action => (action.Method, action.Path));

    public Task HandleAsync(HttpContext context)
    {
        var path = RequestPath.Decode(((IHttpRequestFeature)context.Features[typeof(IHttpRequestFeature)]!).RawTarget);
        var onAdmin = isAdmin(context);
        var keyStart = onAdmin ? null : FindKeyStart(context, path);
        if (!onAdmin && UserEndpoint.Has(path) && (keyStart is null || path.Under(keyStart.Value).Key.Span.Contains((byte)'/')))
        {
            var text = Encoding.UTF8.GetString(path.Path.Span);
            path.Return();
            return RunOnPoolAsync(request => sessions.Users.HandleAsync(request, text), context);
        }

        if (keyStart is not null)
        {
            return sessions.HandleAsync(context, path.Under(keyStart.Value));
        }

        var isWebPage = !onAdmin && sessions.IsWebPage(context.Request);
        var endpoint = isWebPage ? null : FindEndpoint(context, path, onAdmin);
        if (endpoint is null && !isWebPage && ForeignClients.Recognize(context.Request) is { } foreign)
        {
            path.Return();
            return ForeignClients.RefuseAsync(context, foreign, refusals);
        }

        if (endpoint is null)
        {
            var problem = isWebPage ? ProblemDetails.Forbidden : path.IsMalformed ? ProblemDetails.MalformedPath : ProblemDetails.NotFound;
            problem.Write(context, path.Path.Span);
        }

        path.Return();
        return endpoint is null ? Task.CompletedTask : RunOnPoolAsync(endpoint, context);
    }

    /// <summary>Leaves the socket's thread first: a scrape takes milliseconds, and other sockets wait for that thread.</summary>
    private static async Task RunOnPoolAsync(RequestDelegate endpoint, HttpContext context)
    {
        await Task.Yield();
        try
        {
            await endpoint(context);
        }
        catch
        {
            RequestIds.SetTraceIdentifier(context); // for the line that Kestrel logs
            throw;
        }
    }

    /// <summary>Null if the path names no session. With the base URI '/', paths for operators hide keys of the same name, as in Kask.</summary>
    private int? FindKeyStart(HttpContext context, in RequestPath path)
    {
        var isHidden = _base.Length == 1 && FindEndpoint(context, path, onAdmin: false) is not null;
        return path.Path.Span.StartsWith(_base) && !isHidden ? _base.Length
            : _acceptsKaskPath && path.Path.Span.StartsWith(KaskBase) ? KaskBase.Length : null;
    }

    private RequestDelegate? FindEndpoint(HttpContext context, in RequestPath path, bool onAdmin)
    {
        if (path.Path.Length > LongestPath || (!onAdmin && isAdminOnly))
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(path.Path.Span);
        return operators.TryGetValue(text, out var endpoint) ? endpoint
            : onAdmin && _actions.TryGetValue((context.Request.Method, text), out var action) ? request => RunActionAsync(action, request)
            : null;
    }

    private async Task RunActionAsync(AdminEndpoint action, HttpContext context)
    {
        var status = StatusCodes.Status500InternalServerError;
        try
        {
            await action.HandleAsync(context);
            status = context.Response.StatusCode;
        }
        catch (BadHttpRequestException refused)
        {
            status = refused.StatusCode;
            throw;
        }
        finally
        {
            if (!HttpMethods.IsGet(action.Method))
            {
                logger.AdminAction(action.Method, action.Path, context.Connection.LocalPort == 0 ? "the Unix socket" : "the admin port", status);
            }
        }
    }
}

/// <summary>
/// Recognises requests that a web page may have sent. A page in a browser on this machine can send requests to loopback. If the page's host
/// name resolves to loopback, the page can also read the answers (DNS rebinding).
/// </summary>
public static class CrossSiteGuard
{
    /// <summary>Browsers send the Origin header with every write of a page. Other clients do not send this header.</summary>
    public static bool HasOrigin(HttpRequest request) => request.Headers.Origin.Count > 0;

    /// <summary>
    /// True if a browser has reached loopback under a name that is not this machine's. A sidecar also sends foreign names to loopback, so
    /// the name alone does not suffice.
    /// </summary>
    public static bool IsRebound(HttpRequest request) =>
        IsFromBrowser(request.Headers)
        && request.HttpContext.Connection.LocalIpAddress is { } local
        && IPAddress.IsLoopback(local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local)
        && !NamesThisMachine(request);

    /// <summary>True for <c>localhost</c>, <c>127.0.0.0/8</c> and <c>[::1]</c>: no page can have such a name.</summary>
    public static bool NamesLoopback(HttpRequest request)
    {
        var host = request.Host.Host;
        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
    }

    /// <summary>
    /// Also true for the names by which Docker and Podman let a container reach its host. The public DNS has no names below
    /// <c>.internal</c>, so no site on the internet can have them.
    /// </summary>
    public static bool NamesThisMachine(HttpRequest request) =>
        NamesLoopback(request)
        || request.Host.Host.Equals("host.docker.internal", StringComparison.OrdinalIgnoreCase)
        || request.Host.Host.Equals("host.containers.internal", StringComparison.OrdinalIgnoreCase);

    /// <remarks>
    /// A browser sends the headers <c>Sec-Fetch-*</c> only to secure origins, and a page on plain HTTP with a foreign name is none. So
    /// the other habits of browsers count too, and a page would have to hide them all. Node's <c>fetch</c> sends the language <c>*</c>,
    /// and to some addresses <c>Sec-Fetch-Mode</c>.
    /// </remarks>
    private static bool IsFromBrowser(IHeaderDictionary headers) =>
        headers.UserAgent.ToString().StartsWith("Mozilla/", StringComparison.Ordinal)
        || headers.AcceptLanguage is { Count: > 0 } and not ["*"]
        || headers.ContainsKey("Sec-Fetch-Site")
        || headers.ContainsKey("Priority");
}

using System.Net;
using Holdfast.Protocols.Http;

namespace Holdfast.Admin;

/// <summary>Decides who may use the admin endpoints. Changes need the Unix socket. Web pages cannot read answers of the admin port.</summary>
/// <param name="listenAddress">The configured address of the admin port, which the Host header may contain.</param>
/// <param name="isSocket">Whether a request came through the Unix socket. Only root and the user of the server can open it.</param>
internal sealed class AdminGuard(string listenAddress, Func<HttpContext, bool> isSocket)
{
    /// <summary>The same endpoint behind this check.</summary>
    public AdminEndpoint Protect(AdminEndpoint endpoint) =>
        endpoint with
        {
            HandleAsync = context =>
                FindRefusal(context, checksToken: endpoint.Path.StartsWith(AdminApi.ForTokens, StringComparison.Ordinal))
                    is { } refusal
                    ? new AdminProblem("Forbidden", StatusCodes.Status403Forbidden, refusal).SendAsync(context)
                    : endpoint.HandleAsync(context),
        };

    private string? FindRefusal(HttpContext context, bool checksToken) =>
        isSocket(context) ? null
        : !checksToken && !HttpMethods.IsGet(context.Request.Method)
            ? "This port changes nothing. Use the Unix socket (admin.socket), as the command 'holdfast' does."
        : !checksToken && CrossSiteGuard.HasOrigin(context.Request)
            ? "Web pages may not ask for this (the request has an Origin)."
        : !CrossSiteGuard.NamesLoopback(context.Request) && !IsOwnName(context)
            ? "The Host header must name this listener's own address or loopback."
        : null;

    private bool IsOwnName(HttpContext context)
    {
        var host = context.Request.Host.Host;
        return IPAddress.TryParse(host, out var address)
            ? Plain(address).Equals(Plain(context.Connection.LocalIpAddress ?? IPAddress.None))
            : host.Length > 0
                && (
                    host.Equals(listenAddress, StringComparison.OrdinalIgnoreCase)
                    || host.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase)
                );
    }

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}

using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>ASP.NET Core authenticates each file of <c>MapStaticAssets</c>. That would cost a read, and make the file wait in an outage.</summary>
internal static class StaticFiles
{
    /// <summary>The files among a site's endpoints, by their paths.</summary>
    private static readonly ConditionalWeakTable<IReadOnlyList<Endpoint>, ILookup<string, Endpoint>> s_files = [];

    /// <summary>Whether the request is for such a file, and no rule of authorization applies to it.</summary>
    public static async ValueTask<bool> IsPublicAsync(HttpContext context)
    {
        var endpoints = FindEndpoints(context);
        if (endpoints is [] || !Array.TrueForAll(endpoints, IsFile))
        {
            return false;
        }

        var guarded = Array.FindAll(endpoints, endpoint => endpoint.Metadata.GetMetadata<IAllowAnonymous>() is null);
        var policies = context.RequestServices.GetService<IAuthorizationPolicyProvider>();
        return guarded is []
            || (!Array.Exists(guarded, HasRule) && (policies is null || await policies.GetFallbackPolicyAsync() is null));
    }

    /// <summary>In the templates of <c>dotnet new</c>, authentication comes before routing. A path has an endpoint for each compression.</summary>
    private static Endpoint[] FindEndpoints(HttpContext context)
    {
        if (context.GetEndpoint() is { } routed)
        {
            return [routed];
        }

        var isRead = HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);
        return isRead && context.RequestServices.GetService<EndpointDataSource>() is { } source
            ? [.. s_files.GetValue(source.Endpoints, ListFiles)[context.Request.Path.Value ?? ""]]
            : [];
    }

    private static ILookup<string, Endpoint> ListFiles(IReadOnlyList<Endpoint> endpoints) =>
        endpoints
            .OfType<RouteEndpoint>()
            .Where(IsFile)
            .ToLookup(
                file => $"/{file.RoutePattern.RawText?.TrimStart('/')}",
                Endpoint (file) => file,
                StringComparer.OrdinalIgnoreCase
            );

    private static bool IsFile(Endpoint endpoint) => endpoint.Metadata.GetMetadata<StaticAssetDescriptor>() is not null;

    private static bool HasRule(Endpoint endpoint) =>
        endpoint.Metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData);
}

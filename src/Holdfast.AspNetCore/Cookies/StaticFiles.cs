using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>ASP.NET Core authenticates each file of <c>MapStaticAssets</c>. That would cost a read, and make the file wait in an outage.</summary>
internal static class StaticFiles
{
    /// <summary>Whether the request is for such a file, and no rule of authorization applies to it.</summary>
    public static async ValueTask<bool> IsPublicAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata is not { } metadata || metadata.GetMetadata<StaticAssetDescriptor>() is null)
        {
            return false;
        }

        if (metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            return true;
        }

        var policies = context.RequestServices.GetService<IAuthorizationPolicyProvider>();
        return !metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData)
            && (policies is null || await policies.GetFallbackPolicyAsync() is null);
    }
}

using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>The user of a ticket as the site's pages will see it. They may know that user only by an id that a transformation adds.</summary>
internal static class TransformedUser
{
    public static async Task<ClaimsPrincipal> OfAsync(ClaimsPrincipal user, HttpContext context, ILogger logger)
    {
        if (
            context.RequestServices.GetService<IClaimsTransformation>()
            is not ({ } transformation and not NoopClaimsTransformation)
        )
        {
            return user;
        }

        try
        {
            return await transformation.TransformAsync(new(user.Identities.Select(identity => identity.Clone())));
        }
        catch (Exception failure)
        {
            logger.NotTransformed(failure);
            return user;
        }
    }
}

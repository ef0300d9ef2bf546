using System.Security.Claims;
using Holdfast.AspNetCore.Storage;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Leads from a user to the stored logins.</summary>
internal sealed class UserNames(string? site, string scheme, string userIdClaim)
{
    private const string LabelStart = "holdfast";

    public string OwnerOf(string userId)
    {
        ArgumentException.ThrowIfNullOrEmpty(userId);
        return LoginKey.Hash($"{site}\0{scheme}\0{userId}");
    }

    /// <summary>Returns null for a user without an id.</summary>
    public string? OwnerOf(ClaimsPrincipal user) =>
        (user.FindFirstValue(userIdClaim) ?? user.FindFirstValue("sub") ?? user.Identity?.Name) is [_, ..] id
            ? OwnerOf(id)
            : null;

    /// <summary>A label reaches Blazor's circuits with the user. A claim would too, but can invalidate antiforgery tokens.</summary>
    public void WriteLabel(ClaimsPrincipal user, CookieName cookie) =>
        user
            .Identities.FirstOrDefault()
            ?.Label = $"{LabelStart} {cookie.Login.Owner} {cookie.Login.Id} {cookie.SecretHash} {scheme}";

    public CookieName? ReadLabel(ClaimsPrincipal user)
    {
        foreach (var identity in user.Identities)
        {
            if (identity.Label?.Split(' ', 5) is [LabelStart, var owner, var id, var secretHash, var name] && name == scheme)
            {
                return new(new(owner, id), secretHash);
            }
        }

        return null;
    }
}

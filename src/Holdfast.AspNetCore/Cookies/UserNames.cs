using System.Security.Claims;
using Holdfast.AspNetCore.Storage;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Leads from a user to the stored logins.</summary>
internal sealed class UserNames(string? site, string scheme, string userIdClaim)
{
    private const string LabelStart = "holdfast";

    /// <summary>True for a scheme with a provider of its own. 0.6 stored its logins without the application's name.</summary>
    public bool WasUnnamed { get; init; }

    /// <summary>This application's names in the <see cref="SiteList"/>.</summary>
    public string[] SiteNames => field ??= WasUnnamed ? [$"{site}\0{scheme}", $"\0{scheme}"] : [$"{site}\0{scheme}"];

    public static string OwnerOf(string siteName, string userId) => LoginKey.Hash($"{siteName}\0{userId}");

    public string OwnerOf(string userId) => OwnerOf(SiteNames[0], userId);

    /// <summary>Returns null for a user without an id.</summary>
    public string? OwnerOf(ClaimsPrincipal user) => IdOf(user) is { } id ? OwnerOf(id) : null;

    /// <inheritdoc cref="OwnerOf(ClaimsPrincipal)"/>
    public string? IdOf(ClaimsPrincipal user) => IdsOf(user).FirstOrDefault() is [_, ..] id ? id : null;

    /// <summary>The claims that can be the id, with the best one first.</summary>
    public IEnumerable<string?> IdsOf(ClaimsPrincipal user) =>
        new[] { user.FindFirstValue(userIdClaim), user.FindFirstValue("sub"), user.Identity?.Name }.Where(id => id is not null);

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

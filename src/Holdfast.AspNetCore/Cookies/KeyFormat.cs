using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Makes the whole cookie the key of the <see cref="TicketStore"/>, so that the store also gets cookies from before the package.</summary>
/// <remarks>In ASP.NET Core's own format, a web server without the package would take the key for a user who is logged in for ever.</remarks>
internal sealed class KeyFormat(string scheme, Seals seals, ISecureDataFormat<AuthenticationTicket> old)
    : ISecureDataFormat<AuthenticationTicket>
{
    /// <summary>ASP.NET Core cannot rename this claim, because the cookies of all its ticket stores have it.</summary>
    public const string KeyClaim = "Microsoft.AspNetCore.Authentication.Cookies-SessionId";

    public string Protect(AuthenticationTicket data) => Protect(data, purpose: null);

    public string Protect(AuthenticationTicket data, string? purpose) =>
        data.Principal.FindFirstValue(KeyClaim) ?? old.Protect(data, purpose);

    public AuthenticationTicket? Unprotect(string? protectedText) => Unprotect(protectedText, purpose: null);

    public AuthenticationTicket? Unprotect(string? protectedText, string? purpose) =>
        protectedText is not null
        && (seals.OpenCookie(protectedText) is not null || old.Unprotect(protectedText, purpose) is not null)
            ? new(new(new ClaimsIdentity([new Claim(KeyClaim, protectedText)])), scheme)
            : null;
}

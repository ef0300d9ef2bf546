using System.Security.Claims;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>What one request has done with its login so far.</summary>
internal sealed class Visit
{
    private const string Parameter = "Holdfast.Visit";

    private HashSet<(string Type, string Value)> _claims = [];

    /// <summary>The login that a logout ends. It is also known if the cookie's secret is outdated.</summary>
    public LoginAddress? Address { get; set; }

    /// <summary>Null for an anonymous request, and after a logout.</summary>
    public LoginKey? Key { get; set; }

    /// <summary>The cookie that has authenticated the request. Unlike <see cref="Key"/>, it stays the same after a sign-in or a logout.</summary>
    public CookieName? AcceptedCookie { get; set; }

    /// <summary>The id in the stored ticket; null for none.</summary>
    public string? UserId { get; set; }

    /// <summary>That of the login's first request.</summary>
    public string Browser { get; set; } = "";

    /// <summary>The key of the last save; null if that was refused.</summary>
    public LoginKey? Saved { get; private set; }

    /// <summary>As the request has read it. It opens only with the key of the request's own cookie.</summary>
    public string? SealedTicket { get; set; }

    /// <summary>A newer cookie that the browser had missed when this request read its ticket. The request may then renew its own.</summary>
    public StoredTicket? MissedSuccessor { get; set; }

    /// <summary>Whether this request has already made a new cookie.</summary>
    public bool HasNewKey { get; private set; }

    public LoginHandler? Handler { get; set; }

    public bool IsSigningIn { get; set; }

    /// <param name="key">Null if the save was refused.</param>
    public void NoteSave(LoginKey? key)
    {
        HasNewKey |= key is not null && key != Key;
        (Saved, Key) = (key, key ?? Key);
    }

    /// <summary>Copies the claims, because a site can change them in place.</summary>
    public void Remember(AuthenticationTicket ticket) =>
        (ticket.Properties.Parameters[Parameter], _claims) = (this, [.. ClaimsOf(ticket.Principal)]);

    public bool HasPropertiesOf(AuthenticationTicket ticket) => ticket.Properties.GetParameter<Visit>(Parameter) == this;

    public bool HasClaimsOf(AuthenticationTicket ticket) => _claims.SetEquals(ClaimsOf(ticket.Principal));

    private static IEnumerable<(string, string)> ClaimsOf(ClaimsPrincipal user) =>
        user.Claims.Select(claim => (claim.Type, claim.Value));
}

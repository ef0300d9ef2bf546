using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Reads the cookies that the site has issued before the package.</summary>
/// <param name="store">The site's own ticket store, if it has one.</param>
internal sealed class OldCookies(ISecureDataFormat<AuthenticationTicket> format, ITicketStore? store)
{
    /// <summary>All copies of a cookie give the same secret. Returns null for an invalid cookie.</summary>
    public async Task<(AuthenticationTicket Ticket, string Secret)?> ReadAsync(string cookie, HttpContext context)
    {
        var ticket = format.Unprotect(cookie);
        var key = ticket?.Principal.FindFirstValue(KeyFormat.KeyClaim);
        if (key is not null || store is not null)
        {
            ticket = key is null || store is null ? null : await store.RetrieveAsync(key, context, context.RequestAborted);
        }

        return ticket is null ? null : (ticket, LoginKey.Hash(key ?? Normalize(cookie, ticket)));
    }

    /// <summary>Base64 has several spellings of the same bytes, and a site's own format may have more. None may escape a logout.</summary>
    private string Normalize(string cookie, AuthenticationTicket ticket) =>
        Convert.ToHexString(
            format is TicketDataFormat ? Base64UrlTextEncoder.Decode(cookie) : TicketSerializer.Default.Serialize(ticket)
        );
}

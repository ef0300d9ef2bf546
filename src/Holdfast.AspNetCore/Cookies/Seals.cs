using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Encrypts cookies and stored logins with the site's key ring. The name of a user's index can be guessed, so Holdfast's encryption is not enough.</summary>
internal sealed class Seals(IDataProtector protector)
{
    private const int MaxBrowserLength = 256;

    private readonly IDataProtector _cookies = protector.CreateProtector("cookie");
    private readonly IDataProtector _browsers = protector.CreateProtector("browser");
    private readonly TicketDataFormat _tickets = new(protector.CreateProtector("ticket"));

    public string SealCookie(LoginKey key) => _cookies.Protect(key.Format());

    public LoginKey? OpenCookie(string cookie) => LoginKey.Parse(Open(_cookies, cookie));

    public string SealBrowser(string browser) =>
        _browsers.Protect(string.Concat(browser.EnumerateRunes().Take(MaxBrowserLength)));

    public string OpenBrowser(string text) => Open(_browsers, text) ?? "";

    /// <summary>The ticket opens only for this login. So a client of Holdfast cannot copy another user's ticket into its own.</summary>
    public string SealTicket(AuthenticationTicket ticket, LoginKey key) => _tickets.Protect(ticket, key.Format());

    public AuthenticationTicket? OpenTicket(string text, LoginKey key) => _tickets.Unprotect(text, key.Format());

    private static string? Open(IDataProtector protector, string text)
    {
        try
        {
            return protector.Unprotect(text);
        }
        catch (CryptographicException failure)
            when (failure.InnerException is not { } cause || !Storage.Connection.IsFailure(cause))
        {
            return null; // but a key ring that Holdfast could not deliver fails the page
        }
    }
}

using System.Security.Cryptography;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Encrypts cookies and stored logins with the site's key ring. The name of a user's index can be guessed, so Holdfast's encryption is not enough.</summary>
internal sealed class Seals(IDataProtector protector)
{
    private const int MaxBrowserLength = 256;

    private readonly IDataProtector _cookies = protector.CreateProtector("cookie");
    private readonly IDataProtector _browsers = protector.CreateProtector("browser");
    private readonly IDataProtector _tickets = protector.CreateProtector("ticket");

    public string SealCookie(LoginKey key) => _cookies.Protect(key.Format());

    public LoginKey? OpenCookie(string cookie) => LoginKey.Parse(Open(() => _cookies.Unprotect(cookie)));

    public string SealBrowser(string browser) =>
        _browsers.Protect(string.Concat(browser.EnumerateRunes().Take(MaxBrowserLength)));

    public string OpenBrowser(string text) => Open(() => _browsers.Unprotect(text)) ?? "";

    /// <summary>The ticket opens only for this login. So a client of Holdfast cannot copy another user's ticket into its own.</summary>
    public StoredTicket SealTicket(AuthenticationTicket ticket, LoginKey key) =>
        new(
            key.Name.SecretHash,
            Base64UrlTextEncoder.Encode(
                _tickets.CreateProtector(key.Format()).Protect(TicketSerializer.Default.Serialize(ticket))
            )
        );

    public AuthenticationTicket? OpenTicket(string text, LoginKey key) =>
        Open(() => _tickets.CreateProtector(key.Format()).Unprotect(Base64UrlTextEncoder.Decode(text))) is { } bytes
            ? TicketSerializer.Default.Deserialize(bytes)
            : null;

    private static T? Open<T>(Func<T> unprotect)
        where T : class
    {
        try
        {
            return unprotect();
        }
        catch (CryptographicException failure) when (!IsOfStorage(failure))
        {
            return null; // but a key ring that Holdfast could not deliver fails the page
        }
    }

    private static bool IsOfStorage(Exception? failure) =>
        failure is not null && (Connection.IsFailure(failure) || IsOfStorage(failure.InnerException));
}

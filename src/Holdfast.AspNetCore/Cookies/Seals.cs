using System.Security.Cryptography;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Encrypts cookies and stored logins with the site's keys. The name of a user's index can be guessed, so Holdfast's encryption is not enough.</summary>
/// <remarks>
/// The scheme's own format encrypts them, so exactly the applications that share its cookies can open them. A login that 0.6 has begun
/// stays with Data Protection, so that it works on all web servers during an upgrade.
/// </remarks>
internal sealed class Seals(IDataProtector protector, ISecureDataFormat<AuthenticationTicket> format, ILogger logger)
{
    private const int MaxBrowserLength = 256;

    private readonly IDataProtector _cookies = protector.CreateProtector("cookie");
    private readonly IDataProtector _browsers = protector.CreateProtector("browser");
    private readonly IDataProtector _tickets = protector.CreateProtector("ticket");
    private readonly IDataProtector _proofs = protector.CreateProtector("proof");
    private readonly FormatSeal _format = new(format, logger);

    /// <summary>The address stands before the encrypted key, for <c>holdfast sessions why</c>. It is no credential.</summary>
    public string SealCookie(LoginKey key) =>
        key.IsOfFirstRelease
            ? _cookies.Protect(key.Format())
            : $"hf.{key.Address.Owner}.{key.Address.Id}.{Seal(key.Format(), "cookie", _cookies)}";

    /// <summary>A cookie with an edited address is invalid, because an operator could not end it.</summary>
    public LoginKey? OpenCookie(string cookie)
    {
        if (cookie.Split('.', 4) is not ["hf", var owner, var id, var sealedKey])
        {
            return LoginKey.Parse(Open(() => _cookies.Unprotect(cookie)), isOfFirstRelease: true);
        }

        var key = LoginKey.Parse(Open(sealedKey, "cookie", _cookies), isOfFirstRelease: false);
        return key?.Address == new LoginAddress(owner, id) ? key : null;
    }

    public string SealBrowser(string browser, LoginKey key)
    {
        var text = string.Concat(browser.EnumerateRunes().Take(MaxBrowserLength));
        return key.IsOfFirstRelease ? _browsers.Protect(text) : Seal(text, "browser", _browsers);
    }

    /// <summary>Returns null for a login of another site. This is the one test of whether the site accepts, lists and ends a login.</summary>
    public string? OpenBrowser(LoginRecord record) => Open(record.Browser, "browser", _browsers);

    /// <summary>Marks a stored entry as one of this site.</summary>
    public string SealProof(string text) => Seal(text, "proof", _proofs);

    public string? OpenProof(string proof) => Open(proof, "proof", _proofs);

    /// <summary>The ticket opens only for this login. So a client of Holdfast cannot copy another user's ticket into its own.</summary>
    public StoredTicket SealTicket(AuthenticationTicket ticket, LoginKey key) =>
        new(
            key.Name.SecretHash,
            key.IsOfFirstRelease || !_format.IsUsable
                ? Base64UrlTextEncoder.Encode(
                    _tickets.CreateProtector(key.Format()).Protect(TicketSerializer.Default.Serialize(ticket))
                )
                : _format.SealTicket(ticket, key.Format())
        );

    public AuthenticationTicket? OpenTicket(string text, LoginKey key) =>
        _format.OpenTicket(text, key.Format())
        ?? (
            Open(() => _tickets.CreateProtector(key.Format()).Unprotect(Base64UrlTextEncoder.Decode(text))) is { } bytes
                ? TicketSerializer.Default.Deserialize(bytes)
                : null
        );

    private static T? Open<T>(Func<T> unprotect)
        where T : class
    {
        try
        {
            return unprotect();
        }
        catch (Exception failure) when (failure is CryptographicException or FormatException && !IsOfStorage(failure))
        {
            return null; // but a key ring that Holdfast could not deliver fails the page
        }
    }

    private static bool IsOfStorage(Exception? failure) =>
        failure is not null && (Connection.IsFailure(failure) || IsOfStorage(failure.InnerException));

    private string Seal(string text, string purpose, IDataProtector otherwise) =>
        _format.IsUsable ? _format.Seal(text, purpose) : otherwise.Protect(text);

    private string? Open(string text, string purpose, IDataProtector otherwise) =>
        _format.Open(text, purpose) ?? Open(() => otherwise.Unprotect(text));
}

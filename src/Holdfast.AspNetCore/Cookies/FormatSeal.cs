using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Encrypts with a scheme's <c>TicketDataFormat</c>. Each text has a purpose, so that no web server takes it for a cookie of the site.</summary>
internal sealed class FormatSeal(ISecureDataFormat<AuthenticationTicket> format, ILogger logger)
{
    private const string Name = "Holdfast.AspNetCore";

    /// <summary>It keeps no exception, because the key ring may be away for a moment.</summary>
    private readonly Lazy<bool> _isUsable = new(() => Try(format, logger), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>False for a format of the site's own that ignores purposes, or cannot carry a text.</summary>
    public bool IsUsable => _isUsable.Value;

    public string Seal(string text, string purpose) => format.Protect(TicketOf(text), $"{Name} {purpose}");

    public string? Open(string text, string purpose) => IsUsable ? TextOf(format.Unprotect(text, $"{Name} {purpose}")) : null;

    public string SealTicket(AuthenticationTicket ticket, string key) => format.Protect(ticket, $"{Name} ticket {key}");

    public AuthenticationTicket? OpenTicket(string text, string key) =>
        IsUsable ? format.Unprotect(text, $"{Name} ticket {key}") : null;

    private static AuthenticationTicket TicketOf(string text) => new(new(new ClaimsIdentity([new("t", text)])), "");

    private static string? TextOf(AuthenticationTicket? ticket) => ticket?.Principal.FindFirstValue("t");

    private static bool Try(ISecureDataFormat<AuthenticationTicket> format, ILogger logger)
    {
        if (format is TicketDataFormat)
        {
            return true;
        }

        try
        {
            var trial = format.Protect(TicketOf(Name), Name);
            if (TextOf(format.Unprotect(trial, Name)) == Name && format.Unprotect(trial) is null && !trial.Any(char.IsWhiteSpace))
            {
                return true;
            }
        }
        catch (Exception failure) when (failure is not System.Security.Cryptography.CryptographicException)
        {
            // Such a format needs the claims or the expiry of a real ticket.
        }

        logger.FormatNotUsed();
        return false;
    }
}

using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Options;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Gives the <see cref="LoginHandler"/> the options of its <see cref="CookieSetup"/>, in place of the site's own.</summary>
internal sealed class HandlerOptions(IEnumerable<CookieSetup> setups) : IOptionsMonitor<CookieAuthenticationOptions>
{
    public CookieAuthenticationOptions CurrentValue => setups.First().Cookies;

    public CookieAuthenticationOptions Get(string? name) => setups.First(setup => setup.Scheme == name).Cookies;

    /// <summary>Each request has a new handler, which asks again.</summary>
    public IDisposable? OnChange(Action<CookieAuthenticationOptions, string?> listener) => null;
}

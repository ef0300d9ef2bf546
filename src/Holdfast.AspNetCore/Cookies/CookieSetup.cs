using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Puts the package's parts into one cookie scheme, whether the site adds that scheme earlier or later.</summary>
internal sealed class CookieSetup(LoginOptions login, string connection, IServiceProvider services)
    : IPostConfigureOptions<CookieAuthenticationOptions>,
        IDisposable
{
    private readonly Connection _connection = new(connection, services.GetRequiredService<ILoggerFactory>());

    public TicketStore Store =>
        Cookies.SessionStore as TicketStore
        ?? throw new InvalidOperationException(
            $"Other code has replaced the SessionStore of the scheme '{Scheme}'. Call AddHoldfastLogins after that code."
        );

    private string Scheme => Choose(OptionsOf<AuthenticationOptions>(), login).Name;

    private CookieAuthenticationOptions Cookies =>
        services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>().Get(Scheme);

    public static void ReplaceHandler(AuthenticationOptions schemes, LoginOptions login)
    {
        var scheme = Choose(schemes, login);
        scheme.HandlerType =
            scheme.HandlerType == typeof(CookieAuthenticationHandler)
                ? typeof(LoginHandler)
                : throw new InvalidOperationException(
                    $"The scheme '{scheme.Name}' is no plain cookie scheme, or uses Holdfast already. Name another in LoginOptions.Scheme."
                );
    }

    public void PostConfigure(string? name, CookieAuthenticationOptions options)
    {
        if (name != Scheme)
        {
            return;
        }

        var protection = services.GetRequiredService<IDataProtectionProvider>();
        new PostConfigureCookieAuthenticationOptions(protection).PostConfigure(name, options);

        // Sites share the logins of a user exactly if they share cookies. With a provider of its own, a scheme has no known site.
        var site =
            options.DataProtectionProvider == protection ? OptionsOf<DataProtectionOptions>().ApplicationDiscriminator : null;
        UserNames names = new(site, name, OptionsOf<IdentityOptions>().ClaimsIdentity.UserIdClaimType);
        Seals seals = new(options.DataProtectionProvider!.CreateProtector("Holdfast.AspNetCore", name));
        OldCookies old = new(options.TicketDataFormat, options.SessionStore);
        LoginIndex index = new(_connection, options.TimeProvider ?? services.GetRequiredService<TimeProvider>());
        TicketStore store = new(index, names, seals, old, login, services.GetRequiredService<IHttpContextAccessor>());

        options.SessionStore = store;
        options.TicketDataFormat = new KeyFormat(name, seals, options.TicketDataFormat);
        options.CookieManager = new CookieWriter(store, options.CookieManager);
    }

    /// <summary>The end of all logins must outlast every old cookie, whose age the site may have chosen freely.</summary>
    public StartCheck CreateStartCheck() =>
        new(_connection, LoginIndex.Prefix, LoginIndex.TtlFor(Store.TakesOver ? TimeSpan.MaxValue : Cookies.ExpireTimeSpan));

    public void Dispose() => _connection.Dispose();

    private static AuthenticationSchemeBuilder Choose(AuthenticationOptions schemes, LoginOptions login)
    {
        var name = login.Scheme ?? schemes.DefaultAuthenticateScheme ?? schemes.DefaultScheme;
        return schemes.Schemes.Where(scheme => name is null || scheme.Name == name).ToList() is [var only]
            ? only
            : throw new InvalidOperationException(
                "AddHoldfastLogins finds no cookie scheme to use. Add one with AddCookie or Identity, and name it in LoginOptions.Scheme."
            );
    }

    private T OptionsOf<T>()
        where T : class => services.GetRequiredService<IOptions<T>>().Value;
}

using System.Runtime.CompilerServices;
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
/// <remarks>The parts go into a copy of the finished options. So no later code of the site can replace one of them.</remarks>
internal sealed class CookieSetup(LoginOptions login, string connection, IServiceProvider services) : IDisposable
{
    private readonly Connection _connection = new(connection, LoginIndex.Prefix, services.GetRequiredService<ILoggerFactory>());

    /// <summary>The site gets new options when its configuration is reloaded.</summary>
    private readonly ConditionalWeakTable<CookieAuthenticationOptions, CookieAuthenticationOptions> _copies = [];

    public string Scheme => field ??= Choose(OptionsOf<AuthenticationOptions>(), login).Name;

    public CookieAuthenticationOptions Cookies =>
        _copies.GetValue(services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>().Get(Scheme), CopyWithParts);

    public TicketStore Store => (TicketStore)Cookies.SessionStore!;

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

    /// <summary>The end of all logins must outlast every old cookie, whose age the site may have chosen freely.</summary>
    public StartCheck CreateStartCheck() =>
        new(_connection, LoginIndex.TtlFor(Store.Users.MayTakeOver ? TimeSpan.MaxValue : Cookies.ExpireTimeSpan))
        {
            Afterwards = () => Store.Users.Sites.JoinAsync(LoginIndex.ExpiryAfter(Store.Index.Now, Cookies.ExpireTimeSpan)),
        };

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

    /// <summary>It also copies the options that a later ASP.NET Core adds.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object ShallowCopy(object original);

    private CookieAuthenticationOptions CopyWithParts(CookieAuthenticationOptions original)
    {
        var site = OptionsOf<DataProtectionOptions>().ApplicationDiscriminator;
        UserNames names = new(site, Scheme, OptionsOf<IdentityOptions>().ClaimsIdentity.UserIdClaimType)
        {
            WasUnnamed = original.DataProtectionProvider != services.GetRequiredService<IDataProtectionProvider>(),
        };

        var format = original.TicketDataFormat;
        Seals seals = new(
            original.DataProtectionProvider!.CreateProtector("Holdfast.AspNetCore", Scheme),
            format,
            _connection.Logger
        );
        LoginIndex index = new(_connection, original.TimeProvider ?? services.GetRequiredService<TimeProvider>());
        UserLogins users = new(index, names, seals, login, original.ExpireTimeSpan);
        TicketStore store = new(
            users,
            new(format, original.SessionStore),
            login,
            services.GetRequiredService<IHttpContextAccessor>()
        );

        var copy = (CookieAuthenticationOptions)ShallowCopy(original);
        copy.SessionStore = store;
        copy.TicketDataFormat = new KeyFormat(Scheme, seals, format);
        copy.CookieManager = new CookieWriter(store, original.CookieManager);
        return copy;
    }

    private T OptionsOf<T>()
        where T : class => services.GetRequiredService<IOptions<T>>().Value;
}

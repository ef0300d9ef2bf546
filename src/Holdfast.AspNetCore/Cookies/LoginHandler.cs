using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Tells the <see cref="TicketStore"/> of a sign-in and a sign-out. ASP.NET Core reports them like a renewal and an expiry.</summary>
internal sealed class LoginHandler(HandlerOptions options, ILoggerFactory loggers, UrlEncoder encoder)
    : CookieAuthenticationHandler(options, loggers, encoder)
{
    private TicketStore Store => (TicketStore)Options.SessionStore!;

    /// <summary>Sends the cookie of the last save as a renewal would. A sign-in would also raise the site's events, and could redirect.</summary>
    public void SendCookie(AuthenticationProperties properties)
    {
        var cookie = Options.Cookie.Build(Context);
        cookie.Expires = properties.IsPersistent ? properties.ExpiresUtc : null;
        Options.CookieManager.AppendResponseCookie(Context, Options.Cookie.Name!, value: null, cookie);
        Response.Headers.CacheControl = "no-cache,no-store";
    }

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (!Store.Options.AuthenticateStaticFiles && await StaticFiles.IsPublicAsync(Context))
        {
            return AuthenticateResult.NoResult();
        }

        Store.VisitOf(Context).Handler = this;
        var result = await base.HandleAuthenticateAsync();
        if (result.Succeeded && Store.VisitOf(Context).Key is { } key)
        {
            Store.VisitOf(Context).AcceptedCookie = key.Name;
            Store.Names.WriteLabel(result.Principal, key.Name); // only now, because Identity may have replaced the user
        }

        return result;
    }

    protected override Task HandleSignInAsync(ClaimsPrincipal user, AuthenticationProperties? properties)
    {
        Store.VisitOf(Context).IsSigningIn = true;
        return base.HandleSignInAsync(user, properties);
    }

    protected override async Task HandleSignOutAsync(AuthenticationProperties? properties)
    {
        await Store.EndAsync(Options.CookieManager.GetRequestCookie(Context, Options.Cookie.Name!), Context);
        await base.HandleSignOutAsync(properties);
    }
}

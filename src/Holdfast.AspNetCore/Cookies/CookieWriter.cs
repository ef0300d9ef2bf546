using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Sends the cookie that the <see cref="TicketStore"/> has chosen. ASP.NET Core would send the request's key again, even after a new login.</summary>
internal sealed class CookieWriter(TicketStore store, ICookieManager cookies) : ICookieManager
{
    public string? GetRequestCookie(HttpContext context, string key) => cookies.GetRequestCookie(context, key);

    public void DeleteCookie(HttpContext context, string key, CookieOptions options) =>
        cookies.DeleteCookie(context, key, options);

    /// <summary>After a refused renewal, the browser keeps its cookie. That may be of a newer login.</summary>
    public void AppendResponseCookie(HttpContext context, string key, string? value, CookieOptions options)
    {
        if (store.VisitOf(context).Saved is { } login)
        {
            cookies.AppendResponseCookie(context, key, store.Seals.SealCookie(login), options);
        }
    }
}

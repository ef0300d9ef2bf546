namespace Holdfast.AspNetCore;

/// <summary>The options of <c>AddHoldfastLogins</c>.</summary>
public sealed class LoginOptions
{
    /// <summary>The cookie scheme. Null for the site's default scheme, such as Identity's.</summary>
    public string? Scheme { get; set; }

    /// <summary>Until this time, a valid cookie from before this package becomes a login at its first use.</summary>
    public DateTimeOffset TakeOverCookiesUntil { get; set; } = DateTimeOffset.MaxValue;

    /// <summary>True to read the login also for files of <c>MapStaticAssets</c> that need no authorization, as for a middleware that checks the user.</summary>
    public bool AuthenticateStaticFiles { get; set; }
}

namespace Holdfast.AspNetCore;

/// <summary>The options of <c>AddHoldfastLogins</c>.</summary>
public sealed class LoginOptions
{
    /// <summary>The cookie scheme. Null for the site's default scheme, such as Identity's.</summary>
    public string? Scheme { get; set; }

    /// <summary>Until this time, a valid cookie from before this package becomes a login at its first use.</summary>
    /// <remarks>Unless you set it, the takeover ends one <c>ExpireTimeSpan</c> after the first start, or when the store is emptied.</remarks>
    public DateTimeOffset TakeOverCookiesUntil
    {
        get => ChosenTakeoverEnd ?? DateTimeOffset.MaxValue;
        set => ChosenTakeoverEnd = value;
    }

    /// <summary>True to read the login also for files of <c>MapStaticAssets</c> that need no authorization, as for a middleware that checks the user.</summary>
    public bool AuthenticateStaticFiles { get; set; }

    /// <summary>Null unless the site has set <see cref="TakeOverCookiesUntil"/>.</summary>
    internal DateTimeOffset? ChosenTakeoverEnd { get; private set; }
}

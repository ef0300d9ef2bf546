using Microsoft.Extensions.Logging;

namespace Holdfast.AspNetCore;

internal static partial class Log
{
    [LoggerMessage(
        1,
        LogLevel.Warning,
        "Holdfast could not be checked at the start, so pages may wait or fail. Check its address, its password and 'holdfast status'"
    )]
    public static partial void NotChecked(this ILogger logger, Exception failure);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "A login or session was not renewed, and keeps its earlier expiry. See 'holdfast status'"
    )]
    public static partial void NotRenewed(this ILogger logger, Exception failure);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "A user has too many logins, so the {Count} least recently used were ended. Give each person an account, and let scripts keep their cookie"
    )]
    public static partial void TooManyLogins(this ILogger logger, long count);

    [LoggerMessage(
        4,
        LogLevel.Warning,
        "The login of a Blazor tab or a SignalR connection could not be checked, so it stays logged in for now. See 'holdfast status'"
    )]
    public static partial void TabNotChecked(this ILogger logger, Exception failure);

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "A Blazor tab stays logged in after its logout. Derive your AuthenticationStateProvider from ServerAuthenticationStateProvider"
    )]
    public static partial void TabNotEnded(this ILogger logger);

    [LoggerMessage(
        6,
        LogLevel.Information,
        "A page's changes to its session were dropped, because the session was cleared or ended meanwhile"
    )]
    public static partial void SaveDropped(this ILogger logger);

    [LoggerMessage(
        7,
        LogLevel.Warning,
        "A login has no claim NameIdentifier, sub or Name, so it cannot be listed or ended with its user. Add such a claim"
    )]
    public static partial void NoUserId(this ILogger logger);

    [LoggerMessage(
        8,
        LogLevel.Information,
        "A page's new ticket was dropped, because its login has ended meanwhile, or another page has just replaced its cookie"
    )]
    public static partial void TicketDropped(this ILogger logger);

    [LoggerMessage(9, LogLevel.Warning, "A connection to Holdfast was silent while a new one answered, so it was replaced")]
    public static partial void ConnectionReplaced(this ILogger logger);

    [LoggerMessage(
        10,
        LogLevel.Warning,
        "A user's logins were beyond limits.max_value_bytes of Holdfast, so the least recently used were ended. Each user now has {Bytes} bytes. Raise that setting, or store smaller tickets"
    )]
    public static partial void IndexTooLarge(this ILogger logger, long bytes);

    [LoggerMessage(
        11,
        LogLevel.Warning,
        "The scheme's TicketDataFormat ignores purposes, so its DataProtectionProvider encrypts the logins. Applications that share the cookie must share that provider and the scheme's name too, or a logout holds in only one of them"
    )]
    public static partial void FormatNotUsed(this ILogger logger);

    [LoggerMessage(
        12,
        LogLevel.Warning,
        "The transformation of claims has failed for a new ticket. If it adds the user's id, Logins finds this login only by the id in the ticket"
    )]
    public static partial void NotTransformed(this ILogger logger, Exception failure);

    [LoggerMessage(
        13,
        LogLevel.Warning,
        "Holdfast has no room to list this site, so 'holdfast sessions end --user' and applications that share the cookie may miss its logins. See 'holdfast status'"
    )]
    public static partial void SiteNotListed(this ILogger logger, Exception failure);
}

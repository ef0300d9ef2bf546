using System.Security.Claims;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Decides when a login begins, is renewed, gets a new cookie, and ends. A failure of the storage is an exception, and never a missing ticket.</summary>
internal sealed class TicketStore(UserLogins users, OldCookies old, LoginOptions options, IHttpContextAccessor requests)
    : ITicketStore
{
    public UserLogins Users => users;

    public LoginIndex Index => users.Index;

    public UserNames Names => users.Names;

    public Seals Seals => users.Seals;

    public LoginOptions Options => options;

    /// <summary>The options name the visit, because they stay the same when the site's configuration is reloaded.</summary>
    public Visit VisitOf(HttpContext context) => (Visit)(context.Items[options] ??= new Visit());

    public CookieName? FindCookie(ClaimsPrincipal user) => FindCookie(user, requests.HttpContext);

    /// <summary>The request knows best, because a new login or a transformation of claims leaves the user without the right label.</summary>
    public CookieName? FindCookie(ClaimsPrincipal user, HttpContext? context) =>
        context?.Items[options] is Visit { Key: { } key } visit && Names.IdsOf(user).Contains(visit.UserId)
            ? key.Name
            : Names.ReadLabel(user);

    /// <summary>A transformation of claims can give the request's user another id than its ticket has.</summary>
    public UserScope ScopeOf(string userId)
    {
        ArgumentException.ThrowIfNullOrEmpty(userId);
        var isOfRequest = requests.HttpContext?.User is { } user && Names.IdOf(user) == userId;
        return new([userId], isOfRequest ? FindCookie(requests.HttpContext!.User)?.Login.Owner : null);
    }

    /// <summary>For a connection that sends no further cookie.</summary>
    public async Task<bool> IsStillValidAsync(CookieName cookie) =>
        await Index.FindAsync(cookie.Login, CancellationToken.None) is { } record
        && record.TicketOf(cookie.SecretHash) is not null
        && await Index.TryUseAsync(cookie, record, staysOpen: true);

    public async Task<AuthenticationTicket?> RetrieveAsync(
        string key,
        HttpContext httpContext,
        CancellationToken cancellationToken
    )
    {
        var (login, record) = Seals.OpenCookie(key) is { } opened
            ? (opened, await Index.FindAsync(opened.Address, cancellationToken))
            : await FindOldAsync(key, httpContext, cancellationToken);
        if (login is null)
        {
            return null;
        }

        var visit = VisitOf(httpContext);
        visit.Address = login.Address;
        if (
            record?.TicketOf(login.Name.SecretHash) is not { } stored
            || Seals.OpenBrowser(record) is not { } browser
            || Seals.OpenTicket(stored, login) is not { } ticket
            || !await Index.TryUseAsync(login.Name, record, staysOpen: false)
        )
        {
            return null;
        }

        // 0.6 has linked no id of a transformation to its logins, and their next renewal can be days away.
        if (login.IsOfFirstRelease && Index.IsUseDue(record) && await ListIdsAsync(ticket, httpContext) is [_, _] ids)
        {
            Index.Connection.RenewInBackground($"link {login.Address.Id}", () =>
                users.AnnounceAsync(login.Address, ids, record.Expires)
            );
        }

        (visit.Key, visit.SealedTicket, visit.MissedSuccessor) = (login, stored, record.FindMissedSuccessor(Index.Now));
        (visit.Browser, visit.UserId) = (browser, Names.IdOf(ticket.Principal));
        visit.Remember(ticket);
        return ticket;
    }

    public async Task<string> StoreAsync(
        AuthenticationTicket ticket,
        HttpContext httpContext,
        CancellationToken cancellationToken
    )
    {
        await RenewAsync("", ticket, httpContext, cancellationToken);
        return ""; // the CookieWriter sends the key
    }

    public async Task RenewAsync(
        string key,
        AuthenticationTicket ticket,
        HttpContext httpContext,
        CancellationToken cancellationToken
    )
    {
        var visit = VisitOf(httpContext);
        await (visit.IsSigningIn ? SaveAsync() : Index.Connection.RenewOrWarnAsync(SaveAsync));

        async Task SaveAsync() =>
            visit.NoteSave(
                await (
                    visit.Key is { } login && (!visit.IsSigningIn || Continues(visit, ticket))
                        ? TryRenewAsync(
                            httpContext,
                            login,
                            ticket,
                            changesSecret: visit.IsSigningIn && !visit.HasClaimsOf(ticket)
                        )
                        : TryBeginAsync(httpContext, ticket)
                )
            );
    }

    /// <summary>Gives the browser of this request a new cookie, so that the copies of its present one end. A circuit cannot set a cookie.</summary>
    public async Task ReplaceCookieAsync(LoginAddress login)
    {
        if (
            requests.HttpContext is { Response.HasStarted: false } context
            && context.Items[options] is Visit { Key: { } key, SealedTicket: { } stored, Handler: { } handler } visit
            && key.Address == login
            && Seals.OpenTicket(stored, key) is { } ticket // as it was before any transformation of its claims
        )
        {
            visit.NoteSave(await TryRenewAsync(context, key, ticket, changesSecret: true));
            handler.SendCookie(ticket.Properties);
        }
    }

    /// <summary>The logout. It goes on if the browser leaves.</summary>
    public async Task EndAsync(string? cookie, HttpContext context)
    {
        var visit = VisitOf(context);
        if (visit.Address is null && cookie is not null)
        {
            await RetrieveAsync(cookie, context, CancellationToken.None);
        }

        if (visit.Address is { } login)
        {
            await users.LogOutAsync(login, visit.UserId);
            visit.Key = null;
        }
    }

    /// <summary>Does nothing, because ASP.NET Core also calls this for an expired ticket, whose Blazor tab may still be in use.</summary>
    public Task RemoveAsync(string key, HttpContext httpContext, CancellationToken cancellationToken) => Task.CompletedTask;

    Task<AuthenticationTicket?> ITicketStore.RetrieveAsync(string key) => throw NeedsRequest();

    Task<string> ITicketStore.StoreAsync(AuthenticationTicket ticket) => throw NeedsRequest();

    Task ITicketStore.RenewAsync(string key, AuthenticationTicket ticket) => throw NeedsRequest();

    Task ITicketStore.RemoveAsync(string key) => throw NeedsRequest();

    private static NotSupportedException NeedsRequest() => new($"Outside a request, use the service {nameof(Logins)}.");

    private static DateTimeOffset ExpiryOf(AuthenticationTicket ticket, DateTimeOffset issued) =>
        LoginIndex.ExpiryAfter(issued, ticket.Properties.ExpiresUtc - issued ?? TimeSpan.MaxValue);

    /// <summary>Whether a sign-in only updates the request's login, as Identity's <c>RefreshSignInAsync</c> does.</summary>
    private bool Continues(Visit visit, AuthenticationTicket ticket) =>
        (visit.HasPropertiesOf(ticket) || Names.ReadLabel(ticket.Principal)?.Login == visit.Address)
        && (Names.IdOf(ticket.Principal) is null || Names.IdsOf(ticket.Principal).Contains(visit.UserId));

    /// <param name="changesSecret">True for changed claims. Otherwise a thief's cookie would get the security stamp of a new password.</param>
    private async Task<LoginKey?> TryRenewAsync(
        HttpContext context,
        LoginKey known,
        AuthenticationTicket ticket,
        bool changesSecret
    )
    {
        var (visit, expires) = (VisitOf(context), ExpiryOf(ticket, Index.Now));
        var next = changesSecret && !visit.HasNewKey ? known.WithNewSecret() : known;
        await AnnounceAsync(known.Address, ticket, context);
        var (stored, browser) = (Seals.SealTicket(ticket, next), Seals.SealBrowser(visit.Browser, next));
        if (await Index.TryRenewAsync(known.Name, expires, stored, browser, visit.MissedSuccessor))
        {
            return next;
        }

        Index.Connection.Logger.TicketDropped();
        return null;
    }

    /// <summary>The request's earlier login ends, because its browser forgets that cookie and could never log it out.</summary>
    private async Task<LoginKey?> TryBeginAsync(HttpContext context, AuthenticationTicket ticket)
    {
        var (visit, userId) = (VisitOf(context), Names.IdOf(ticket.Principal));
        if (!visit.IsSigningIn)
        {
            return null;
        }

        if (userId is null)
        {
            Index.Connection.Logger.NoUserId();
        }

        var login = LoginKey.Of(Names.OwnerOf(ticket.Principal), LoginKey.NewSecret());
        await AnnounceAsync(login.Address, ticket, context);
        if (!await Index.TryAddAsync(login.Address.Owner, RecordOf(login, ticket, context)))
        {
            return null;
        }

        await EndAsync(cookie: null, context);
        (visit.Address, visit.Browser, visit.UserId) = (login.Address, BrowserOf(context), userId);
        return login;
    }

    private async Task AnnounceAsync(LoginAddress login, AuthenticationTicket ticket, HttpContext context) =>
        await users.AnnounceAsync(login, await ListIdsAsync(ticket, context), ExpiryOf(ticket, Index.Now));

    private async Task<string[]> ListIdsAsync(AuthenticationTicket ticket, HttpContext context)
    {
        var transformed = await TransformedUser.OfAsync(ticket.Principal, context, Index.Connection.Logger);
        return [.. new[] { Names.IdOf(ticket.Principal), Names.IdOf(transformed) }.OfType<string>().Distinct()];
    }

    /// <summary>Returns no key for an invalid cookie, and no record if its login has ended.</summary>
    private async Task<(LoginKey? Key, LoginRecord? Record)> FindOldAsync(
        string cookie,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        if (await old.ReadAsync(cookie, context) is not var (ticket, secret))
        {
            return default;
        }

        var login = LoginKey.Of(Names.OwnerOf(ticket.Principal), secret);
        if (await Index.FindAsync(login.Address, cancellationToken) is { } known)
        {
            return (login, known);
        }

        var fresh =
            ticket.Properties.IssuedUtc is { } issued
            && ExpiryOf(ticket, issued) is var expires
            && expires > Index.Now
            && await users.TakesOverAsync()
                ? RecordOf(login, ticket, context) with
                {
                    Started = issued,
                    Expires = expires,
                }
                : null;
        return await users.TakeOverAsync(login.Address, await ListIdsAsync(ticket, context), fresh) is var (address, record)
            ? (new(address, secret), record)
            : (login, null);
    }

    private LoginRecord RecordOf(LoginKey login, AuthenticationTicket ticket, HttpContext context) =>
        new(
            login.Address.Id,
            ExpiryOf(ticket, Index.Now),
            Index.Now,
            Index.Now,
            Seals.SealBrowser(BrowserOf(context), login),
            Seals.SealTicket(ticket, login)
        );

    private static string BrowserOf(HttpContext context) => context.Request.Headers.UserAgent.ToString();
}

using System.Security.Claims;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Decides when a login begins, is renewed, gets a new cookie, and ends. A failure of the storage is an exception, and never a missing ticket.</summary>
internal sealed class TicketStore(
    LoginIndex index,
    UserNames names,
    Seals seals,
    OldCookies old,
    LoginOptions options,
    IHttpContextAccessor requests
) : ITicketStore
{
    public LoginIndex Index => index;

    public UserNames Names => names;

    public Seals Seals => seals;

    public bool TakesOver => Now < options.TakeOverCookiesUntil;

    private DateTimeOffset Now => index.Time.GetUtcNow();

    public Visit VisitOf(HttpContext context) => (Visit)(context.Items[this] ??= new Visit());

    /// <summary>The request knows best, because a new login or a transformation of claims leaves the user without the right label.</summary>
    public CookieName? FindCookie(ClaimsPrincipal user) =>
        requests.HttpContext?.Items[this] is Visit { Key.Name: var cookie } && cookie.Login.Owner == names.OwnerOf(user)
            ? cookie
            : names.ReadLabel(user);

    public async Task<AuthenticationTicket?> RetrieveAsync(
        string key,
        HttpContext httpContext,
        CancellationToken cancellationToken
    )
    {
        var login = seals.OpenCookie(key);
        AuthenticationTicket? oldTicket = null;
        if (login is null && await old.ReadAsync(key, httpContext) is { } cookie)
        {
            (login, oldTicket) = (LoginKey.Of(names.OwnerOf(cookie.Ticket.Principal), cookie.Secret), cookie.Ticket);
        }

        if (login is null)
        {
            return null;
        }

        var record = await index.FindAsync(login.Address, cancellationToken)
            ?? await TakeOverAsync(login, oldTicket, httpContext);
        var visit = VisitOf(httpContext);
        visit.Address = login.Address;
        if (record?.TicketOf(login.Name.SecretHash) is not { } stored || seals.OpenTicket(stored, login) is not { } ticket)
        {
            return null;
        }

        await index.NoteUseAsync(login.Name, record, isTab: false);
        (visit.Key, visit.SealedTicket, visit.MissedSuccessor) = (login, stored, record.FindMissedSuccessor(Now));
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
        await (visit.IsSigningIn ? SaveAsync() : index.Connection.RenewOrWarnAsync(SaveAsync));

        async Task SaveAsync() =>
            visit.NoteSave(
                await (
                    visit.Key is { } login && (!visit.IsSigningIn || Continues(visit, ticket))
                        ? TryRenewAsync(visit, login, ticket, changesSecret: visit.IsSigningIn && !visit.HasClaimsOf(ticket))
                        : TryBeginAsync(visit, ticket, httpContext)
                )
            );
    }

    /// <summary>Gives the browser of this request a new cookie, so that the copies of its present one end. A circuit cannot set a cookie.</summary>
    public async Task ReplaceCookieAsync(LoginAddress login)
    {
        if (
            requests.HttpContext is { Response.HasStarted: false } context
            && context.Items[this] is Visit { Key: { } key, SealedTicket: { } stored, Handler: { } handler } visit
            && key.Address == login
            && seals.OpenTicket(stored, key) is { } ticket // as it was before any transformation of its claims
        )
        {
            visit.NoteSave(await TryRenewAsync(visit, key, ticket, changesSecret: true));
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
            await index.EndAsync(login);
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

    /// <summary>Whether a sign-in only updates the request's login, as Identity's <c>RefreshSignInAsync</c> does.</summary>
    private bool Continues(Visit visit, AuthenticationTicket ticket) =>
        (visit.HasPropertiesOf(ticket) || names.ReadLabel(ticket.Principal)?.Login == visit.Address)
        && (names.OwnerOf(ticket.Principal) is not { } owner || owner == visit.Address?.Owner);

    /// <param name="changesSecret">True for changed claims. Otherwise a thief's cookie would get the security stamp of a new password.</param>
    private async Task<LoginKey?> TryRenewAsync(Visit visit, LoginKey known, AuthenticationTicket ticket, bool changesSecret)
    {
        var needsKey = changesSecret && !visit.HasNewKey;
        var (saved, parallel) = await SaveAsync(Now);
        if (needsKey && parallel is { } issued)
        {
            (saved, _) = await SaveAsync(issued); // after a double click, the browser takes only the second response
        }

        if (saved is null)
        {
            index.Connection.Logger.TicketDropped();
        }

        return saved;

        async Task<(LoginKey? Saved, DateTimeOffset? Parallel)> SaveAsync(DateTimeOffset issued)
        {
            var next = needsKey ? known.SuccessorAt(issued) : known;
            var stored = seals.SealTicket(ticket, next) with { Issued = issued };
            var (isStored, successor) = await index.RenewAsync(known.Name, ExpiryOf(ticket, Now), stored, visit.MissedSuccessor);
            return (isStored ? next : null, successor);
        }
    }

    /// <summary>The request's earlier login ends, because its browser forgets that cookie and could never log it out.</summary>
    private async Task<LoginKey?> TryBeginAsync(Visit visit, AuthenticationTicket ticket, HttpContext context)
    {
        var owner = names.OwnerOf(ticket.Principal);
        if (owner is null)
        {
            index.Connection.Logger.NoUserId();
        }

        var login = LoginKey.Of(owner, LoginKey.NewSecret());
        if (!visit.IsSigningIn || !await index.TryAddAsync(login.Address.Owner, RecordOf(login, ticket, context)))
        {
            return null;
        }

        await EndAsync(cookie: null, context);
        visit.Address = login.Address;
        return login;
    }

    private async Task<LoginRecord?> TakeOverAsync(LoginKey login, AuthenticationTicket? ticket, HttpContext context)
    {
        if (!TakesOver || ticket?.Properties.IssuedUtc is not { } issued || ExpiryOf(ticket, issued) <= Now)
        {
            return null;
        }

        var record = RecordOf(login, ticket, context) with { Started = issued, Expires = ExpiryOf(ticket, issued) };
        return await index.TryTakeOverAsync(login.Address.Owner, record) ? record : null;
    }

    private LoginRecord RecordOf(LoginKey login, AuthenticationTicket ticket, HttpContext context) =>
        new(
            login.Address.Id,
            ExpiryOf(ticket, Now),
            Now,
            Now,
            seals.SealBrowser(context.Request.Headers.UserAgent.ToString()),
            seals.SealTicket(ticket, login)
        );

    private static DateTimeOffset ExpiryOf(AuthenticationTicket ticket, DateTimeOffset issued) =>
        ticket.Properties.ExpiresUtc is { } expires && expires - issued < LoginIndex.MaxCookieAge
            ? expires
            : issued + LoginIndex.MaxCookieAge;
}

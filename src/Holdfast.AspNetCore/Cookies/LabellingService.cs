using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Wraps the site's authentication service, and restores the user's label if a transformation of claims has dropped it.</summary>
/// <remarks>
/// SignalR takes a connection's user from any request that connects, reconnects, polls or posts to <c>/refresh</c>. So the user of every
/// request needs the label. It also compares the labels of two polls, so a label must not be added to the connection's user alone.
/// </remarks>
internal sealed class LabellingService(IAuthenticationService inner, CookieSetup setup) : IAuthenticationService
{
    /// <summary>Replaces the service that has been registered last.</summary>
    public static void Register(IServiceCollection services, Func<IServiceProvider, CookieSetup> findSetup)
    {
        var last = services.Last(one => one.ServiceType == typeof(IAuthenticationService) && !one.IsKeyedService);
        services[services.IndexOf(last)] = new(
            last.ServiceType,
            provider => new LabellingService((IAuthenticationService)CreateInner(provider), findSetup(provider)),
            last.Lifetime
        );

        object CreateInner(IServiceProvider provider) =>
            last.ImplementationInstance
            ?? last.ImplementationFactory?.Invoke(provider)
            ?? ActivatorUtilities.CreateInstance(provider, last.ImplementationType!);
    }

    public async Task<AuthenticateResult> AuthenticateAsync(HttpContext context, string? scheme)
    {
        var result = await inner.AuthenticateAsync(context, scheme);
        if (
            result.Ticket is not { } ticket
            || ticket.AuthenticationScheme != setup.Scheme
            || setup.Store.VisitOf(context).AcceptedCookie is not { } cookie
            || setup.Store.Names.ReadLabel(ticket.Principal) == cookie
        )
        {
            return result;
        }

        var user = CopyIfPlain(ticket.Principal);
        setup.Store.Names.WriteLabel(user, cookie);
        return AuthenticateResult.Success(new(user, ticket.Properties, ticket.AuthenticationScheme));
    }

    public Task ChallengeAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) =>
        inner.ChallengeAsync(context, scheme, properties);

    public Task ForbidAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) =>
        inner.ForbidAsync(context, scheme, properties);

    public Task SignInAsync(
        HttpContext context,
        string? scheme,
        ClaimsPrincipal principal,
        AuthenticationProperties? properties
    ) => inner.SignInAsync(context, scheme, principal, properties);

    public Task SignOutAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) =>
        inner.SignOutAsync(context, scheme, properties);

    /// <summary>A transformation can return one cached object for all logins of a user. A copy of a subclass would lose its type.</summary>
    private static ClaimsPrincipal CopyIfPlain(ClaimsPrincipal user) =>
        user.GetType() == typeof(ClaimsPrincipal) && user.Identities.All(one => one.GetType() == typeof(ClaimsIdentity))
            ? new(user.Identities.Select(one => one.Clone()))
            : user;
}

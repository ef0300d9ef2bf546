using System.Security.Claims;
using Holdfast.AspNetCore.Cookies;

namespace Holdfast.AspNetCore;

/// <summary>Lists and ends the logins of a user. If the options name a scheme, this is a keyed service with that name.</summary>
/// <remarks>
/// A user id is the id of Identity, which is the claim <see cref="ClaimTypes.NameIdentifier"/> by default. Without that claim, it is
/// <c>sub</c>, and then the name. It may come from a transformation of claims. Each method waits through an outage, and throws if that lasts too long.
/// </remarks>
public sealed class Logins
{
    private readonly CookieSetup _setup;

    internal Logins(CookieSetup setup) => _setup = setup;

    private TicketStore Store => _setup.Store;

    /// <summary>The <see cref="Login.Id"/> of the user of a request or a circuit. Null if this scheme has not authenticated that user.</summary>
    public string? IdOf(ClaimsPrincipal user) => Store.FindCookie(user)?.Login.Id;

    /// <summary>The live logins, with the last used one first.</summary>
    public async Task<IReadOnlyList<Login>> ListAsync(string userId, CancellationToken cancellationToken = default) =>
        await Store.Users.ListAsync(Store.ScopeOf(userId), cancellationToken);

    /// <summary>Ends one login. Does nothing if this user has no such login.</summary>
    public Task EndAsync(string userId, string loginId) => Store.Users.EndAsync(Store.ScopeOf(userId), loginId);

    /// <summary>Ends all logins of a user. That includes cookies from before this package.</summary>
    public Task EndAllAsync(string userId) => Store.Users.EndAllAsync(Store.ScopeOf(userId), except: null);

    /// <summary>As <see cref="EndAllAsync"/>, but keeps the login of this request or circuit.</summary>
    /// <remarks>A request whose response has not started also gets a new cookie. Its first use ends all copies of the present one.</remarks>
    /// <exception cref="ArgumentException">This scheme has not authenticated the user.</exception>
    public async Task EndOthersAsync(ClaimsPrincipal user)
    {
        var own = Store.FindCookie(user)?.Login
            ?? throw new ArgumentException("This user has no login of this scheme.", nameof(user));
        await Store.Users.EndAllAsync(new(Store.Names.IdOf(user) is { } id ? [id] : [], own.Owner), except: own);
        await Store.ReplaceCookieAsync(own);
    }
}

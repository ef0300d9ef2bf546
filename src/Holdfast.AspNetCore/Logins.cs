using System.Security.Claims;
using Holdfast.AspNetCore.Cookies;

namespace Holdfast.AspNetCore;

/// <summary>Lists and ends the logins of a user. If the options name a scheme, this is a keyed service with that name.</summary>
/// <remarks>
/// A user id is the id of Identity, which is the claim <see cref="ClaimTypes.NameIdentifier"/> by default. Without that claim, it is
/// <c>sub</c>, and then the name. Each method waits through an outage, and throws if that lasts too long.
/// </remarks>
public sealed class Logins
{
    private readonly TicketStore _store;

    internal Logins(TicketStore store) => _store = store;

    /// <summary>The <see cref="Login.Id"/> of the user of a request or a circuit. Null if this scheme has not authenticated that user.</summary>
    public string? IdOf(ClaimsPrincipal user) => _store.FindCookie(user)?.Login.Id;

    /// <summary>The live logins, with the last used one first.</summary>
    public async Task<IReadOnlyList<Login>> ListAsync(string userId, CancellationToken cancellationToken = default) =>
        [
            .. from record in await _store.Index.ListAsync(_store.Names.OwnerOf(userId), cancellationToken)
            orderby record.LastUsed descending
            select new Login
            {
                Id = record.Id,
                Started = record.Started,
                LastUsed = record.LastUsed,
                Browser = _store.Seals.OpenBrowser(record.Browser),
            },
        ];

    /// <summary>Ends one login. Does nothing if this user has no such login.</summary>
    public Task EndAsync(string userId, string loginId) => _store.Index.EndAsync(new(_store.Names.OwnerOf(userId), loginId));

    /// <summary>Ends all logins of a user. That includes cookies from before this package.</summary>
    public Task EndAllAsync(string userId) =>
        _store.Index.EndAllAsync(_store.Names.OwnerOf(userId), exceptId: null, _store.TakesOver);

    /// <summary>As <see cref="EndAllAsync"/>, but keeps the login of this request or circuit.</summary>
    /// <remarks>A request whose response has not started also gets a new cookie. Its first use ends all copies of the present one.</remarks>
    /// <exception cref="ArgumentException">This scheme has not authenticated the user.</exception>
    public async Task EndOthersAsync(ClaimsPrincipal user)
    {
        var own = _store.FindCookie(user)?.Login
            ?? throw new ArgumentException("This user has no login of this scheme.", nameof(user));
        await _store.Index.EndAllAsync(own.Owner, own.Id, _store.TakesOver);
        await _store.ReplaceCookieAsync(own);
    }
}
